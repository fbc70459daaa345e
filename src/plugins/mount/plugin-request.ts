import { concatBytes, utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import type { ReadCall } from "#sdk/logical/path.ts";
import type { Parameter } from "#sdk/logical/request.ts";
import type { PluginRequest } from "./plugin-port.ts";

export interface TargetMount {
  /** Path of its namespace, with trailing slash; "": the root. */
  readonly namespacePath: string;
  /** With trailing slash. */
  readonly path: string;
  readonly type: string;
  readonly accessor: string;
  readonly uuid: string;
}

/** Query parameters that select the operation and are not part of its data. */
const CONTROLS = new Set(["list", "scan", "help"]);

export function pluginRequest({ request, caller }: ReadCall, mount: TargetMount): PluginRequest {
  const { id, path, connection, headers } = request;
  const { clientCertificate, clientIntermediates = [] } = connection;
  const certificates = clientCertificate ? [clientCertificate, ...clientIntermediates] : [];
  return {
    id,
    path: path.slice(mount.path.length),
    data: dataOf(request.parameters),
    ...mountOf(mount),
    displayName: caller?.displayName ?? "",
    entityId: caller?.entityId ?? "",
    clientTokenAccessor: caller?.accessor ?? "",
    // A stable identifier of the token that gives no access.
    clientToken: caller?.accessor ? sha256Text(utf8(`${mount.uuid}/${caller.accessor}`)) : "",
    unauthenticated: caller === undefined,
    headers: Object.fromEntries(
      headers.names().map((name) => [canonicalName(name), { header: [headers.get(name) ?? ""] }]),
    ),
    connection: {
      remoteAddr: connection.remoteAddress,
      remotePort: connection.remotePort,
      ...(certificates.length > 0 && {
        connectionState: {
          handshakeComplete: true,
          peerCertificates: { certificates: certificates.map((asn1Data) => ({ asn1Data })) },
        },
      }),
    },
  };
}

/** Plugins look up headers by their names in Go, such as `X-Forwarded-For`. */
function canonicalName(name: string): string {
  return name.replace(/(?:^|-)[a-z]/g, (start) => start.toUpperCase());
}

/** As in Vault, the mount point begins with the path of the namespace. */
export function mountOf({ namespacePath, path, type, accessor }: TargetMount) {
  return { mountPoint: namespacePath + path, mountType: type, mountAccessor: accessor };
}

/** JSON values are passed on as received, so that large numbers keep their digits. */
function dataOf(parameters: ReadonlyMap<string, Parameter>): Uint8Array {
  const parts: Uint8Array[] = [];
  for (const [name, value] of parameters) {
    if (CONTROLS.has(name)) continue;
    parts.push(utf8(`${parts.length === 0 ? "{" : ","}${JSON.stringify(name)}:`));
    parts.push(value instanceof RawJson ? value.bytes : utf8(JSON.stringify(value)));
  }
  return parts.length === 0 ? utf8("{}") : concatBytes(...parts, utf8("}"));
}

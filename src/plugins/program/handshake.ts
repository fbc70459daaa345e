// Parses the first line that a plugin prints, which contains its address:
// `1|5|unix|/path/of/socket|grpc|certificate`.
import { decodeBase64 } from "#lib/base/bytes.ts";
import { pemOf } from "#lib/base/pem.ts";
import { KINDS, type PluginKind } from "./plugin-settings.ts";

export interface Handshake {
  readonly protocol: string;
  /** Path of its socket. */
  readonly address: string;
  /** The plugin's certificate, for both directions. */
  readonly certificatePem: string;
}

const MAX_SHOWN = 200;

/** @throws Error with the reason if the line is not valid */
export function parseHandshake(line: string, kind: PluginKind): Handshake {
  const [core, protocol = "", network, address = "", transport, certificate = ""] = line.trim().split("|");
  if (core !== "1" || network === undefined) {
    throw new Error(`it is not a Vault plugin: it printed ${JSON.stringify(line.slice(0, MAX_SHOWN))}`);
  }
  if (transport !== "grpc" || !KINDS[kind].protocols.includes(protocol)) {
    const spoken = `protocol version ${protocol} over ${transport ?? "an unknown transport"}`;
    throw new Error(`it uses ${spoken}, which is not supported: rebuild it with a current SDK`);
  }
  if (network !== "unix") throw new Error(`it listens on ${network} instead of a Unix socket`);
  // Base64 without padding.
  const der = decodeBase64(certificate.padEnd(Math.ceil(certificate.length / 4) * 4, "="));
  if (der === undefined || der.length === 0) throw new Error("it did not send a certificate");
  return { protocol, address, certificatePem: `${pemOf("CERTIFICATE", der)}\n` };
}

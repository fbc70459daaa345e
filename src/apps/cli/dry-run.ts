// -output-curl-string and -output-policy: a request is printed as curl command or needed policy, not sent.
import { doubleQuotedWord, shellWord } from "#lib/base/shell-word.ts";
import { originOf } from "#lib/client/server-address.ts";
import type { TlsSettings } from "#lib/client/tls-settings.ts";
import type { Transport, WireRequest, WireResponse } from "#lib/client/transport.ts";
import type { SharedFlags } from "./flags/shared-flags.ts";

/** Thrown instead of sending the request. */
export class ShownRequest extends Error {
  readonly request: WireRequest;

  constructor(request: WireRequest) {
    super("a request to be shown, not sent");
    this.name = "ShownRequest";
    this.request = request;
  }
}

export class DryRunTransport implements Transport {
  async send(request: WireRequest): Promise<WireResponse> {
    throw new ShownRequest(request);
  }

  close(): void {
    // There is no connection to close.
  }
}

/** The parts of a call that decide how its request is shown. */
interface ShowOptions {
  readonly program: string;
  readonly shared: SharedFlags;
}

export function showRequest(
  request: WireRequest,
  { program, shared }: ShowOptions,
  tls: TlsSettings,
): string {
  return shared["output-policy"] ? policyString(request) : curlString(request, program, tls);
}

function tlsOptions({ skipVerify, caFile, caDirectory, certificateFile, keyFile }: TlsSettings): string[] {
  const files = {
    cacert: caFile,
    // The client ignores the directory if it has a file, but curl would trust both.
    capath: caFile === undefined ? caDirectory : undefined,
    // curl reads the text after a colon as a password.
    cert: certificateFile?.replace(/[:\\]/g, "\\$&"),
    key: keyFile,
  };
  const options = Object.entries(files).flatMap(([name, path]) =>
    path ? `--${name} ${shellWord(path)}` : [],
  );
  return skipVerify ? ["--insecure", ...options] : options;
}

/** For a POSIX shell. The token is read when the command runs, so that the history does not show it. */
function curlString(request: WireRequest, program: string, tls: TlsSettings): string {
  const words = ["curl", ...tlsOptions(tls)];
  if (request.address.socketPath !== undefined)
    words.push(`--unix-socket ${shellWord(request.address.socketPath)}`);
  if (request.method !== "GET") words.push(`-X ${request.method}`);
  for (const [name, value] of request.headers) {
    if (name === "X-Vault-Token") words.push(`-H "X-Vault-Token: $(${program} print token)"`);
    else words.push(`-H ${doubleQuotedWord(`${name}: ${value}`)}`);
  }
  if (request.body instanceof Uint8Array)
    words.push(`-d ${shellWord(new TextDecoder().decode(request.body))}`);
  if (typeof request.body === "function") words.push("--data-binary @FILE");
  words.push(doubleQuotedWord(originOf(request.address) + request.target));
  return words.join(" ");
}

/** Paths that need the capability `sudo` besides that of the HTTP method. */
const SUDO =
  /^(sys\/(auth\/.*|remount|audit(\/.*)?|raw(\/.*)?|rotate(\/(keyring|root))?|config\/(cors|auditing\/.*|ui\/headers\/.*)|plugins\/catalog\/.*|revoke-(prefix|force)\/.*|leases(\/(revoke-(prefix|force)|lookup)\/.*)?|internal\/inspect\/.*|seal|step-down)|auth\/token\/(accessors\/?|revoke-orphan))$/;

function policyString(request: WireRequest): string {
  const [path = "", query = ""] = request.target.replace(/^.*?\/v1\//, "").split("?");
  const isList = new URLSearchParams(query).get("list") === "true";
  const decoded = decodeURIComponent(path);
  const name = isList && !decoded.endsWith("/") ? `${decoded}/` : decoded;
  const capabilities = capabilitiesOf(request.method, isList);
  if (SUDO.test(decoded)) capabilities.push("sudo");
  const list = capabilities.map((capability) => `"${capability}"`).join(", ");
  return `path ${JSON.stringify(name)} {\n  capabilities = [${list}]\n}`;
}

function capabilitiesOf(method: string, isList: boolean): string[] {
  if (isList) return ["list"];
  if (method === "GET" || method === "HEAD") return ["read"];
  if (method === "DELETE") return ["delete"];
  if (method === "PATCH") return ["patch"];
  return ["create", "update"];
}

// The settings of `login -method=oidc`, with the names of Vault's client.
import { parseBoolean } from "#lib/base/boolean-text.ts";
import { withoutSlashes } from "#lib/base/slashes.ts";
import { type JsonObject, textOf } from "#lib/client/json-text.ts";
import { CliError } from "../../cli-error.ts";

export type CallbackMode = "client" | "direct" | "device";

export interface BrowserSettings {
  readonly role: string;
  readonly mount: string;
  readonly callbackMode: CallbackMode;
  readonly listenAddress: string;
  readonly port: number;
  /** `http://localhost:8250`: where the provider sends the browser. */
  readonly callbackOrigin: string;
  readonly skipsBrowser: boolean;
  readonly showsQrCode: boolean;
  /** A browser that does not start is an error. */
  readonly abortsOnError: boolean;
}

const MOUNT = "oidc";
const HOST = "localhost";
const PORT = "8250";

const KNOWN: readonly string[] = [
  ...["role", "mount", "callbackmode", "listenaddress", "port", "callbackhost", "callbackport"],
  ...["callbackmethod", "skip_browser", "show_qr", "abort_on_error"],
];

/** @param server scheme, host and port of the server in use. @throws CliError that names the setting */
export function readBrowserSettings(
  data: JsonObject,
  path: string | undefined,
  server: string,
): BrowserSettings {
  const unknown = Object.keys(data).find((name) => !KNOWN.includes(name));
  if (unknown !== undefined) {
    throw new CliError(
      `Error authenticating: -method=oidc does not accept ${JSON.stringify(unknown)}: ${KNOWN.join(", ")}`,
    );
  }
  const text = (name: string, standard: string) => textOf(data[name]).trim() || standard;
  const callbackMode = callbackModeOf(text("callbackmode", "client"));
  const own = callbackMode === "direct" ? new URL(server) : undefined;
  const method = text("callbackmethod", own?.protocol.slice(0, -1) ?? "http");
  const host = text("callbackhost", own?.hostname ?? HOST);
  const port = text("port", PORT);
  const callbackPort = text("callbackport", own ? own.port : port);
  return {
    role: text("role", ""),
    mount: text("mount", path ?? MOUNT),
    callbackMode,
    listenAddress: text("listenaddress", HOST),
    port: portOf("port", port),
    callbackOrigin: `${method}://${host}${callbackPort === "" ? "" : `:${callbackPort}`}`,
    skipsBrowser: switchOf(data, "skip_browser"),
    showsQrCode: switchOf(data, "show_qr"),
    abortsOnError: switchOf(data, "abort_on_error"),
  };
}

export function redirectUriOf({ callbackMode, callbackOrigin, mount }: BrowserSettings): string {
  const folder = callbackMode === "direct" ? `/v1/auth/${withoutSlashes(mount)}` : "";
  return `${callbackOrigin}${folder}/oidc/callback`;
}

function callbackModeOf(given: string): CallbackMode {
  if (given === "client" || given === "direct" || given === "device") return given;
  throw new CliError("Error authenticating: callbackmode must be client, direct or device");
}

function portOf(name: string, given: string): number {
  if (/^\d{1,5}$/.test(given) && Number(given) <= 65_535) return Number(given);
  throw new CliError(`Error authenticating: ${name} must be a port`);
}

function switchOf(data: JsonObject, name: string): boolean {
  const value = parseBoolean(textOf(data[name]).trim().toLowerCase() || "false");
  if (value !== undefined) return value;
  throw new CliError(`Error authenticating: ${name} must be true or false`);
}

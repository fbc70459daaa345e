// `login -method=oidc`: the user logs in at the provider with a browser. The provider sends the browser back
// to a listener of this command or to the server, or the user enters a code on another device.
import { backoffMs } from "#lib/base/backoff.ts";
import { parseBoolean } from "#lib/base/boolean-text.ts";
import type { FlagSet } from "#lib/base/flags/flag.ts";
import { withoutSlashes } from "#lib/base/slashes.ts";
import type { Envelope } from "#lib/client/envelope.ts";
import { type JsonObject, textOf } from "#lib/client/json-text.ts";
import { PLATFORM } from "#lib/process/platform.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { cleanPath } from "../../input/paths.ts";
import type { Terminal } from "../../terminal.ts";
import { CallbackListener, type ProviderResponse } from "./callback-listener.ts";

const WHAT = "Error authenticating";
/** The server discards an unfinished login after ten minutes. */
const POLLING_MS = 600_000;
const UNFINISHED = /(authorization_pending|slow_down)$/;

interface Begun {
  readonly mount: string;
  readonly clientNonce: string;
  readonly url: string;
  /** Set if the client must poll until the user has logged in on another device. */
  readonly polling:
    | { readonly state: string; readonly seconds: number; readonly userCode: string }
    | undefined;
}

/** @throws CliError if the login is not completed */
export async function logInByBrowser(
  call: Call<FlagSet>,
  path: string | undefined,
  data: JsonObject,
): Promise<Envelope> {
  const settings = readBrowserSettings(data, path, (await call.clientWithoutToken()).origin);
  // Opened first, so that a port in use is reported before the browser opens.
  const listener = settings.callbackMode === "client" ? await CallbackListener.open(settings) : undefined;
  try {
    const begun = await begin(call, settings);
    await showAddress(call, settings, begun.url);
    const { polling } = begun;
    if (polling && polling.userCode !== "") call.warn(`When prompted, enter code ${polling.userCode}\n`);
    call.warn("Waiting for OIDC authentication to complete...");
    if (polling) return await poll(call, begun, polling);
    if (!listener)
      throw new CliError(`${WHAT}: the role is configured for callbackmode=client: omit callbackmode`, 2);
    return await listener.respond((response) => finish(call, begun, response));
  } finally {
    listener?.close();
  }
}

async function begin(call: Call<FlagSet>, settings: BrowserSettings): Promise<Begun> {
  const mount = cleanPath(settings.mount);
  const { randomBase62 } = await import("#lib/crypto/random-text.ts");
  const clientNonce = randomBase62(20);
  const redirectUri = redirectUriOf(settings);
  const body = { role: settings.role, redirect_uri: redirectUri, client_nonce: clientNonce };
  const client = await call.clientWithoutToken();
  const response = await call.attempt(WHAT, client.write(`auth/${mount}/oidc/auth_url`, body));
  const { auth_url: url, state, poll_interval: interval, user_code: userCode } = response?.data ?? {};
  if (typeof url !== "string" || url === "") {
    throw new CliError(
      `${WHAT}: Unable to authorize role ${JSON.stringify(settings.role)} with redirect_uri ${JSON.stringify(redirectUri)}. Does the role allow it? See the server's log for details.`,
      2,
    );
  }
  const polling = {
    state: String(state),
    seconds: Number(interval) || 5,
    userCode: textOf(userCode),
  };
  return { mount, clientNonce, url, polling: typeof state === "string" ? polling : undefined };
}

/** Exchanges the provider's response for a token. */
async function finish(call: Call<FlagSet>, begun: Begun, response: ProviderResponse): Promise<Envelope> {
  const client = await call.clientWithoutToken();
  const { mount, clientNonce } = begun;
  const path = `auth/${mount}/oidc/callback`;
  const { state, code, idToken, isPosted } = response;
  if (isPosted) {
    // The server first expects the provider's own request, and responds with a page.
    const json = { state, code, id_token: idToken, client_nonce: clientNonce };
    const posted = client.with({ followRedirects: false });
    const hasResponse = (status: number) => status < 500;
    await call.attempt(WHAT, posted.call({ method: "POST", path, json, expected: hasResponse }));
  }
  const query = Object.entries({ state, code, client_nonce: clientNonce });
  // A code is valid only once.
  const request = client.envelope({ method: "GET", path, query, repeatable: false });
  const envelope = await call.attempt(WHAT, request);
  if (envelope === undefined) throw new CliError(`${WHAT}: the server's response is empty`, 2);
  return envelope;
}

async function poll(
  call: Call<FlagSet>,
  { mount, clientNonce }: Begun,
  { state, seconds }: NonNullable<Begun["polling"]>,
): Promise<Envelope> {
  const client = await call.clientWithoutToken();
  const { setTimeout: pause } = await import("node:timers/promises");
  const { ApiError } = await import("#lib/client/response.ts");
  const untilMs = performance.now() + POLLING_MS;
  const polling = { firstMs: seconds * 1000, maxMs: Infinity };
  let slowdowns = 0;
  while (performance.now() < untilMs) {
    await pause(backoffMs(slowdowns + 1, polling));
    const asked = client.write(`auth/${mount}/oidc/poll`, { state, client_nonce: clientNonce });
    const outcome = await asked.catch((error: unknown) => {
      const [, unfinished] = error instanceof ApiError ? (UNFINISHED.exec(error.errors.join()) ?? []) : [];
      if (unfinished === undefined) return call.attempt(WHAT, Promise.reject(error));
      if (unfinished === "slow_down") slowdowns++;
      return undefined;
    });
    if (outcome !== undefined) return outcome;
  }
  throw new CliError(`${WHAT}: timed out waiting for the user to log in`, 2);
}

/** Opens the page in the user's browser, and prints its URL in case there is none. */
async function showAddress(call: Call<FlagSet>, settings: BrowserSettings, url: string): Promise<void> {
  const { skipsBrowser, showsQrCode, abortsOnError } = settings;
  const opener = skipsBrowser ? undefined : openerOf(call.terminal);
  const invitation = opener ? "Launching browser to:" : "Open the following link in your browser:";
  call.warn(`Complete the login via your OIDC provider. ${invitation}\n\n    ${url}\n\n`);
  if (showsQrCode) {
    const { encodeQR } = await import("qr");
    call.warn(encodeQR(url, "ascii"));
  }
  if (!opener) return;
  const reason = await open(opener, url);
  if (reason === undefined) return;
  if (abortsOnError) throw new CliError(`Error authenticating: failed to launch the browser: ${reason}`, 2);
  call.warn(`The browser could not be opened (${reason}): open the URL above manually.`);
}

/** The program that opens URLs; `undefined` without a display, as in an SSH session. */
function openerOf({ environment }: Terminal): string | undefined {
  if (PLATFORM.urlOpener) return PLATFORM.urlOpener;
  return environment.DISPLAY || environment.WAYLAND_DISPLAY ? "xdg-open" : undefined;
}

/** @returns the error if it fails to start */
async function open(program: string, url: string): Promise<string | undefined> {
  // The URL comes from the provider, so only http and https may be passed to a program.
  if (!/^https?:\/\//i.test(url)) return "it is not an http or https URL";
  const { spawn } = await import("node:child_process");
  return await new Promise((resolve) => {
    const child = spawn(program, [url], { stdio: "ignore", detached: true });
    child.once("error", ({ message }) => resolve(message));
    child.once("spawn", () => resolve(undefined));
    child.unref();
  });
}

type CallbackMode = "client" | "direct" | "device";

interface BrowserSettings {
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
function readBrowserSettings(data: JsonObject, path: string | undefined, server: string): BrowserSettings {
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

function redirectUriOf({ callbackMode, callbackOrigin, mount }: BrowserSettings): string {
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

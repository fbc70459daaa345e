// Creates the client from flags, environment and token helper.
import { parseDurationMs } from "#lib/base/duration.ts";
import { readBoolean } from "#lib/base/flags/flag.ts";
import { Secret } from "#lib/base/secret.ts";
import { HEADERS_FORM, type Header, isReservedHeader, parseHeaders } from "#lib/client/added-headers.ts";
import { setting, settingName } from "#lib/client/environment.ts";
import type { RateLimit } from "#lib/client/exchange.ts";
import { proxyToVault } from "#lib/client/proxy-settings.ts";
import type { TlsSettings } from "#lib/client/tls-settings.ts";
import { type ClientOptions, VaultClient } from "#lib/client/vault-client.ts";
import { CliError } from "./cli-error.ts";
import type { SharedFlags } from "./flags/shared-flags.ts";
import type { Terminal } from "./terminal.ts";

const DEFAULT_ADDRESS = "https://127.0.0.1:8200";

type Environment = Terminal["environment"];

/** @throws CliError (exit 2) */
export async function openClient(
  terminal: Terminal,
  flags: SharedFlags,
  token: "with token" | "without token" = "with token",
  onHeld?: ClientOptions["onHeld"],
): Promise<VaultClient> {
  const { environment } = terminal;
  try {
    const options = await clientOptions(environment, flags);
    return new VaultClient({
      ...options,
      onHeld,
      token: token === "with token" ? await tokenOf(terminal, flags) : undefined,
      transport: await dryRunTransport(flags),
    });
  } catch (error) {
    if (error instanceof CliError) throw error;
    throw new CliError(
      `failed to create client: ${error instanceof Error ? error.message : error}`,
      2,
      error,
    );
  }
}

async function clientOptions(environment: Environment, flags: SharedFlags): Promise<ClientOptions> {
  return {
    address: await addressOf(environment, flags),
    namespace: flags.namespace ?? setting(environment, "NAMESPACE"),
    headers: headersOf(environment, flags),
    tls: tlsOf(environment, flags),
    proxy: proxyToVault(environment),
    timeoutMs: timeoutMs(environment),
    // No retries by default: the user sees the error and decides.
    retries: numberSetting(environment, "MAX_RETRIES") ?? 0,
    rateLimit: rateLimitOf(environment),
    followRedirects: !(
      flags["disable-redirects"] ??
      booleanSetting(environment, "DISABLE_REDIRECTS") ??
      false
    ),
  };
}

async function addressOf(environment: Environment, flags: SharedFlags): Promise<string> {
  // An empty flag, usually from an unset shell variable, counts as absent, as in Vault's client.
  const agent = flags["agent-address"] || setting(environment, "AGENT_ADDR");
  const address = flags.address || agent || setting(environment, "ADDR") || DEFAULT_ADDRESS;
  if (booleanSetting(environment, "SRV_LOOKUP") !== true) return address;
  return await lookUpServer(address);
}

function headersOf(environment: Environment, flags: SharedFlags): Header[] {
  const headers = [...addedHeaders(environment), ...Object.entries(flags.header ?? {})];
  const reserved = headers.find(([name]) => isReservedHeader(name))?.[0];
  if (reserved !== undefined) {
    throw new CliError(
      `failed to setup Headers[${reserved}]: headers starting by 'X-Vault-' are for internal usage only`,
      2,
    );
  }
  const wrapTtl = flags["wrap-ttl"] ?? setting(environment, "WRAP_TTL");
  if (wrapTtl) headers.push(["X-Vault-Wrap-TTL", wrapTtl]);
  const mfa = flags.mfa?.length ? flags.mfa : [setting(environment, "MFA") ?? []].flat();
  for (const credential of mfa) headers.push(["X-Vault-MFA", credential]);
  if (flags["policy-override"]) headers.push(["X-Vault-Policy-Override", "true"]);
  return headers;
}

function addedHeaders(environment: Environment): readonly Header[] {
  const text = setting(environment, "HEADERS");
  if (text === undefined) return [];
  const headers = parseHeaders(text);
  if (headers === undefined) throw notParsed(environment, "HEADERS", HEADERS_FORM);
  return headers;
}

export function tlsOf(environment: Environment, flags: SharedFlags): TlsSettings {
  const pem = setting(environment, "CACERT_BYTES");
  return {
    caFile: flags["ca-cert"] || setting(environment, "CACERT"),
    caBytes: pem === undefined ? undefined : new TextEncoder().encode(pem),
    caDirectory: flags["ca-path"] || setting(environment, "CAPATH"),
    certificateFile: flags["client-cert"] || setting(environment, "CLIENT_CERT"),
    keyFile: flags["client-key"] || setting(environment, "CLIENT_KEY"),
    serverName: flags["tls-server-name"] || setting(environment, "TLS_SERVER_NAME"),
    skipVerify: flags["tls-skip-verify"] ?? booleanSetting(environment, "SKIP_VERIFY"),
  };
}

export function timeoutMs(environment: Environment): number | undefined {
  const text = setting(environment, "CLIENT_TIMEOUT");
  if (text === undefined) return undefined;
  const ms = parseDurationMs(text);
  if (typeof ms === "number") return ms;
  throw notParsed(environment, "CLIENT_TIMEOUT", "a duration such as 60s");
}

export function rateLimitOf(environment: Environment): RateLimit | undefined {
  const text = setting(environment, "RATE_LIMIT");
  if (text === undefined) return undefined;
  const match = /^(\d+(?:\.\d+)?)(?::(\d+))?$/.exec(text);
  const perSecond = Number(match?.[1]);
  const burst = Number(match?.[2] ?? Math.ceil(perSecond));
  if (match === null || perSecond <= 0 || burst < 1)
    throw notParsed(environment, "RATE_LIMIT", "rate or rate:burst");
  return { perSecond, burst };
}

function booleanSetting(environment: Environment, name: string): boolean | undefined {
  const text = setting(environment, name);
  if (text === undefined) return undefined;
  try {
    return readBoolean(text);
  } catch {
    throw notParsed(environment, name, "true or false");
  }
}

function numberSetting(environment: Environment, name: string): number | undefined {
  const text = setting(environment, name);
  if (text === undefined) return undefined;
  if (!/^\d+$/.test(text)) throw notParsed(environment, name, "a whole number");
  return Number(text);
}

function notParsed(environment: Environment, name: string, expected: string): CliError {
  return new CliError(
    `failed to read environment: could not parse ${settingName(environment, name)}: expected ${expected}`,
    2,
  );
}

async function tokenOf(terminal: Terminal, flags: SharedFlags): Promise<Secret | undefined> {
  const fromEnvironment = setting(terminal.environment, "TOKEN");
  if (fromEnvironment !== undefined) return Secret.ofText(checked(fromEnvironment));
  const { openTokenHelper } = await import("./token-helper.ts");
  const stored = await (await openTokenHelper(terminal, flags.address)).get();
  return stored === undefined ? undefined : Secret.ofText(checked(stored));
}

/** A newline in a token, usually from a pasted file, would terminate the HTTP header. */
function checked(token: string): string {
  const trimmed = token.trim();
  if (/[^\x21-\x7e]/.test(trimmed)) {
    throw new CliError("the token contains invalid characters: log in again, or set VAULT_TOKEN", 2);
  }
  return trimmed;
}

async function dryRunTransport(flags: SharedFlags): Promise<ClientOptions["transport"]> {
  if (!flags["output-curl-string"] && !flags["output-policy"]) return undefined;
  const { DryRunTransport } = await import("./dry-run.ts");
  return new DryRunTransport();
}

/** VAULT_SRV_LOOKUP: host and port of the best DNS SRV record; an address with a port is not changed. */
async function lookUpServer(address: string): Promise<string> {
  const match = /^(https?):\/\/([^/:]+)(\/.*)?$/.exec(address);
  if (match === null) return address;
  const [, scheme, host = "", rest = ""] = match;
  const { resolveSrv } = await import("node:dns/promises");
  const records = await resolveSrv(`_http._tcp.${host}`).catch((error: unknown) => {
    throw new CliError(
      `no SRV record for ${host}: ${error instanceof Error ? error.message : error}`,
      2,
      error,
    );
  });
  const [best] = records.sort((a, b) => a.priority - b.priority || b.weight - a.weight);
  return best === undefined ? address : `${scheme}://${best.name}:${best.port}${rest}`;
}

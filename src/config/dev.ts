// The configuration of `server -dev`: in memory, on a loopback address.
import { parseHostPort } from "#lib/address/host-port.ts";
import { Secret } from "#lib/base/secret.ts";
import { ProblemList } from "#lib/config-reader/config-problem.ts";
import { Environment, type EnvironmentVariables } from "#lib/config-reader/read-context.ts";

export interface DevFlags {
  /** The flag -dev-root-token-id; it takes precedence over VAULT_DEV_ROOT_TOKEN_ID. */
  readonly rootTokenId?: string | undefined;
  /** The flag -dev-listen-address; it takes precedence over VAULT_DEV_LISTEN_ADDRESS. */
  readonly listenAddress?: string | undefined;
  /** The files that were created for -dev-tls. */
  readonly tls?: { readonly certFile: string; readonly keyFile: string } | undefined;
}

export type DevSettings = Readonly<ReturnType<typeof devSettings>>;

const DEFAULT_ADDRESS = "127.0.0.1:8200";

export function devSettings(flags: DevFlags, variables: EnvironmentVariables) {
  const environment = new Environment(variables);
  const problems = new ProblemList();
  const reject = (flag: string, reason: string): void => {
    problems.error({ source: `-${flag}`, line: 0, column: 0 }, "", reason);
  };
  const address = flags.listenAddress || environment.find("DEV_LISTEN_ADDRESS")?.value || DEFAULT_ADDRESS;
  const parsed = parseHostPort(address);
  if (typeof parsed === "string") reject("dev-listen-address", parsed);
  const token = flags.rootTokenId || environment.find("DEV_ROOT_TOKEN_ID")?.value;
  // As in Vault: a token with a dot would look like another token type.
  if (token?.includes(".")) reject("dev-root-token-id", "must not contain a dot");
  return {
    /** To be loaded before the files of -config. */
    source: { name: "-dev", text: devText(address, flags.tls) },
    /** `undefined`: the server generates one. */
    rootToken: token === undefined ? undefined : Secret.ofText(token),
    errors: problems.of("error"),
  };
}

/** As JSON, so that values are escaped correctly. */
function devText(address: string, tls: DevFlags["tls"]): string {
  const security =
    tls === undefined ? { tls_disable: true } : { tls_cert_file: tls.certFile, tls_key_file: tls.keyFile };
  return JSON.stringify({
    ui: true,
    introspection_endpoint: true,
    storage: { inmem: {} },
    // One thread starts faster and is enough for one user.
    request_threads: 1,
    listener: { tcp: { address, ...security } },
    telemetry: { prometheus_retention_time: "24h" },
  });
}

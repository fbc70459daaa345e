// The libpq parameters that restrict which server, login or TLS connection is acceptable
// (https://www.postgresql.org/docs/current/libpq-connect.html).
import { readFileSync } from "node:fs";
import { type ConnectionOptions, createSecureContext } from "node:tls";
import type { Client, ClientBase, ClientConfig } from "pg";
import { loginRequirements, WatchedLogin } from "#lib/sql/postgresql-login.ts";

const VARIABLES = {
  channel_binding: "PGCHANNELBINDING",
  gssencmode: "PGGSSENCMODE",
  min_protocol_version: "PGMINPROTOCOLVERSION",
  require_auth: "PGREQUIREAUTH",
  requirepeer: "PGREQUIREPEER",
  requiressl: "PGREQUIRESSL",
  ssl_max_protocol_version: "PGSSLMAXPROTOCOLVERSION",
  ssl_min_protocol_version: "PGSSLMINPROTOCOLVERSION",
  sslcertmode: "PGSSLCERTMODE",
  sslcrl: "PGSSLCRL",
  sslcrldir: "PGSSLCRLDIR",
  target_session_attrs: "PGTARGETSESSIONATTRS",
};

/** By `target_session_attrs`: an expression that is true on an acceptable server. */
const SESSION_CHECKS = new Map([
  ["read-write", "current_setting('transaction_read_only') = 'off'"],
  ["primary", "NOT pg_is_in_recovery()"],
]);

export class UnenforcedRestriction extends Error {}

export type Restrictions = ReturnType<typeof restrictionsOf>;

/** @throws UnenforcedRestriction */
export function restrictionsOf(
  words: ReadonlyMap<string, string>,
  environment: (variable: string) => string | undefined,
) {
  const enforced = new Map<string, string>();
  const unenforced: string[] = [];
  for (const [name, variable] of Object.entries(VARIABLES)) {
    const value = words.get(name) || environment(variable);
    if (!value) continue;
    if (isEnforceable(name, value)) enforced.set(name, value);
    else unenforced.push(name);
  }
  const mode = words.get("sslmode") || environment("PGSSLMODE");
  const trustsSystem = (words.get("sslrootcert") || environment("PGSSLROOTCERT")) === "system";
  if (trustsSystem && mode && !mode.startsWith("verify")) unenforced.push("sslrootcert");
  if (unenforced.length > 0)
    throw new UnenforcedRestriction(
      `cannot enforce ${unenforced.join(", ")} as configured: correct or remove it`,
    );
  const modeWithoutCa = enforced.get("requiressl") === "1" ? "require" : "prefer";
  return {
    ...loginRequirements(enforced),
    crlFile: enforced.get("sslcrl"),
    defaultMode: trustsSystem ? "verify-full" : modeWithoutCa,
    sendsCertificate: enforced.get("sslcertmode") !== "disable",
    sessionCheck: SESSION_CHECKS.get(enforced.get("target_session_attrs") ?? ""),
  };
}

function isEnforceable(name: string, value: string): boolean {
  if (name === "sslcrldir") return false;
  // Storage needs a server that accepts writes.
  if (name === "target_session_attrs") return value === "any" || SESSION_CHECKS.has(value);
  try {
    if (name === "sslcrl") createSecureContext({ crl: crlsIn(value) });
    const { maxTls } = loginRequirements(new Map([[name, value]]));
    return maxTls !== "TLSv1" && maxTls !== "TLSv1.1";
  } catch {
    return false;
  }
}

/** Node.js reads only the first CRL of each string. */
function crlsIn(path: string): string[] {
  return readFileSync(path, "utf8").split(/(?<=-----END X509 CRL-----)(?=[\s\S]*-----BEGIN X509 CRL)/);
}

export function restrictedTls({ crlFile, minTls, maxTls }: Restrictions): ConnectionOptions {
  return {
    ...(crlFile !== undefined && { crl: crlsIn(crlFile) }),
    // The minimum is never lower than TLS 1.2, the default.
    ...(minTls === "TLSv1.3" && { minVersion: minTls }),
    ...(maxTls && { maxVersion: maxTls }),
  };
}

export interface ConnectionChecks {
  readonly enableChannelBinding: boolean;
  readonly Client: typeof Client;
  onConnect(client: ClientBase): Promise<void>;
}

/** Checks each new connection. The driver itself accepts any login method and server. */
export function connectionChecks(base: typeof Client, restrictions: Restrictions): ConnectionChecks {
  class RestrictedClient extends base {
    readonly #login = new WatchedLogin(restrictions, Error);

    constructor(config?: ClientConfig) {
      super(config);
      this.#login.watch(this.connection);
      // These listeners run before the driver's, so a rejected server never gets the password.
      for (const request of ["CleartextPassword", "MD5Password", "SASL"])
        this.connection.on(`authentication${request}`, () => this.#checkRequest());
    }

    async checkSession(): Promise<void> {
      this.#login.requireAllowed(true);
      if (restrictions.sessionCheck === undefined) return;
      const { rows } = await this.query(`SELECT ${restrictions.sessionCheck} AS matches`);
      if (!rows[0]?.matches)
        throw new Error("connection_url: the server does not match target_session_attrs");
    }

    #checkRequest(): void {
      try {
        this.#login.requireAllowed();
      } catch (error) {
        this.connection.stream.destroy(error as Error);
      }
    }
  }
  return {
    enableChannelBinding: restrictions.bindsChannel,
    Client: RestrictedClient,
    onConnect: (client) => (client as RestrictedClient).checkSession(),
  };
}

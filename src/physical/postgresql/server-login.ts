// connection_url of `storage "postgresql"`: servers, login and TLS as libpq reads them
// (https://www.postgresql.org/docs/current/libpq-connect.html).
import { readFileSync } from "node:fs";
import type { ConnectionOptions } from "node:tls";
import { addressWords } from "#lib/base/postgresql-address.ts";
import { trustOnly } from "#lib/base/trust-anchors.ts";

export interface Place {
  readonly host: string;
  readonly port: number;
}

export interface ServerLogin {
  /** Tried in this order. */
  readonly places: readonly Place[];
  readonly user: string | undefined;
  readonly password: string | undefined;
  readonly database: string | undefined;
  /** `false`: without TLS. In the order of preference. */
  readonly tls: readonly (ConnectionOptions | false)[];
  /** Those that `tls` is read from. */
  readonly tlsFiles: readonly string[];
}

const DEFAULT_PORT = 5432;
const MODES = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"];

/** @throws VaultError, or Error for a file that cannot be read */
export function serverLogin(
  connectionUrl: string,
  environment: Readonly<Record<string, string | undefined>>,
): ServerLogin {
  const words = addressWords(connectionUrl);
  const of = (word: string, variable: string): string | undefined => words.get(word) || environment[variable];
  const files = {
    ca: of("sslrootcert", "PGSSLROOTCERT"),
    cert: of("sslcert", "PGSSLCERT"),
    key: of("sslkey", "PGSSLKEY"),
  };
  return {
    places: placesOf(of("host", "PGHOST") ?? "localhost", of("port", "PGPORT") ?? ""),
    user: of("user", "PGUSER"),
    password: of("password", "PGPASSWORD"),
    database: of("dbname", "PGDATABASE"),
    tls: tlsOf(of("sslmode", "PGSSLMODE") ?? "prefer", files),
    tlsFiles: Object.values(files).filter((path) => path !== undefined),
  };
}

function placesOf(hosts: string, ports: string): Place[] {
  const list = ports.split(",");
  return hosts.split(",").map((host, at) => {
    const port = Number(list[at] || list[0] || DEFAULT_PORT);
    if (!Number.isInteger(port) || port < 1 || port > 65_535)
      throw new Error("connection_url: the port must be from 1 to 65535");
    return { host: host || "localhost", port };
  });
}

interface TlsFiles {
  readonly ca: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
}

function tlsOf(mode: string, { ca, cert, key }: TlsFiles): ServerLogin["tls"] {
  if (!MODES.includes(mode)) throw new Error(`connection_url: sslmode must be one of ${MODES.join(", ")}`);
  if (mode === "disable") return [false];
  const anchors = ca === undefined || ca === "system" ? undefined : trustOnly(readFileSync(ca));
  const files = {
    ...anchors,
    ...(cert !== undefined && { cert: readFileSync(cert) }),
    ...(key !== undefined && { key: readFileSync(key) }),
  };
  // As libpq does, `require` checks the certificate if it is given an authority.
  const checksChain = mode.startsWith("verify") || (mode === "require" && anchors !== undefined);
  const secure: ConnectionOptions = {
    ...files,
    rejectUnauthorized: checksChain,
    ...(mode !== "verify-full" && { checkServerIdentity: () => undefined }),
  };
  if (mode === "allow") return [false, secure];
  return mode === "prefer" ? [secure, false] : [secure];
}

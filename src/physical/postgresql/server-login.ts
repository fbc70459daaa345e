// The servers, account and TLS settings that `connection_url` and libpq's variables select.
import { readFileSync } from "node:fs";
import type { ConnectionOptions } from "node:tls";
import { trustOnly } from "#lib/base/trust-anchors.ts";
import { storageAddressWords } from "#lib/sql/postgresql-address.ts";
import { type Restrictions, restrictedTls } from "./restrictions.ts";

interface Place {
  readonly host: string;
  readonly port: number;
}

export interface ServerLogin {
  /** Tried in this order. */
  readonly places: readonly Place[];
  readonly user: string | undefined;
  readonly password: string | undefined;
  readonly database: string | undefined;
  readonly searchPath: string | undefined;
  /** `false`: without TLS. In the order of preference. */
  readonly tls: readonly (ConnectionOptions | false)[];
  /** The files that `tls` is read from. */
  readonly tlsFiles: readonly string[];
  readonly crlFile: string | undefined;
}

const DEFAULT_PORT = 5432;
const MODES = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"];

/**
 * Parses `connection_url` as libpq does (https://www.postgresql.org/docs/current/libpq-connect.html).
 * @throws VaultError, or Error for a file that cannot be read
 */
export function serverLogin(
  connectionUrl: string,
  environment: Readonly<Record<string, string | undefined>>,
  restrictions: Restrictions,
): ServerLogin {
  const words = storageAddressWords(connectionUrl);
  // Compose files and Helm charts pass unset variables as empty ones.
  const of = (word: string, variable: string): string | undefined =>
    words.get(word) || environment[variable] || undefined;
  const files = {
    ca: of("sslrootcert", "PGSSLROOTCERT"),
    cert: restrictions.sendsCertificate ? of("sslcert", "PGSSLCERT") : undefined,
    key: restrictions.sendsCertificate ? of("sslkey", "PGSSLKEY") : undefined,
    crl: restrictions.crlFile,
  };
  const passphrase = of("sslpassword", "PGSSLPASSWORD");
  const places = placesOf(of("host", "PGHOST") ?? "localhost", of("port", "PGPORT") ?? "");
  const tls = tlsOf(
    of("sslmode", "PGSSLMODE") ?? restrictions.defaultMode,
    { ...files, passphrase },
    restrictions,
  );
  // PostgreSQL offers no TLS on a Unix socket, so libpq ignores sslmode there.
  const isLocal = places.every(({ host }) => host.startsWith("/"));
  return {
    places,
    user: of("user", "PGUSER"),
    password: of("password", "PGPASSWORD"),
    database: of("dbname", "PGDATABASE"),
    searchPath: words.get("search_path") || searchPathIn(words.get("options") ?? ""),
    tls: isLocal && !tls.includes(false) ? [...tls, false] : tls,
    crlFile: files.crl,
    tlsFiles: Object.values(files).filter((path) => path !== undefined),
  };
}

/** @param options such as `-c search_path=app,public`, in which a backslash escapes a space */
function searchPathIn(options: string): string | undefined {
  const settings = [...options.matchAll(/(?:^|\s)(?:-c\s*|--)search[_-]path=((?:\\.|[^\s\\])+)/g)];
  return settings.at(-1)?.[1]?.replace(/\\(.)/g, "$1");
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
  readonly passphrase: string | undefined;
}

function tlsOf(
  mode: string,
  { ca, cert, key, passphrase }: TlsFiles,
  restrictions: Restrictions,
): ServerLogin["tls"] {
  if (!MODES.includes(mode)) throw new Error(`connection_url: sslmode must be one of ${MODES.join(", ")}`);
  if (mode === "disable") return [false];
  const anchors = ca === undefined || ca === "system" ? undefined : trustOnly(readFileSync(ca));
  const files = {
    ...anchors,
    ...(cert !== undefined && { cert: readFileSync(cert) }),
    ...(key !== undefined && { key: readFileSync(key), passphrase }),
  };
  // As in libpq, `require` verifies the certificate if a CA is given.
  const checksChain = mode.startsWith("verify") || (mode === "require" && anchors !== undefined);
  const secure: ConnectionOptions = {
    ...files,
    rejectUnauthorized: checksChain,
    ...restrictedTls(restrictions),
    ...(mode !== "verify-full" && { checkServerIdentity: () => undefined }),
  };
  if (restrictions.bindsChannel) return [secure];
  if (mode === "allow") return [false, secure];
  return mode === "prefer" ? [secure, false] : [secure];
}

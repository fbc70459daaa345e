// connection_url of PostgreSQL: a URL, or `host=… user=…` as libpq reads it
// (https://www.postgresql.org/docs/current/libpq-connect.html#LIBPQ-CONNSTRING).

import { throwInvalid } from "#lib/base/vault-error.ts";
import { addressWords } from "#lib/sql/postgresql-address.ts";
import { type LoginRequirements, loginRequirements } from "#lib/sql/postgresql-login.ts";
import type { SocketPlace } from "#sdk/logical/egress.ts";
import { type ConnectionDetails, type LoginTemplate, loginOf, textIn } from "../plugin.ts";

const MODES = ["disable", "allow", "prefer", "require", "verify-ca", "verify-full"] as const;
type SslMode = (typeof MODES)[number];

export type PostgresqlPlace = SocketPlace & {
  /** The name in the server's certificate, if the address is given separately (`hostaddr`). */
  readonly certifiedName?: string;
};

export interface ServerAddress extends LoginTemplate {
  /** Tried in this order. */
  readonly places: readonly PostgresqlPlace[];
  /** Accounts are created on a primary, so standbys are skipped if there are several servers. */
  readonly needsPrimary: boolean;
  /** Timeout for each server. Undefined: the whole remaining time. */
  readonly connectMs: number | undefined;
  readonly database: string;
  readonly sslMode: SslMode;
  readonly requirements: LoginRequirements;
  /** Session parameters, such as `search_path`. */
  readonly parameters: Readonly<Record<string, string>>;
}

const FILES = [
  "sslcert",
  "sslkey",
  "sslrootcert",
  "sslcrl",
  "sslcrldir",
  "service",
  "servicefile",
  "passfile",
];
/** Settings of the client library; others are the session's. The last line is for Vault's driver. */
const OF_CLIENTS = new Set(
  `host hostaddr port dbname user password sslmode target_session_attrs connect_timeout client_encoding fallback_application_name
  channel_binding gssdelegation gssencmode gsslib keepalives keepalives_count keepalives_idle keepalives_interval krbsrvname
  load_balance_hosts max_protocol_version min_protocol_version replication require_auth requirepeer ssl_max_protocol_version
  ssl_min_protocol_version sslcertmode sslcompression sslnegotiation sslrootcert sslsni tcp_user_timeout
  default_query_exec_mode description_cache_capacity statement_cache_capacity`.split(/\s+/),
);
const DEFAULT_PORT = 5432;
/** With several servers, one may not respond at all. */
const ONE_OF_SEVERAL_MS = 5000;

export function readAddress(details: ConnectionDetails): ServerAddress {
  const words = addressWords(textIn(details, "connection_url").trim());
  const usesSystemAuthorities = words.get("sslrootcert") === "system";
  const file = FILES.find((name) => words.has(name) && !(name === "sslrootcert" && usesSystemAuthorities));
  if (file)
    throwInvalid(
      `connection_url: ${file} refers to a file; pass its content as tls_ca, tls_certificate or private_key`,
    );
  const login = loginOf(details, { username: words.get("user"), password: words.get("password") });
  const sslMode =
    words.get("sslmode") ?? (details.tls_ca || usesSystemAuthorities ? "verify-full" : "prefer");
  if (!isMode(sslMode)) throwInvalid(`connection_url: sslmode must be one of ${MODES.join(", ")}`);
  if (usesSystemAuthorities && sslMode !== "verify-full")
    throwInvalid("connection_url: sslrootcert=system requires sslmode=verify-full");
  const places = placesOf(words);
  return {
    ...login,
    places,
    needsPrimary: wantsPrimary(words) || places.length > 1,
    connectMs: connectMsOf(words) ?? (places.length > 1 ? ONE_OF_SEVERAL_MS : undefined),
    database: words.get("dbname") || login.username,
    sslMode,
    requirements: loginRequirements(words),
    parameters: Object.fromEntries([...words].filter(([name]) => !OF_CLIENTS.has(name))),
  };
}

function isMode(text: string): text is SslMode {
  return (MODES as readonly string[]).includes(text);
}

function wantsPrimary(words: ReadonlyMap<string, string>): boolean {
  const required = words.get("target_session_attrs") ?? "any";
  if (required === "any") return false;
  if (required === "read-write" || required === "primary") return true;
  return throwInvalid(
    "connection_url: target_session_attrs must be read-write: standbys cannot create accounts",
  );
}

/** 0: without a limit, as in libpq. */
function connectMsOf(words: ReadonlyMap<string, string>): number | undefined {
  const text = words.get("connect_timeout") ?? "0";
  if (!/^\d{1,6}$/.test(text)) throwInvalid("connection_url: connect_timeout must be a number of seconds");
  return Number(text) * 1000 || undefined;
}

function placesOf(words: ReadonlyMap<string, string>): PostgresqlPlace[] {
  const names = (words.get("host") || "").split(",");
  const addresses = words.get("hostaddr")?.split(",");
  const hosts = addresses ?? names;
  const ports = (words.get("port") ?? "").split(",");
  if (ports.length > 1 && ports.length !== hosts.length)
    throwInvalid("connection_url: expected one port, or one for each host");
  return hosts.map((host, at) => {
    const place = placeOf(host || names[at] || "localhost", ports[at] ?? ports[0] ?? "");
    return addresses && names[at] ? { ...place, certifiedName: names[at] } : place;
  });
}

function placeOf(host: string, text: string): SocketPlace {
  const port = Number(text || DEFAULT_PORT);
  if (!Number.isInteger(port) || port < 1 || port > 65_535)
    throwInvalid("connection_url: the port must be from 1 to 65535");
  return host.startsWith("/") ? { path: `${host}/.s.PGSQL.${port}` } : { host, port };
}

/**
 * For imports: Vault never falls back to plaintext if it has certificates, and uses the first of several
 * `sslmode` options in a URL. Coffer uses the last one.
 */
export function withRequiredTls(written: string, hasCertificates: boolean): string {
  const url = written.trim();
  const isUrl = /^[a-z]+:\/\//.test(url);
  let used: string | undefined;
  try {
    used = addressWords(url).get("sslmode");
  } catch {
    // Coffer cannot connect to this address.
    return written;
  }
  const first = (isUrl && /[?&]sslmode=([\w-]+)/.exec(url)?.[1]) || used;
  const wanted = hasCertificates && (first === "allow" || first === "prefer") ? "require" : first;
  return wanted === used ? written : `${url}${isUrl ? "&" : " "}sslmode=${wanted}`;
}

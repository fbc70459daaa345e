// What the audit log must record, and where secrets must not appear: on a disk or in a log.
import { Violation } from "#test/simulation/world/violation.ts";
import { type Call, CLIENT_ADDRESS, type Exchange, field } from "../exchange.ts";
import { AUDIT_FILE } from "../node.ts";
import { LOG_DIRECTORY } from "../platform/file-system.ts";

/** Begins every value that the clients store. */
export const SECRET_PREFIX = "plain-secret-";
/** Transit takes and returns base64. */
const PREFIXES = [SECRET_PREFIX, btoa(SECRET_PREFIX.slice(0, 12))];
const CREDENTIAL_FIELDS = [
  "auth.client_token",
  "wrap_info.token",
  "data.secret_id",
  "data.key",
  "data.password",
];
/** Of initializations and rekeys, which are never audited. */
const KEY_FIELDS = ["root_token", "keys", "keys_base64", "recovery_keys", "recovery_keys_base64"];
/** These need no token, or seal the node before it responds. */
const UNAUDITED = /^sys\/(health|seal|leader|init|unseal|rekey|generate-root|.*snapshot-force)/;
/** Identifies a request in the audit log. Its ID would not: an unwrapped response has that of the wrapping. */
export const CORRELATION_HEADER = "x-correlation-id";

function valuesOf(exchange: Exchange, names: readonly string[]): string[] {
  return names
    .flatMap((name) => field(exchange, name) ?? [])
    .map(String)
    .filter(Boolean);
}

export class Secrecy {
  /** With one character for each byte. */
  readonly #secrets = new Set(PREFIXES);
  readonly #written = new Map<string, Uint8Array[]>();
  /** The file, type and request of each entry on any node. */
  readonly #audited = new Set<string>();

  /** Whether the disk of an audit log has been full. */
  mayFailToAudit = false;

  stored(node: string, path: string, bytes: Uint8Array): void {
    this.#written.getOrInsert(`${node}:${path}`, []).push(bytes);
    if (!path.startsWith(LOG_DIRECTORY)) return;
    for (const line of Buffer.from(bytes).toString().split("\n").filter(Boolean)) {
      const { type, request, error } = JSON.parse(line);
      if (request?.remote_address === CLIENT_ADDRESS)
        this.#audited.add(`${path} ${type}${error ? " error" : ""} ${request.headers?.[CORRELATION_HEADER]}`);
    }
  }

  isAudited({ begunAt, outcome }: Exchange, file = AUDIT_FILE): boolean {
    const has = (type: string): boolean => this.#audited.has(`${file} ${type} ${begunAt}`);
    return outcome === "succeeded"
      ? has("request") && has("response")
      : has("request") || has("request error");
  }

  /** @throws Violation */
  received(exchange: Exchange, { path }: Call): void {
    const rawKeys = valuesOf(exchange, ["keys_base64"]).map((key) => atob(key));
    for (const secret of [...valuesOf(exchange, [...CREDENTIAL_FIELDS, ...KEY_FIELDS]), ...rawKeys])
      this.#secrets.add(secret);
    const needsEntry = exchange.outcome === "succeeded" || (exchange.status === 403 && !this.mayFailToAudit);
    if (needsEntry && !UNAUDITED.test(path) && !this.isAudited(exchange))
      throw new Violation("requests are audited", exchange.summary);
  }

  /** @throws Violation */
  check(): void {
    for (const [place, parts] of this.#written) {
      const bytes = Buffer.concat(parts);
      const found = this.#secrets.values().find((secret) => bytes.includes(secret, 0, "latin1"));
      if (found !== undefined)
        throw new Violation("no secret is stored in plain text", `${place} has ${found}`);
    }
  }
}

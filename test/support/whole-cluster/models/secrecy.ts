// Where secrets may appear: in responses that were audited, and never on a disk or in a log.
import { Violation } from "#test/simulation/world/violation.ts";
import { type Exchange, field } from "../exchange.ts";
import { AUDIT_FILE } from "../node.ts";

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
const KEY_FIELDS = ["root_token", "keys", "keys_base64"];
/** Identifies a request in the audit log. Its ID would not: an unwrapped response has that of the wrapping. */
export const CORRELATION_HEADER = "x-correlation-id";

function valuesOf(exchange: Exchange, names: readonly string[]): string[] {
  return names.flatMap((name) => field(exchange, name) ?? []).map(String);
}

export class Secrecy {
  /** With one character for each byte. */
  readonly #secrets = new Set(PREFIXES);
  readonly #written = new Map<string, Uint8Array[]>();
  /** The requests whose response has an audit entry on any node. */
  readonly #audited = new Set<string>();

  stored(node: string, path: string, bytes: Uint8Array): void {
    this.#written.getOrInsert(`${node}:${path}`, []).push(bytes);
    if (path !== AUDIT_FILE) return;
    for (const line of Buffer.from(bytes).toString().split("\n").filter(Boolean)) {
      const entry = { json: JSON.parse(line) };
      if (field(entry, "type") === "response" && !field(entry, "error"))
        this.#audited.add(String(field(entry, `request.headers.${CORRELATION_HEADER}`)));
    }
  }

  /** @throws Violation */
  received(exchange: Exchange): void {
    const credentials = valuesOf(exchange, CREDENTIAL_FIELDS);
    const rawKeys = valuesOf(exchange, ["keys_base64"]).map((key) => atob(key));
    for (const secret of [...credentials, ...valuesOf(exchange, KEY_FIELDS), ...rawKeys])
      this.#secrets.add(secret);
    const hasSecret = credentials.length > 0 || PREFIXES.some((prefix) => exchange.bytes.includes(prefix));
    if (hasSecret && !this.#audited.has(String(exchange.begunAt)))
      throw new Violation("secrets are audited", exchange.summary);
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

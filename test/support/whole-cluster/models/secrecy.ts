// Where secrets may appear: in responses that were audited, and never on a disk or in a log.
import { Violation } from "#test/simulation/world/violation.ts";
import { type Exchange, field } from "../exchange.ts";
import { AUDIT_FILE } from "../node.ts";

/** Begins every value that the clients store. */
export const SECRET_PREFIX = "plain-secret-";
const SECRET_FIELDS = [
  "auth.client_token",
  "wrap_info.token",
  "data.secret_id",
  "root_token",
  "keys",
  "keys_base64",
];

export class Secrecy {
  readonly #secrets = new Set([SECRET_PREFIX]);
  readonly #written = new Map<string, Uint8Array[]>();
  /** The IDs of the requests whose response has an audit entry on any node. */
  readonly #audited = new Set<string>();

  stored(node: string, path: string, bytes: Uint8Array): void {
    this.#written.getOrInsert(`${node}:${path}`, []).push(bytes);
    if (path !== AUDIT_FILE) return;
    for (const line of Buffer.from(bytes).toString().split("\n").filter(Boolean)) {
      const entry = { json: JSON.parse(line) };
      if (field(entry, "type") === "response") this.#audited.add(String(field(entry, "request.id")));
    }
  }

  /** @throws Violation */
  received(exchange: Exchange): void {
    for (const secret of SECRET_FIELDS.flatMap((name) => field(exchange, name) ?? []))
      this.#secrets.add(String(secret));
    const id = field(exchange, "request_id");
    const hasSecret =
      field(exchange, "auth") || field(exchange, "data.secret_id") || exchange.bytes.includes(SECRET_PREFIX);
    if (hasSecret && !this.#audited.has(String(id)))
      throw new Violation("secrets are audited", exchange.summary);
  }

  /** @throws Violation */
  check(): void {
    for (const [place, parts] of this.#written) {
      const bytes = Buffer.concat(parts);
      const found = this.#secrets.values().find((secret) => bytes.includes(secret));
      if (found !== undefined)
        throw new Violation("no secret is stored in plain text", `${place} has ${found}`);
    }
  }
}

// Parses a service account's IAM bindings: HCL or JSON, optionally in base64.
import { HclError, type HclPosition } from "#lib/base/hcl/ast.ts";
import { HclReader } from "#lib/base/hcl/hcl-block.ts";
import { parseHcl } from "#lib/base/hcl/parse-hcl.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { callsOf } from "./iam-resource.ts";

/** Roles by the name of the resource. */
export type Bindings = Readonly<Record<string, readonly string[]>>;

const ROLE = /^(?:(?:projects|organizations)\/[^/]+\/)?roles\/[\w.]+$/;
const MAX_LENGTH = 64 * 1024;

export function parseBindings(text: string): Bindings {
  const bindings = new Map<string, Set<string>>();
  try {
    const reader = new HclReader(parseHcl(decoded(text), { maxLength: MAX_LENGTH }));
    for (const { labels, object } of reader.blocks("resource", 1)) {
      const [resource = ""] = labels;
      callsOf(resource);
      const inner = new HclReader(object);
      const roles = bindings.get(resource) ?? new Set();
      for (const role of inner.texts("roles") ?? []) roles.add(requireRole(role));
      requireKnown(inner);
      bindings.set(resource, roles);
    }
    requireKnown(reader);
  } catch (error) {
    if (!(error instanceof HclError)) throw error;
    rejectAt(error.position);
  }
  if (bindings.size === 0) throwInvalid("unable to parse any bindings from given bindings HCL");
  return Object.fromEntries([...bindings].map(([resource, roles]) => [resource, [...roles]]));
}

/** The bindings that are not in `others`. */
export function without(bindings: Bindings, others: Bindings): Bindings {
  const left = Object.entries(bindings).map(
    ([resource, roles]) => [resource, roles.filter((role) => !others[resource]?.includes(role))] as const,
  );
  return Object.fromEntries(left.filter(([, roles]) => roles.length > 0));
}

function decoded(text: string): string {
  const plain = text.trim();
  return /^[\w+/]+={0,2}$/.test(plain) ? Buffer.from(plain, "base64").toString() : text;
}

function requireRole(role: string): string {
  if (ROLE.test(role)) return role;
  return throwInvalid(
    'unable to parse bindings: invalid role: it must be "roles/X", "projects/X/roles/Y" or "organizations/X/roles/Y"',
  );
}

function requireKnown(reader: HclReader): void {
  const [unknown] = reader.unread();
  if (unknown) rejectAt(unknown.keys[0].position);
}

/** Omits the input, which may be sensitive. */
function rejectAt({ line, column }: HclPosition): never {
  throwInvalid(
    `unable to parse bindings: line ${line}, column ${column}: expected resource "NAME" { roles = ["ROLE"] }`,
  );
}

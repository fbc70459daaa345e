// Responds to KV v1 paths with a 404 and a hint that clients display.
import { text } from "#sdk/logical/fields/scalars.ts";
import type { DeclaredOperation } from "#sdk/logical/operation.ts";
import { definePath, type OperationDeclaration, reads } from "#sdk/logical/path.ts";
import type { KvMount } from "./mount-settings.ts";

const VERBS: Readonly<Record<DeclaredOperation, string>> = {
  read: "get",
  update: "put",
  patch: "patch",
  delete: "delete",
  list: "list",
  scan: "list",
};

const fields = { path: text("A path without a data/ or metadata/ prefix.") };
export const misplacedPath = definePath<KvMount>()(fields, {
  pattern: ":path*",
  takesAnyParameter: true,
  summary: "Returns an error that names the correct path.",
  operations: Object.fromEntries(
    Object.entries(VERBS).map(([operation, verb]) => [operation, misplaced(verb)]),
  ),
});

export function misplaced(verb: string): OperationDeclaration<KvMount, Record<string, never>> {
  const hint =
    "Invalid path for a versioned K/V secrets engine. See the API docs for the appropriate API endpoints to use. " +
    `If using the Vault CLI, use 'vault kv ${verb}' for this operation.`;
  return reads((mount, { cachedStorage }) => {
    mount.requireReady(cachedStorage);
    return { status: 404, warnings: [hint] };
  });
}

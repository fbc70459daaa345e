// A token that is created in a namespace below its parent's has no entity, since entities belong to one
// namespace. It still acts for the user behind that parent.
import type { TokenEntry } from "../state/token-entry.ts";

const MAX_DEPTH = 1000;

type Descendant = Pick<TokenEntry, "namespace" | "parent">;
type FindToken = (name: string) => TokenEntry | undefined;

/** The token's ancestors in other namespaces that have an entity. */
export function foreignAncestors(token: Descendant, find: FindToken): TokenEntry[] {
  const found: TokenEntry[] = [];
  for (let name = token.parent, depth = 0; name !== undefined && depth < MAX_DEPTH; depth++) {
    const ancestor = find(name);
    if (!ancestor || ancestor.revoking === "orphans") break;
    if (ancestor.namespace !== token.namespace && ancestor.entityId !== "") found.push(ancestor);
    name = ancestor.parent;
  }
  return found;
}

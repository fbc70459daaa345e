// Caches compiled ACLs by policy names. The cache is a tree, so that a lookup builds no key. It branches only
// where two lists differ, so each list adds at most one branch.
import type { Acl } from "../model/acl.ts";

export interface CachedAcl {
  readonly acl: Acl;
  /** When the first of its policies expires. */
  readonly expiresAtMs: number;
}

interface Leaf<T> {
  readonly names: readonly string[];
  readonly value: T;
}

interface Branch<T> {
  /** The position of the name that selects the child. */
  readonly at: number;
  readonly children: Children<T>;
}

/** `undefined`: the list is too short to have that position. */
type Children<T> = Map<string | undefined, Leaf<T> | Branch<T>>;

/** Their total size is limited by `StateCache.charge`. */
const MAX_SETS = 4096;

export class AclCache<T extends CachedAcl> {
  readonly #byNamespace: Children<T> = new Map();
  #sets = 0;

  get size(): number {
    return this.#sets;
  }

  get(namespace: string, names: readonly string[]): T | undefined {
    let node = this.#byNamespace.get(namespace);
    while (node && "children" in node) node = node.children.get(names[node.at]);
    return node && firstDifference(node.names, names) < 0 ? node.value : undefined;
  }

  /** Clears the cache when it is full, which is rare. Compiling an ACL again is cheap. */
  set(namespace: string, names: readonly string[], value: T): void {
    if (this.#sets >= MAX_SETS) this.clear();
    let siblings = this.#byNamespace;
    let key: string | undefined = namespace;
    let node = siblings.get(key);
    while (node && "children" in node) {
      siblings = node.children;
      key = names[node.at];
      node = siblings.get(key);
    }
    const leaf = { names: [...names], value };
    const at = node ? firstDifference(node.names, names) : -1;
    if (!node || at >= 0) this.#sets++;
    if (!node || at < 0) siblings.set(key, leaf);
    else siblings.set(key, { at, children: new Map().set(node.names[at], node).set(names[at], leaf) });
  }

  clear(): void {
    this.#byNamespace.clear();
    this.#sets = 0;
  }
}

/** -1: the lists are equal. */
function firstDifference(a: readonly string[], b: readonly string[]): number {
  const length = Math.min(a.length, b.length);
  for (let at = 0; at < length; at++) if (a[at] !== b[at]) return at;
  return a.length === b.length ? -1 : length;
}

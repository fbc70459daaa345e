// Caches compiled ACLs by policy names. The cache is a tree with one level per name, since two different
// lists of names could join to the same string.
import type { Acl } from "../model/acl.ts";

export interface CachedAcl {
  readonly acl: Acl;
  /** When the first of its policies expires. */
  readonly expiresAtMs: number;
}

interface Node<T> {
  readonly next: Map<string, Node<T>>;
  value: T | undefined;
}

/** Their total size is limited by `StateCache.charge`. */
const MAX_SETS = 4096;

export class AclCache<T extends CachedAcl> {
  #root = emptyNode<T>();
  #sets = 0;

  get size(): number {
    return this.#sets;
  }

  get(namespace: string, names: readonly string[]): T | undefined {
    let node = this.#root.next.get(namespace);
    for (const name of names) node = node?.next.get(name);
    return node?.value;
  }

  /** Clears the cache when it is full, which is rare. Compiling an ACL again is cheap. */
  set(namespace: string, names: readonly string[], value: T): void {
    if (this.#sets >= MAX_SETS) this.clear();
    let node = childOf(this.#root, namespace);
    for (const name of names) node = childOf(node, name);
    if (!node.value) this.#sets++;
    node.value = value;
  }

  clear(): void {
    this.#root = emptyNode<T>();
    this.#sets = 0;
  }
}

function childOf<T>(node: Node<T>, name: string): Node<T> {
  const known = node.next.get(name);
  if (known) return known;
  const child = emptyNode<T>();
  node.next.set(name, child);
  return child;
}

function emptyNode<T>(): Node<T> {
  return { next: new Map(), value: undefined };
}

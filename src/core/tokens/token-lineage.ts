// Decides whether a token is revoked through its path or an ancestor, before a job has reached the token
// itself. Results stay valid until `epoch` changes, so a known token costs one comparison.
import { OWNER_KEY } from "../state/effects-owner-record.ts";
import {
  isRevokedByPath,
  isRevokedPathKey,
  newRevocationStamp,
  type RecordReader,
} from "../state/revoked-paths.ts";
import type { StateCache } from "../state/state-cache.ts";
import { type TokenEntry, tokenKey, tokenRecord } from "../state/token-entry.ts";

const MAX_ANCESTORS = 65_536;
const REVOKED = 0;
const NEVER = Number.POSITIVE_INFINITY;

export type TokenDescent = Pick<
  TokenEntry,
  "namespace" | "path" | "createdAtMs" | "expiresAtMs" | "revocationStamp" | "parent"
>;

export type AncestorEntity = Pick<TokenEntry, "namespace" | "entityId">;

/** Not the whole token: a chain of large ones would not fit into memory. */
interface Ancestor extends AncestorEntity {
  readonly untilMs: number;
}

/** What a token passes on to its descendants. */
interface Inheritance {
  /** Until when they are valid. */
  readonly untilMs: number;
  /** The distinct entities of the token and its ancestors. */
  readonly entities: readonly AncestorEntity[];
  /** How many ancestors its children have. */
  readonly depth: number;
}

const NOTHING: Inheritance = { untilMs: NEVER, entities: [], depth: 0 };

export class TokenLineage {
  #epoch = 0;
  readonly #reader: RecordReader;
  /** By the key of an ancestor. */
  readonly #ancestors = new Map<string, Inheritance>();
  readonly #expiryOf: (entry: TokenEntry) => number;

  /** @param expiryOf including the time that a restore adds */
  constructor(cache: StateCache, expiryOf: (entry: TokenEntry) => number) {
    this.#expiryOf = expiryOf;
    // It records the time of a restore.
    cache.onChange("core", (key) => {
      if (key === OWNER_KEY) this.#reset();
    });
    this.#reader = { read: (kind, key) => cache.read(kind, key).value };
    cache.onChange("guard", (key) => {
      if (key === undefined || isRevokedPathKey(key)) this.#reset();
    });
    cache.onChange("token", (key) => {
      if (key === undefined || this.#ancestors.has(key)) this.#reset();
    });
  }

  /** Changes whenever an earlier result of `validUntilMs` or `foreignEntities` may be outdated. */
  get epoch(): number {
    return this.#epoch;
  }

  /** For a token that is issued now. */
  stamp(token: Pick<TokenEntry, "namespace" | "path">): number {
    return newRevocationStamp(this.#reader, token);
  }

  /** When the first of the token's ancestors expires; 0 if it is revoked. Its own state is not checked. */
  validUntilMs(token: TokenDescent): number {
    return this.#isRevoked(token) ? REVOKED : this.#inheritedFrom(token.parent).untilMs;
  }

  /** The entities of the token's ancestors in other namespaces, for whose users it still acts. */
  foreignEntities({ namespace, parent }: TokenDescent): readonly AncestorEntity[] {
    return this.#inheritedFrom(parent).entities.filter((one) => one.namespace !== namespace);
  }

  ancestorCount({ parent }: Pick<TokenDescent, "parent">): number {
    return this.#inheritedFrom(parent).depth;
  }

  #inheritedFrom(parent: string | undefined): Inheritance {
    if (parent === undefined) return NOTHING;
    if (this.#ancestors.size >= MAX_ANCESTORS) this.#reset();
    const chain = new Map<string, Ancestor | undefined>();
    let inherited = NOTHING;
    // Any ancestor may be the revoked one, so only a cycle in damaged data stops the walk early.
    for (let name: string | undefined = parent; name !== undefined;) {
      const key = tokenKey(name);
      if (chain.has(key)) break;
      const known = this.#ancestors.get(key);
      if (known !== undefined) {
        inherited = known;
        break;
      }
      const entry = this.#reader.read(tokenRecord, key);
      // The children of a token under `revoke-orphan` no longer depend on it.
      const ancestor = entry?.revoking === "orphans" ? undefined : entry;
      chain.set(key, ancestor && this.#asAncestor(ancestor));
      name = ancestor?.parent;
    }
    for (const [key, ancestor] of [...chain].reverse()) {
      if (ancestor) inherited = this.#passedOn(inherited, ancestor);
      this.#ancestors.set(key, inherited);
    }
    return inherited;
  }

  #passedOn({ untilMs, entities, depth }: Inheritance, ancestor: Ancestor): Inheritance {
    const { namespace, entityId } = ancestor;
    const isNew =
      entityId !== "" && !entities.some((one) => one.entityId === entityId && one.namespace === namespace);
    return {
      untilMs: Math.min(untilMs, ancestor.untilMs),
      entities: isNew ? [...entities, { namespace, entityId }] : entities,
      depth: depth + 1,
    };
  }

  #asAncestor(entry: TokenEntry): Ancestor {
    const untilMs = entry.revoking || this.#isRevoked(entry) ? REVOKED : this.#expiryOf(entry) || NEVER;
    return { namespace: entry.namespace, entityId: entry.entityId, untilMs };
  }

  /** A token that never expires has no lease, so no prefix covers it. */
  #isRevoked(token: TokenDescent): boolean {
    return token.expiresAtMs > 0 && isRevokedByPath(this.#reader, token);
  }

  #reset(): void {
    this.#epoch++;
    this.#ancestors.clear();
  }
}

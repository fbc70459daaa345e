// Removes a disabled token with all its descendants, leaves first. The walk is iterative, stops within the
// bounds of a transaction, continues where it stopped, and tolerates cycles in the index. Valid descendants
// are disabled in an earlier transaction, so that none gets children while they are listed.
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import type { TokenRecords } from "./token-records.ts";
import type { TreePosition } from "./token-removal.ts";
import { RevocationBudget, type TokenRemoval } from "./token-removal.ts";

const CHILDREN_PAGE = 100;

interface Frame {
  entry: TokenEntry;
  children: string[];
  after: string | undefined;
  isListed: boolean;
}

/** One walk within one transaction. */
interface Walk {
  transaction: Transaction;
  position: TreePosition;
  budget: RevocationBudget;
  /** From the token where the walk began down to the current one. */
  frames: Frame[];
  /** The token to enter when there is no frame; undefined: nothing is left. */
  next: string | undefined;
  removed: Set<string>;
  /** The walk found a valid token: it now only disables tokens, and removes none. */
  isDisabling: boolean;
}

export class TokenTree {
  readonly #records: TokenRecords;
  readonly #removal: TokenRemoval;

  constructor(records: TokenRecords, removal: TokenRemoval) {
    this.#records = records;
    this.#removal = removal;
  }

  /**
   * Disables or removes as many tokens as one transaction allows.
   * @returns where to continue; undefined when the root is gone
   */
  async removeSome(transaction: Transaction, position: TreePosition): Promise<TreePosition | undefined> {
    const budget = new RevocationBudget(transaction);
    const initial = { frames: [], next: position.at, removed: new Set<string>(), isDisabling: false };
    const walk: Walk = { transaction, position, budget, ...initial };
    for (;;) {
      const top = walk.frames.at(-1) ?? this.#enterNext(walk);
      if (!top) return walk.next === undefined ? undefined : { ...position, at: walk.next };
      const child = await this.#nextChild(walk, top);
      const canContinue =
        child === undefined ? await this.#leave(walk, top) : this.#descend(walk, top.entry, child);
      if (!canContinue) return { ...position, at: top.entry.name };
    }
  }

  #enterNext(walk: Walk): Frame | undefined {
    const { next, position, budget } = walk;
    if (next === undefined || budget.isUsedUp) return undefined;
    walk.next = undefined;
    const below = next === position.root ? undefined : this.#read(walk, next);
    if (below?.revoking) return this.#enter(walk, below);
    const root = this.#read(walk, position.root);
    return root?.accessor === position.accessor ? this.#enter(walk, root) : undefined;
  }

  #read({ transaction }: Walk, name: string): TokenEntry | undefined {
    return this.#records.byName(transaction, name);
  }

  #enter({ budget, frames }: Walk, entry: TokenEntry): Frame {
    budget.tokens--;
    const frame = { entry, children: [], after: undefined, isListed: false };
    frames.push(frame);
    return frame;
  }

  async #nextChild({ transaction, removed }: Walk, frame: Frame): Promise<string | undefined> {
    for (;;) {
      const child = frame.children.shift();
      if (child !== undefined && !removed.has(child)) return child;
      if (child !== undefined) continue;
      if (frame.isListed) return undefined;
      const page = { limit: CHILDREN_PAGE, after: frame.after };
      frame.children = await this.#records.childrenOf(transaction, frame.entry, page);
      frame.after = frame.children.at(-1);
      frame.isListed = frame.children.length < CHILDREN_PAGE;
    }
  }

  /** @returns false when that needs another transaction */
  #descend(walk: Walk, parent: TokenEntry, child: string): boolean {
    const { transaction, budget, position, removed } = walk;
    if (budget.isUsedUp) return false;
    const entry = this.#read(walk, child);
    const isChild = entry?.parent === parent.name && child !== position.root;
    // A child that does not exist, has another parent or is the root itself is an error in the index.
    if (!isChild) this.#records.forgetChild(transaction, parent, child);
    // Another job removes that token and makes its children orphans.
    if (!isChild || entry.revoking === "orphans") {
      budget.tokens--;
      return true;
    }
    if (!entry.revoking) {
      if (removed.size > 0) return false;
      walk.isDisabling = true;
      this.#removal.disable(transaction, entry, "tree");
    }
    this.#enter(walk, entry);
    return true;
  }

  /** All children of `top` are handled. @returns false when the rest needs another transaction */
  async #leave(walk: Walk, { entry }: Frame): Promise<boolean> {
    const { frames, isDisabling, removed, position } = walk;
    if (isDisabling && frames.length === 1) return false;
    if (!isDisabling) {
      if (!(await this.#removal.remove(walk.transaction, entry, walk.budget))) return false;
      removed.add(entry.name);
    }
    frames.pop();
    // A walk that began below the root continues with the parent of its first token.
    const isAbove = entry.name !== position.root && frames.length === 0;
    if (isAbove) walk.next = entry.parent ?? position.root;
    return true;
  }
}

// Removes a disabled token and makes its children orphans, in bounded steps.
import { type TokenEntry, tokenKey, tokenRecord } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";
import { originOf } from "./token-origin.ts";
import type { TokenRecords } from "./token-records.ts";
import { RevocationBudget, type TokenRemoval, type TreePosition } from "./token-removal.ts";

export class TokenOrphaning {
  readonly #records: TokenRecords;
  readonly #removal: TokenRemoval;

  constructor(records: TokenRecords, removal: TokenRemoval) {
    this.#records = records;
    this.#removal = removal;
  }

  /** @returns where to continue; undefined when the root is gone */
  async removeSome(transaction: Transaction, position: TreePosition): Promise<TreePosition | undefined> {
    const budget = new RevocationBudget(transaction);
    const root = this.#records.byName(transaction, position.root);
    if (root?.accessor !== position.accessor) return undefined;
    const children = await this.#records.childrenOf(transaction, root, { limit: budget.tokens });
    for (const child of children) {
      if (transaction.isStepFull) return position;
      this.#orphan(transaction, root, child);
    }
    const isLast = children.length < budget.tokens;
    return isLast && (await this.#removal.remove(transaction, root, budget)) ? undefined : position;
  }

  #orphan(transaction: Transaction, parent: TokenEntry, name: string): void {
    const child = this.#records.byName(transaction, name);
    if (child?.parent !== parent.name) {
      this.#records.forgetChild(transaction, parent, name);
      return;
    }
    const { parent: _gone, ...orphan } = child;
    const origin = originOf(parent, (above) => transaction.peek(tokenRecord, tokenKey(above)));
    this.#records.change(transaction, child, { ...orphan, origin });
  }
}

// A rekey or root generation belongs to one leadership term, and to the keys that were current at its start.
// Another leader cannot see it, so it could otherwise resume after those keys were replaced.
import { VaultError } from "#lib/base/vault-error.ts";
import type { Check } from "#storage/consensus.ts";
import type { CoreThread } from "../../state/core-thread.ts";
import type { SealedProposal } from "../seal-watch.ts";

type Node = Pick<CoreThread, "store" | "status">;

export class Mandate {
  readonly #node: Node;
  readonly #term: number;
  readonly #keys: Check;

  /** @param record changes whenever the authorizing keys do @throws VaultError if the node does not lead */
  constructor(node: Node, record: string) {
    const term = node.status.openLeaderTerm;
    if (term === undefined) throw new VaultError("not_executed", "not executed: the leader has changed");
    this.#node = node;
    this.#term = term;
    this.#keys = { key: record, version: node.store.get(record)?.version ?? 0 };
  }

  get holds(): boolean {
    const { store, status } = this.#node;
    const { key, version } = this.#keys;
    return status.openLeaderTerm === this.#term && (store.get(key)?.version ?? 0) === version;
  }

  /** The log accepts the returned proposal only while the mandate holds. */
  bind(proposal: SealedProposal): SealedProposal {
    return { ...proposal, term: this.#term, checks: [...proposal.checks, this.#keys] };
  }
}

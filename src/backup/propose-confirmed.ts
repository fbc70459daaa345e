// Proposes the writes of a restore or import, waiting out an overloaded log since no client can retry them.
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Proposal } from "#storage/consensus.ts";

export type ProposalNeeds = Pick<CoreResources, "consensus" | "barrier" | "nextId" | "pause" | "monotonicMs">;

const TIMEOUT_MS = 30_000;
const PAUSE_MS = 20;

export class CheckFailedError extends VaultError {
  readonly key: string;

  constructor(key: string) {
    super(
      "not_executed",
      "not executed: another restore was started, or the leader or the pause has changed",
    );
    this.key = key;
  }
}

/** @returns the version of the writes. @throws VaultError */
export async function proposeConfirmed(
  { consensus, barrier, nextId, pause, monotonicMs }: ProposalNeeds,
  proposal: Omit<Proposal, "id">,
): Promise<number> {
  const id = nextId();
  const deadlineMs = monotonicMs() + TIMEOUT_MS;
  for (;;) {
    const outcome = await consensus.propose({ ...proposal, id });
    if (outcome.kind === "committed") return outcome.version;
    if (outcome.kind === "conflict") throw new CheckFailedError(outcome.key);
    if (outcome.kind === "not-leader") {
      throw new VaultError("not_executed", "not executed: this node is no longer the leader");
    }
    if (outcome.kind === "unknown") {
      throw new VaultError("outcome_unknown", `write outcome unknown: ${outcome.reason}`);
    }
    if (barrier.epoch !== proposal.epoch) throw new VaultError("sealed", "Vault is sealed");
    if (monotonicMs() > deadlineMs) throw new VaultError("not_executed", `not executed: ${outcome.reason}`);
    await pause(PAUSE_MS);
  }
}

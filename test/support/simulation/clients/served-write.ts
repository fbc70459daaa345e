// A client's write, as a leader's pipeline commits it: first a use of its token, if that is limited. Each
// attempt is a new proposal, as on a server, so the table of recent IDs does not hide a second execution.

import type { CoreResponse } from "#core/model/core-response.ts";
import { receiptOf, receiptOfUse } from "#core/pipeline/receipt.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Request } from "#sdk/logical/request.ts";
import { failureAfter, InterruptedAfterUse } from "#sdk/logical/request-progress.ts";
import { type Outcome, type Proposal, type ProposalId, proposalName } from "#storage/consensus.ts";
import type { SimulatedProcess } from "../node/simulated-process.ts";
import { Violation } from "../world/violation.ts";
import type { World } from "../world/world.ts";

export type WriteResult = "committed" | "not-executed" | "unknown";

interface ServedWriteOptions {
  readonly world: World;
  readonly writes: Proposal["writes"];
  readonly hasLimitedToken: boolean;
  readonly nextId: () => ProposalId;
}

const USE = { key: "logical/token", value: new Uint8Array(8) };

export class ServedWrite {
  /** What the client was told. */
  result: WriteResult = "unknown";
  readonly #options: ServedWriteOptions;
  /** The names of all proposals. */
  readonly #proposed = { use: [] as string[], write: [] as string[] };
  /** The proposals whose response a standby found in its log. */
  readonly #receipts: string[] = [];

  constructor(options: ServedWriteOptions) {
    this.#options = options;
  }

  /** @returns the name of the committed proposal @throws VaultError */
  async serve(leader: SimulatedProcess, request: Request): Promise<string> {
    const { world, hasLimitedToken } = this.#options;
    if (this.#proposed.write.length > 0) world.faults["forwarded write resent"]++;
    if (request.consumedUse) world.faults["write resumed after a token use"]++;
    if (!hasLimitedToken || request.consumedUse) return this.#commit("write", leader, request);
    const use = utf8(await this.#commit("use", leader, request));
    return this.#commit("write", leader, request).catch((error: VaultError) => {
      throw error.code === "standby"
        ? new InterruptedAfterUse(use, error.message)
        : failureAfter("token-use", error);
    });
  }

  readFromReceipt(name: string): void {
    this.#options.world.faults["response read from a receipt"]++;
    this.#receipts.push(name);
  }

  /** Call when no attempt is in progress anymore. @throws Violation */
  check(): void {
    const { executed } = this.#options.world.history.reference;
    const writes = this.#proposed.write.filter((name) => executed.has(name));
    const uses = this.#proposed.use.filter((name) => executed.has(name));
    if (writes.length > 1) throw new Violation("a forwarded write runs once", writes.join(" and "));
    if (uses.length > 1) throw new Violation("a request consumes one token use", uses.join(" and "));
    const isTrue = {
      committed: writes.length === 1,
      "not-executed": writes.length + uses.length === 0,
      unknown: true,
    };
    if (!isTrue[this.result] || this.#receipts.some((name) => !writes.includes(name)))
      throw new Violation(
        "answers are true",
        `${JSON.stringify(this.#proposed)} is reported as ${this.result}`,
      );
  }

  async #commit(step: "use" | "write", leader: SimulatedProcess, { ticket }: Request): Promise<string> {
    const id = { ...this.#options.nextId(), sentAtMs: leader.node?.clock.nowMs() ?? 0 };
    const name = proposalName(id);
    this.#proposed[step].push(name);
    const writes = step === "use" ? [USE] : this.#options.writes;
    // A response names its proposal in place of a mount type.
    const receipt =
      ticket &&
      (step === "use"
        ? receiptOfUse(ticket, utf8(name))
        : receiptOf(ticket, { mountType: name } as CoreResponse));
    const tracked = receipt && { receipt: receipt.bytes, term: receipt.term };
    const proposal = { id, epoch: leader.status.get("sealEpoch"), checks: [], writes, ...tracked };
    const { kind } = await new Promise<Outcome>((resolve) =>
      leader.requestService.propose(proposal, (outcome) => leader.resumeRequest(0, () => resolve(outcome))),
    );
    if (kind === "committed") return name;
    if (kind === "unknown") throw new VaultError("outcome_unknown", kind);
    throw new VaultError(kind === "not-leader" ? "standby" : "not_executed", kind);
  }
}

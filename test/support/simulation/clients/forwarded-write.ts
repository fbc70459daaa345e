// A write through a standby, which sends it again only if its own log proves that it was not committed. Each
// attempt is a new proposal, as on a server, so the table of recent IDs does not hide a second execution.
import { concatBytes, utf8, utf8Text } from "#lib/base/bytes.ts";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import type { IssuedTicket, Verdict } from "#lib/base/ticket-verdict.ts";
import { type Outcome, type Proposal, type ProposalId, proposalName } from "#storage/consensus.ts";
import { EventRingReader } from "#storage/shared/event-ring.ts";
import { Receipts } from "#storage/shared/receipts.ts";
import type { SimulatedProcess } from "../node/simulated-process.ts";
import type { ClientOptions } from "./client.ts";

type Result = "committed" | "not-executed" | "unknown";

interface ForwardedWriteOptions extends ClientOptions {
  readonly standby: SimulatedProcess;
  readonly random: SeededRandom;
  readonly proposal: Pick<Proposal, "checks" | "writes">;
  readonly nextId: () => ProposalId;
  readonly done: (result: Result) => void;
}

const MAX_ATTEMPTS = 4;
const WAIT_MS = 4000;
const RECEIPTS = new WeakMap<SimulatedProcess, Receipts>();

export class ForwardedWrite {
  readonly #options: ForwardedWriteOptions;
  readonly #receipts: Receipts;
  readonly #names: string[] = [];

  constructor(options: ForwardedWriteOptions) {
    const { standby, world, random, history } = options;
    this.#options = options;
    this.#receipts =
      RECEIPTS.get(standby) ??
      new Receipts({
        self: () => standby.machine.id,
        ring: new EventRingReader(standby.receiptMemory),
        status: standby.status,
        fillRandom: (bytes) => bytes.set(random.bytes(bytes.length)),
        shortly: (callback) => world.time.after(20, callback),
      });
    RECEIPTS.set(standby, this.#receipts);
    history.forwarded(this.#names);
  }

  send(): void {
    const { world, random, standby, nextId, done } = this.#options;
    const leader = standby.status.get("leader");
    if (!standby.isUp || leader === 0 || this.#names.length >= MAX_ATTEMPTS) {
      done("not-executed");
      return;
    }
    const ticket = this.#receipts.issue();
    const id = nextId();
    this.#names.push(proposalName(id));
    let isLost = false;
    const patience = world.time.after(20 + random.below(400), () => {
      isLost = true;
      const untilMs = world.time.nowMs + WAIT_MS;
      const isAwaited = () => standby.isUp && world.time.nowMs < untilMs;
      this.#receipts.inquire(ticket, isAwaited, (verdict) => this.#judged(verdict, id));
    });
    // Some requests arrive after their receiver has lost an election and won another.
    world.time.after(random.chance(0.05) ? random.below(6000) : 0.2, () =>
      this.#execute(leader, ticket, id, ({ kind }) => {
        if (isLost || kind === "unknown" || random.chance(0.2)) return;
        patience.isCancelled = true;
        done(kind === "committed" ? kind : "not-executed");
      }),
    );
  }

  #execute(leader: number, ticket: IssuedTicket, id: ProposalId, respond: (outcome: Outcome) => void): void {
    const { machines, proposal } = this.#options;
    const process = machines().find((machine) => machine.id === leader)?.process;
    if (!process?.isUp) return;
    process.threads.later("request", 0, () => {
      id.sentAtMs = process.node?.clock.nowMs() ?? 0;
      const receipt = concatBytes(ticket.id, utf8(proposalName(id)));
      const epoch = process.status.get("sealEpoch");
      process.requestService.propose({ ...proposal, id, epoch, receipt, term: ticket.term }, respond);
    });
  }

  #judged(verdict: Verdict, id: ProposalId): void {
    const { world, history, done } = this.#options;
    if (verdict.kind === "not-committed") {
      world.faults["forwarded write resent"]++;
      history.notExecuted(proposalName(id));
      this.send();
    } else if (verdict.kind === "committed") {
      world.faults["response read from a receipt"]++;
      history.committed(
        proposalName(id),
        world.history.reference.executed.get(utf8Text(verdict.response)) ?? 0,
      );
      done("committed");
    } else done("unknown");
  }
}

// Runs the production resend loop and receipts in a simulated process, over a link that loses and delays
// requests and responses.
import { Forwarder } from "#apps/server/request/forwarding/forwarder.ts";
import { ForwardError, type Leader, Redirection, RelayedResponse } from "#cluster/forwarding/outcome.ts";
import type { CoreResponse } from "#core/model/core-response.ts";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { resendRuleOf, saysNotExecuted, VaultError } from "#lib/base/vault-error.ts";
import type { Request } from "#sdk/logical/request.ts";
import { EventRingReader } from "#storage/shared/event-ring.ts";
import { Receipts } from "#storage/shared/receipts.ts";
import { aForwardingNode } from "#test/forwarding/a-forwarding-node.ts";
import { aRequest } from "#test/forwarding/a-request.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";
import type { SimulatedProcess } from "../node/simulated-process.ts";
import type { ServedWrite, WriteResult } from "./served-write.ts";

const CLIENT_TIMEOUT_MS = 5000;
/** Shorter pauses, and more waiting requests, would only slow the simulation down. */
const LEAST_PAUSE_MS = 40;
const MAX_WAITING = 24;

const { isFromNode, ...REQUEST } = aRequest({ headers: { get: () => undefined, names: () => [] } });
const BY_PROCESS = new WeakMap<SimulatedProcess, SimulatedForwarding>();

type Machines = () => readonly SimulatedMachine[];

export class SimulatedForwarding {
  readonly #process: SimulatedProcess;
  readonly #machines: Machines;
  readonly #random: SeededRandom;
  readonly #loop: Forwarder;
  /** By request ID. */
  readonly #waiting = new Map<string, ServedWrite>();
  #requests = 0;

  private constructor(process: SimulatedProcess, machines: Machines) {
    const { machine, status } = process;
    this.#process = process;
    this.#machines = machines;
    this.#random = machine.random.fork();
    const receipts = new Receipts({
      self: () => machine.id,
      ring: new EventRingReader(process.receiptMemory),
      status,
      fillRandom: (bytes) => bytes.set(this.#random.bytes(bytes.length)),
      shortly: (callback) => process.resumeRequest(20, callback),
    });
    const node = aForwardingNode({
      thread: {
        status,
        barrier: machine,
        clock: machine.clock,
        pause: (ms: number) =>
          new Promise<void>((resolve) => process.resumeRequest(Math.max(ms, LEAST_PAUSE_MS), resolve)),
      },
      paths: { isTransactional: () => true },
      pipeline: {
        auditCommitted: async (request: Request, { mountType }: CoreResponse) =>
          this.#writeOf(request).readFromReceipt(mountType ?? ""),
      },
      leaderRequests: { serve: (request: Request) => this.#writeOf(request).serve(process, request) },
      links: {
        get isLeading() {
          return status.isOpenLeader;
        },
        get leader() {
          const id = status.get("leader");
          return id === 0 || id === machine.id ? undefined : { id, apiAddress: `node${id}` };
        },
        receipts,
        forward: (leader: Leader, request: Request) => this.#send(leader, request),
      },
    });
    this.#loop = new Forwarder(node);
  }

  static of(process: SimulatedProcess, machines: Machines): SimulatedForwarding {
    const forwarding = BY_PROCESS.get(process) ?? new SimulatedForwarding(process, machines);
    BY_PROCESS.set(process, forwarding);
    return forwarding;
  }

  /** `done` is never called if the process ends first. */
  handle(write: ServedWrite, done: (result: WriteResult) => void): void {
    this.#process.resumeRequest(0, () => void this.#resultOf(write).then(done).catch(this.#fail));
  }

  async #resultOf(write: ServedWrite): Promise<WriteResult> {
    if (this.#waiting.size >= MAX_WAITING) return "not-executed";
    const { time } = this.#process.machine.world;
    const id = String(++this.#requests);
    const untilMs = time.nowMs + CLIENT_TIMEOUT_MS;
    this.#waiting.set(id, write);
    try {
      const outcome = await this.#loop.handle({ ...REQUEST, id, remainingMs: () => untilMs - time.nowMs });
      if (outcome instanceof Redirection) return "not-executed";
      return outcome instanceof RelayedResponse && outcome.status !== 200 ? "unknown" : "committed";
    } catch (error) {
      if (!(error instanceof VaultError)) throw error;
      return saysNotExecuted(error) ? "not-executed" : "unknown";
    } finally {
      this.#waiting.delete(id);
    }
  }

  #send({ id }: Leader, request: Request): Promise<RelayedResponse> {
    const [process, random, write] = [this.#process, this.#random, this.#writeOf(request)];
    const leader = this.#machines().find((machine) => machine.id === id)?.process;
    if (!leader?.isUp) return Promise.reject(new ForwardError("not-executed", "the connection is closed"));
    return new Promise((resolve, reject) => {
      const respond = (outcome: RelayedResponse | ForwardError): void => {
        if (random.chance(0.2)) return;
        process.resumeRequest(0.2, () =>
          outcome instanceof ForwardError ? reject(outcome) : resolve(outcome),
        );
      };
      process.resumeRequest(20 + random.below(400), () =>
        reject(new ForwardError("in-log", "the link broke")),
      );
      // Some requests arrive after their receiver has lost an election and won another.
      leader.resumeRequest(random.chance(0.05) ? random.below(6000) : 0.2, () => {
        write
          .serve(leader, request)
          .then(() => relayed(200), forwardErrorOf)
          .then(respond, this.#fail);
      });
    });
  }

  #writeOf({ id }: Request): ServedWrite {
    return this.#waiting.get(id) as ServedWrite;
  }

  /** Ends the run with an error that a promise has caught. */
  readonly #fail = (error: unknown): void => {
    this.#process.machine.world.time.after(0, () => Promise.reject(error));
  };
}

function relayed(status: number): RelayedResponse {
  return new RelayedResponse({ status, contentType: undefined, headers: {}, body: undefined });
}

/** How `LeaderLink` reports the leader's error. */
function forwardErrorOf(error: unknown): ForwardError {
  if (!(error instanceof VaultError)) throw error;
  return resendRuleOf(error) === "always"
    ? new ForwardError("not-executed", error.message, relayed(503))
    : new ForwardError("in-log", error.message, relayed(409));
}

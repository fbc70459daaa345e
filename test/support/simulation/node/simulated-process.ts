// One life of a node's process: the production node over simulated threads, disk, state store and network.

import type { SeededRandom } from "#lib/base/seeded-random.ts";
import type { Acknowledgement } from "#raft/node/acknowledged-logs.ts";
import type { PeerBatch, PeerNote } from "#raft/node/ports.ts";
import { makeRaftNode, type RaftReplicatedNode } from "#storage/raft/raft-replicated-node.ts";
import { ReaderLogPort } from "#storage/raft/reader-log-port.ts";
import { openState } from "#storage/raft/recovery/open-state.ts";
import { decodeNodeMark } from "#storage/raft/recovery/recovery-marks.ts";
import { ChangeRingWriter } from "#storage/shared/change-ring.ts";
import { EventRingWriter } from "#storage/shared/event-ring.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import { checkBounds } from "../checkers/bounds-checks.ts";
import { checkSilence } from "../checkers/log-checks.ts";
import type { NodeProgress } from "../checkers/node-checks.ts";
import type { ReadChecks } from "../checkers/read-checks.ts";
import { RequestService } from "../clients/request-service.ts";
import type { World } from "../world/world.ts";
import { CheckedLogPort } from "./checked-log-port.ts";
import { ProcessThreads } from "./process-threads.ts";
import { SimulatedLogThread } from "./simulated-log-thread.ts";
import type { SimulatedMachine } from "./simulated-machine.ts";
import { SimulatedStatePort, storeOf } from "./simulated-state-port.ts";

const RING_BYTES = 8 + 64 * 1024;

export class SimulatedProcess {
  readonly machine: SimulatedMachine;
  readonly threads: ProcessThreads;
  /** Small enough to overflow. */
  readonly receiptMemory = new SharedArrayBuffer(512);
  readonly requestService = new RequestService(this);
  #log: CheckedLogPort | undefined;
  readonly status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  readonly #world: World;
  readonly #random: SeededRandom;
  #logThread: SimulatedLogThread | undefined;
  #node: RaftReplicatedNode | undefined;
  #progress: NodeProgress | undefined;
  #ticking: { readonly tickMs: number } | undefined;
  #isTurnDue = false;
  #responsesDue: (() => void)[] = [];

  constructor(
    machine: SimulatedMachine,
    world: World,
    guard: (run: () => void | Promise<void>) => void | Promise<void>,
  ) {
    this.machine = machine;
    this.#world = world;
    this.#random = machine.random;
    this.threads = new ProcessThreads(world.time, guard);
  }

  /** `undefined` while it starts. */
  get node(): RaftReplicatedNode | undefined {
    return this.#node;
  }

  /** Everything durable is noted as such. */
  get isLogNoted(): boolean {
    return this.#logThread?.log.needsAcknowledge === false;
  }

  /** How far it knows each member to have come, also after its next start. */
  get storedAcknowledgements(): readonly Acknowledgement[] {
    const mark = this.#log?.mark;
    return (mark && decodeNodeMark(mark.data).acknowledged) ?? [];
  }

  get readChecks(): ReadChecks {
    return this.#world.readChecks;
  }

  get isUp(): boolean {
    return this.#node !== undefined && !this.threads.isDead;
  }

  /** Opens log and state and begins to work. @throws what production code throws when it cannot */
  async start(): Promise<void> {
    const { id, clock, isSealed, leadsFrom } = this.machine;
    const { settings, snapshots } = this.#world;
    const { limits } = settings;
    const log = await this.#openLog();
    this.#log = log;
    const opening = openState({
      log,
      store: storeOf(this.machine.store),
      beginWith: this.machine.isFounder ? this.#world.founders : undefined,
      recentIds: settings.recentIds,
    });
    const thread = this.#logThread;
    const start = await (thread === undefined ? opening : Promise.race([opening, thread.startFailure]));
    if (thread !== undefined) thread.isImmediate = false;
    this.status.set("unsealed", isSealed ? 0 : 1);
    this.status.set("sealEpoch", this.machine.sealEpoch);
    const node = makeRaftNode({
      id,
      random: (bound) => (this.#world.hasEqualTimeouts() && bound < 1000 ? 0 : this.#below(bound)),
      clock,
      log,
      state: this.#statePort(),
      transport: { send: (peer, batch) => this.#send(peer, batch) },
      snapshots: snapshots.portOf(this),
      status: this.status,
      changes: new ChangeRingWriter(new SharedArrayBuffer(RING_BYTES)),
      events: new EventRingWriter(new SharedArrayBuffer(RING_BYTES)),
      receipts: new EventRingWriter(this.receiptMemory),
      limits: { ...limits, core: { ...limits.core, leadsFrom } },
      start,
      onRole: ({ role, term, leader, reason }) =>
        this.note(`${role} in term ${term}, leader ${leader} (${reason})`),
      onAlarm: ({ kind, detail }) => {
        throw new Error(`alarm about ${kind}: ${detail}`);
      },
      onVerified: () => {
        this.machine.isStateDamaged = false;
      },
    });
    this.#node = node;
    this.#progress = this.#world.nodeChecks.progressOf(node);
    node.start();
    this.#checked();
    this.#tickLater();
  }

  /** Something for the consensus thread; what follows from it is carried out at the end of a turn. */
  input(run: () => void): void {
    if (this.#node === undefined || this.threads.isDead) return;
    this.threads.later("consensus", 0, () => {
      run();
      this.#turnLater();
    });
  }

  /** Runs `run` for the caller once the turn is over, as answers reach a request thread. */
  respond(run: () => void): void {
    this.#responsesDue.push(run);
  }

  note(text: string): void {
    this.#world.trace.line(() => `${this.#world.time.nowMs.toFixed(3)} node ${this.machine.id}: ${text}`);
  }

  /** Stops cleanly. `done` when the process may end. */
  close(done: () => void): void {
    this.#node?.close(() => this.threads.later("consensus", 0, done));
    this.#turnLater();
  }

  async #openLog(): Promise<CheckedLogPort> {
    const { machine } = this;
    const { settings, logChecks, events, trace } = this.#world;
    const thread = new SimulatedLogThread({
      disk: machine.disk,
      directory: "/log",
      limits: settings.log,
      whenAbsent: machine.hasLog ? "refuse" : "create",
      syncMs: () => machine.diskFaults.syncMs(this.#world.time.nowMs),
      later: (ms, run) => this.threads.later("log", ms, run),
      respond: (run) => this.threads.later("consensus", 0.02 + this.#below(100) / 1000, run),
      onGroup: (writes) => {
        events.diskOperations++;
        trace.number(writes);
      },
      onFailure: (reason) => {
        throw new Error(reason);
      },
      onSettled: (ms) => {
        this.#node?.log.measuredSync(ms);
        this.#turn();
      },
    });
    this.#logThread = thread;
    machine.hasLog = true;
    if (machine.isOutdated) logChecks.openedOutdated(machine.id, thread.log.state);
    else logChecks.opened(machine.id, thread.log.state);
    const link = await thread.open();
    const port = new ReaderLogPort({
      reader: link.reader,
      writer: link,
      segmentBytes: settings.log.segmentBytes,
    });
    return new CheckedLogPort(
      port,
      (work) => {
        if (work.compactTo !== undefined) this.#world.snapshots.compacted(machine.id);
        logChecks.write(machine.id, work, this.#node?.log.role.role === "leader");
      },
      (work) => logChecks.written(machine.id, work),
    );
  }

  #statePort(): SimulatedStatePort {
    const { machine } = this;
    return new SimulatedStatePort({
      store: () => machine.store,
      replace: (store) => {
        machine.store = store;
      },
      random: this.#random,
      slowFactor: () => machine.diskFaults.slowFactor,
      later: (ms, run) =>
        this.threads.later("consensus", ms, () => {
          const promise = run();
          return promise === undefined ? this.#turn() : promise.then(() => this.#turn());
        }),
      onOperation: () => {
        this.#world.events.diskOperations++;
      },
      recentIds: this.#world.settings.recentIds,
    });
  }

  #send(peer: number, batch: PeerBatch): void {
    for (const message of batch.messages) {
      this.#world.logChecks.sent(this.machine.id, message);
      if (this.machine.isOutdated) checkSilence(this.machine.id, message);
      this.#world.readChecks.sent(message);
    }
    this.#world.network.send(
      this.machine.id,
      peer,
      this.machine.isOld ? { ...batch, note: OLD_NOTE } : batch,
    );
  }

  /** As the server's ticker does: the interval begins anew when the node wants another one. */
  #tickLater(): void {
    const tickMs = this.#node?.log.nextTickMs ?? 0;
    const ticking = { tickMs };
    this.#ticking = ticking;
    this.threads.later("consensus", this.machine.clock.worldMs(tickMs), () => this.#tick(ticking));
  }

  #tick(ticking: { tickMs: number }): void {
    if (ticking !== this.#ticking) return;
    // Waiting messages are received first, as in the event loop, which ticks in its check phase.
    if (this.threads.isStopped("consensus")) {
      this.threads.later("consensus", 0, () => this.#tick(ticking));
      return;
    }
    const { machine } = this;
    this.status.set("unsealed", machine.isSealed ? 0 : 1);
    this.#node?.log.setRequestsStalled(machine.requestsStalled);
    this.#node?.tick();
    this.#checked();
    this.#tickLater();
  }

  #turnLater(): void {
    if (this.#isTurnDue) return;
    this.#isTurnDue = true;
    this.threads.later("consensus", this.#below(120) / 1000, () => {
      this.#isTurnDue = false;
      this.#turn();
    });
  }

  #turn(): void {
    this.#node?.work();
    if (this.#ticking && this.#ticking.tickMs !== this.#node?.log.nextTickMs) this.#tickLater();
    this.#checked();
  }

  /** After every turn: has anything happened that must not? */
  #checked(): void {
    if (this.#node === undefined || this.#progress === undefined) return;
    const { nodeChecks, settings, events, trace } = this.#world;
    if (nodeChecks.afterTurn(this.machine.id, this.#node, this.#progress)) events.elections++;
    checkBounds(this.machine.id, this.#node, settings);
    trace.number(this.#progress.committed);
    const responses = this.#responsesDue;
    if (responses.length === 0) return;
    this.#responsesDue = [];
    this.threads.later("request", 0.01 + this.#below(60) / 1000, () => {
      for (const respond of responses) respond();
    });
  }

  #below(bound: number): number {
    return Math.floor((this.#random.next() / 0x1_0000_0000) * bound);
  }
}

/** The note that is assumed of a node that sends none. */
const OLD_NOTE: PeerNote = {
  electionWishMs: 0,
  electionMs: 500,
  isEligible: true,
  diskRoom: 0,
  logTimeMs: 0,
  isLogTimeWarm: false,
  wallMs: 0,
};

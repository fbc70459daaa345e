// One life of a node's process: the production node over simulated threads, disk, state store and network.

import { setImmediate as settled } from "node:timers/promises";
import { StateRepair } from "#cluster/repair/state-repair.ts";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { allMembers, type Membership } from "#raft/core/confchange/membership.ts";
import type { Acknowledgement } from "#raft/node/acknowledged-logs.ts";
import type { PeerBatch, PeerNote } from "#raft/node/ports.ts";
import { makeRaftNode, type RaftReplicatedNode } from "#storage/raft/raft-replicated-node.ts";
import { ReaderLogPort } from "#storage/raft/reader-log-port.ts";
import { openState } from "#storage/raft/recovery/open-state.ts";
import { decodeNodeMark } from "#storage/raft/recovery/recovery-marks.ts";
import type { NodeStart } from "#storage/replicated/replicated-node-options.ts";
import { ChangeRingWriter } from "#storage/shared/change-ring.ts";
import { EventRingWriter } from "#storage/shared/event-ring.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import { StateDamageError } from "#storage/storage-errors.ts";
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
import { repairPorts } from "./simulated-repair.ts";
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
  #repair: StateRepair | undefined;
  /** The node has left Raft for a repair. */
  #isAbandoned = false;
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
    // A start or a repair continues in promise callbacks, which must run before the world's next event.
    this.threads = new ProcessThreads(world.time, (run) => {
      const running = guard(run);
      if (this.node !== undefined && !this.isRepairing) return running;
      return Promise.resolve(running).then(() => settled());
    });
  }

  /** `undefined` while it starts, and after it has left Raft for a repair. */
  get node(): RaftReplicatedNode | undefined {
    return this.#isAbandoned ? undefined : this.#node;
  }

  get isRepairing(): boolean {
    return this.#repair?.isActive === true;
  }

  /** Its state is durable up to this entry. */
  get checkpoint(): number {
    return this.#log?.mark?.index ?? 0;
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

  /** Opens log and state. Returns when the node is up, or has begun a repair after which it will be. */
  async start(onUp: () => void): Promise<void> {
    const log = await this.#openLog();
    this.#log = log;
    this.#repair = this.#makeRepair(log);
    this.#repair.atStart(() => this.#run(log)).then(onUp, (error) => this.#fail(error));
    await settled();
  }

  /** A request thread reports damage, or a read on the consensus thread fails. */
  findDamage(how: "reported" | "interrupted"): void {
    this.input(() => {
      this.machine.isStateDamaged = true;
      if (how === "interrupted") throw new StateDamageError("a read failed");
      this.#repair?.reported("a read failed");
    });
  }

  /** @returns whether a repair handles the error */
  interrupted(error: unknown): boolean {
    return this.#node !== undefined && this.#repair?.interrupted(error) === true;
  }

  /** Resolves on the consensus thread, and never if the process ends first. */
  pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.threads.later("consensus", this.machine.clock.worldMs(ms), () => {
        resolve();
        return settled();
      });
    });
  }

  #makeRepair(log: CheckedLogPort): StateRepair {
    return new StateRepair({
      ...repairPorts(this, log),
      status: this.status,
      node: () => this.#node as RaftReplicatedNode,
      isHalted: () => false,
      abandon: async () => this.#abandon(),
      run: async () => {
        while (this.#node?.proposals.figures.uncertain) await this.pause(20);
        await this.#run(log);
      },
      repaired: () => {
        this.#world.faults["state repaired"]++;
        this.note("has repaired its state");
      },
      fail: (error) => this.#fail(error),
    });
  }

  #abandon(): void {
    this.#node?.abandon();
    this.#isAbandoned = true;
    this.#world.snapshots.portOf(this).cancel();
    this.status.set("openTerm", 0);
    this.status.setRole("follower");
    this.status.set("leader", 0);
  }

  /** Ends the process with an error that a promise has caught. */
  #fail(error: unknown): void {
    this.#repair?.close();
    this.threads.later("consensus", 0, () => {
      throw error;
    });
  }

  async #openState(log: CheckedLogPort): Promise<NodeStart> {
    const { store, isFounder } = this.machine;
    const thread = this.#logThread as SimulatedLogThread;
    try {
      if (store.isUnreadable || (store.wasFoundDamaged && store.isRotten))
        throw new StateDamageError("a table is corrupt");
      const beginWith = isFounder ? this.#world.founders : undefined;
      const { recentIds } = this.#world.settings;
      const opening = openState({ log, store: storeOf(store), beginWith, recentIds });
      return await Promise.race([opening, thread.startFailure]);
    } finally {
      thread.isImmediate = false;
    }
  }

  /** @throws what production code throws when it cannot start */
  async #run(log: CheckedLogPort): Promise<void> {
    const start = await this.#openState(log);
    const { id, clock, isSealed, leadsFrom } = this.machine;
    const { snapshots } = this.#world;
    const { limits } = this.#world.settings;
    if (start.isVerified) this.#verified();
    this.#rememberPeers(start.membership);
    this.status.set("unsealed", isSealed ? 0 : 1);
    this.status.set("sealEpoch", this.machine.sealEpoch);
    const node: RaftReplicatedNode = makeRaftNode({
      id,
      random: (bound) => (this.#world.hasEqualTimeouts() && bound < 1000 ? 0 : this.#below(bound)),
      clock,
      log,
      state: this.#statePort(() => node === this.node),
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
      onVerified: () => this.#verified(),
      onMembers: (_index, membership) => this.#rememberPeers(membership),
    });
    this.#node = node;
    this.#isAbandoned = false;
    this.#progress = this.#world.nodeChecks.progressOf(node);
    node.start();
    this.#checked();
    this.#tickLater();
  }

  #verified(): void {
    const { machine } = this;
    if (!this.isRepairing) machine.isStateDamaged = machine.store.isUnreadable;
  }

  #rememberPeers(membership: Membership): void {
    const { machine } = this;
    const members = allMembers(membership);
    if (members.length > 0) machine.peers = members.filter((id) => id !== machine.id);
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
    const end = (): void => this.threads.later("consensus", 0, done);
    this.#repair?.close();
    if (this.node) this.node.close(end);
    else end();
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
        const through = (work.install ?? work.compactTo)?.index ?? 0;
        machine.compactedThrough = Math.max(machine.compactedThrough, through);
        logChecks.write(machine.id, work, this.node?.log.role.role === "leader");
      },
      (work) => logChecks.written(machine.id, work),
    );
  }

  /** @param isInUse no callback follows once the node is abandoned */
  #statePort(isInUse: () => boolean): SimulatedStatePort {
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
          if (!isInUse()) return;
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
    this.node?.log.setRequestsStalled(machine.requestsStalled);
    if (this.node) this.node.tick();
    else this.#node?.proposals.tick();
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
    if (this.node && nodeChecks.afterTurn(this.machine.id, this.node, this.#progress)) events.elections++;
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

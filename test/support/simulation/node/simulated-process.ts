// One life of a node's process: the production node over simulated threads, disk, state store and network.

import { setImmediate as settled } from "node:timers/promises";
import { NodeLifecycle } from "#cluster/repair/node-lifecycle.ts";
import { NodeRunner } from "#cluster/repair/node-runner.ts";
import { StateRepair } from "#cluster/repair/state-repair.ts";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { allMembers, type Membership } from "#raft/core/confchange/membership.ts";
import type { Acknowledgement } from "#raft/node/acknowledged-logs.ts";
import type { PeerBatch, PeerNote } from "#raft/node/ports.ts";
import type { RaftLog } from "#storage/raft/raft-log.ts";
import { makeRaftNode, type RaftReplicatedNode } from "#storage/raft/raft-replicated-node.ts";
import { decodeNodeMark } from "#storage/raft/recovery/recovery-marks.ts";
import { LogClock } from "#storage/replicated/log-clock.ts";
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
import { ProcessThreads } from "./process-threads.ts";
import type { SimulatedMachine } from "./simulated-machine.ts";
import { repairPorts } from "./simulated-repair.ts";
import { SimulatedStatePort } from "./simulated-state-port.ts";
import { SimulatedStorage } from "./simulated-storage.ts";

const RING_BYTES = 8 + 64 * 1024;

export class SimulatedProcess {
  readonly machine: SimulatedMachine;
  readonly threads: ProcessThreads;
  readonly requestService = new RequestService(this);
  readonly status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  readonly #random: SeededRandom;
  #storage: SimulatedStorage | undefined;
  readonly #lifecycle: NodeLifecycle;
  readonly #runner: NodeRunner<RaftLog>;
  readonly #logClock: LogClock;
  #repair: StateRepair | undefined;
  #progress: NodeProgress | undefined;
  #tickedAtMs = 0;
  #ticking: { readonly tickMs: number } | undefined;
  #isTurnDue = false;
  #responsesDue: (() => void)[] = [];

  constructor(machine: SimulatedMachine, guard: (run: () => void | Promise<void>) => void | Promise<void>) {
    this.machine = machine;
    this.#lifecycle = new NodeLifecycle(this.status, machine.site?.halt);
    this.#random = machine.random;
    const { id, clock } = machine;
    this.#logClock = new LogClock({ id, clock, status: this.status, memory: clock });
    this.#runner = new NodeRunner({
      lifecycle: this.#lifecycle,
      create: () => this.#createNode(),
      replaced: () => {},
      abandoned: async () => this.#world.snapshots.portOf(this).cancel(),
      work: () => this.#turnLater(),
      pause: (ms) => this.pause(ms),
    });
    // Changes of the mode continue in promise callbacks, which must run before the world's next event.
    this.threads = new ProcessThreads(machine.world.time, (run) => {
      const running = guard(run);
      if (this.#lifecycle.is("running")) return running;
      return Promise.resolve(running).then(() => settled());
    });
  }

  /** `undefined` while it takes no part in Raft. */
  get node(): RaftReplicatedNode | undefined {
    return this.#lifecycle.isInRaft ? this.#node : undefined;
  }

  /** The node whose state other members may fetch. */
  get stateSource(): RaftReplicatedNode | undefined {
    return this.#lifecycle.maySendState ? this.#node : undefined;
  }

  /** What a DR failover works on. */
  get parts() {
    const fail = (error: unknown): void => this.#fail(error);
    return { lifecycle: this.#lifecycle, runner: this.#runner, status: this.status, fail };
  }

  get storage(): SimulatedStorage {
    return this.#storage as SimulatedStorage;
  }

  get #world(): World {
    return this.machine.world;
  }

  get isRepairing(): boolean {
    return this.#lifecycle.isRepairing;
  }

  /** Its state is durable up to this entry. */
  get checkpoint(): number {
    return this.#storage?.log.mark?.index ?? 0;
  }

  /** Everything durable is noted as such. */
  get isLogNoted(): boolean {
    return this.#storage?.thread.log.needsAcknowledge === false;
  }

  /** How far it knows each member to have come, also after its next start. */
  get storedAcknowledgements(): readonly Acknowledgement[] {
    const mark = this.#storage?.log.mark;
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
    await this.openLog();
    this.#repair = this.#makeRepair();
    const up = (): void => {
      this.#checked();
      this.#tickLater();
      onUp();
    };
    const started = this.#repair.atStart(() => this.#runner.start(undefined));
    started.then(up).catch((error) => this.#fail(error));
    await settled();
  }

  async openLog(): Promise<void> {
    this.#storage = await SimulatedStorage.open(this, (ms) => {
      this.#node?.log.measuredSync(ms);
      this.#turn();
    });
  }

  /** Delivers a message or an event of a peer, if the node's lifecycle allows that. */
  fromPeer(deliver: (raft: RaftLog) => void): void {
    this.input(() => {
      if (this.#lifecycle.hearsPeers) deliver(this.#runner.node.log);
    });
  }

  /** A request thread reports damage, or a read on the consensus thread fails. */
  findDamage(how: "reported" | "interrupted"): void {
    this.input(() => {
      this.machine.isStateDamaged = true;
      // A node that is stopping would exit with this error, and repair its state at the next start.
      if (how === "interrupted" && !this.#lifecycle.isShuttingDown)
        throw new StateDamageError("a read failed");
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

  #makeRepair(): StateRepair {
    return new StateRepair({
      ...repairPorts(this),
      status: this.status,
      lifecycle: this.#lifecycle,
      runner: this.#runner,
      repaired: () => {
        this.#world.faults["state repaired"]++;
        this.note("has repaired its state");
      },
      fail: (error) => this.#fail(error),
    });
  }

  get #node(): RaftReplicatedNode | undefined {
    return this.#runner.current;
  }

  /** Ends the process with an error that a promise has caught. */
  #fail(error: unknown): void {
    this.#repair = undefined;
    this.threads.later("consensus", 0, () => {
      throw error;
    });
  }

  /** @throws what production code throws when it cannot start */
  async #createNode(): Promise<RaftReplicatedNode> {
    const { storage } = this;
    const start = await storage.recover();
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
      logClock: this.#logClock,
      log: storage.log,
      state: this.#statePort(() => node === (this.#lifecycle.halt ? this.#node : this.node)),
      transport: { send: (peer, batch) => this.#send(peer, batch) },
      snapshots: snapshots.portOf(this),
      status: this.status,
      changes: new ChangeRingWriter(new SharedArrayBuffer(RING_BYTES)),
      events: new EventRingWriter(new SharedArrayBuffer(RING_BYTES)),
      receipts: new EventRingWriter(new SharedArrayBuffer(1024)),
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
    this.#progress = this.#world.nodeChecks.progressOf(node);
    return node;
  }

  #verified(): void {
    const { machine } = this;
    if (this.status.get("stateDamaged") === 0 && !this.isRepairing)
      machine.isStateDamaged = machine.store.isUnreadable;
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
    if (this.#lifecycle.isShuttingDown) return;
    const closed = this.#runner.close();
    closed.then(() => this.threads.later("consensus", 0, done)).catch((error) => this.#fail(error));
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
    if (this.machine.site?.isSuperseded) return;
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

  /** As the server's ticker does: the time counts from the last tick. */
  #tickLater(): void {
    const tickMs = this.#nextTickMs;
    const ticking = { tickMs };
    this.#ticking = ticking;
    const { clock } = this.machine;
    const leftMs = this.#tickedAtMs + tickMs - clock.monotonicMs();
    this.threads.later("consensus", clock.worldMs(Math.max(0, Math.ceil(leftMs))), () => this.#tick(ticking));
  }

  get #nextTickMs(): number {
    return this.node?.nextTickMs ?? 100;
  }

  #tick(ticking: { tickMs: number }): void {
    if (ticking !== this.#ticking) return;
    // Waiting messages are received first, as in the event loop, which ticks in its check phase.
    if (this.threads.isStopped("consensus")) {
      this.threads.later("consensus", 0, () => this.#tick(ticking));
      return;
    }
    const { machine } = this;
    this.#tickedAtMs = machine.clock.monotonicMs();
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
    if (this.#ticking && this.#ticking.tickMs !== this.#nextTickMs) this.#tickLater();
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

// The fixture of the shared log's unit tests: nodes over one simulated store, with a clock that the test advances.
import assert from "node:assert/strict";
import { setImmediate } from "node:timers/promises";
import { utf8 } from "#lib/base/bytes.ts";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { EMPTY_MEMBERSHIP } from "#raft/core/confchange/membership.ts";
import type { PeerBatch } from "#raft/node/ports.ts";
import type { Outcome } from "#storage/consensus.ts";
import type { LogPosition } from "#storage/ordered-log.ts";
import { ProposalBatch } from "#storage/proposal-codec.ts";
import { LogClock } from "#storage/replicated/log-clock.ts";
import { ReplicatedNode } from "#storage/replicated/replicated-node.ts";
import { DEFAULT_NODE_LIMITS } from "#storage/replicated/replicated-node-options.ts";
import { ChangeRingWriter } from "#storage/shared/change-ring.ts";
import { EventRingWriter } from "#storage/shared/event-ring.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import { SharedLog } from "#storage/shared-log/shared-log.ts";
import type { LeaseTimes } from "#storage/shared-log/shared-store.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { SimulatedStatePort, storeOf } from "#test/simulation/node/simulated-state-port.ts";
import { SimulatedStateStore } from "#test/simulation/node/simulated-state-store.ts";
import { SimulatedStore } from "./simulated-store.ts";

const RING_BYTES = 64 * 1024 + 8;
const RECENT_IDS = 64;

interface StoredState {
  readonly snapshot: LogPosition;
  readonly content: ReadonlyMap<string, Uint8Array>;
}

/** What a store had at some time. */
interface Backup {
  readonly records: ReadonlyMap<string, Uint8Array>;
  readonly state: StoredState | undefined;
}

export class SimulatedCluster {
  readonly random: SeededRandom;
  readonly nodes: SimulatedNode[] = [];
  readonly records = new Map<string, Uint8Array>();
  nowMs = 0;
  /** What all wall clocks show when `nowMs` is 0. */
  wallOriginMs = 1e12;
  /** Nodes reach only the store. Set it before adding any. */
  hasNoClusterPort = false;
  /** The newest whole state in the store. */
  state: StoredState | undefined;
  #events: { readonly atMs: number; readonly run: () => void }[] = [];
  #sequence = 0;

  /** `undefined`: as usual. */
  readonly leaseTimes: LeaseTimes | undefined;

  constructor(seed: number, leaseTimes?: LeaseTimes) {
    this.random = new SeededRandom(seed);
    this.leaseTimes = leaseTimes;
  }

  /** A copy of all that the store has. */
  backup(): Backup {
    return { records: new Map(this.records), state: this.state };
  }

  /** The store is again as it was then. */
  restore({ records, state }: Backup): void {
    this.records.clear();
    for (const [key, value] of records) this.records.set(key, value);
    this.state = state;
  }

  later(ms: number, run: () => void): void {
    this.#events.push({ atMs: this.nowMs + ms, run });
  }

  /** Lets time pass, in steps of 5 ms. */
  async pass(ms: number): Promise<void> {
    for (const untilMs = this.nowMs + ms; this.nowMs < untilMs;) {
      this.nowMs += 5;
      const due = this.#events.filter(({ atMs }) => atMs <= this.nowMs);
      this.#events = this.#events.filter(({ atMs }) => atMs > this.nowMs);
      for (const { run } of due) run();
      await setImmediate();
      for (const node of this.nodes) node.turn();
    }
  }

  async until(what: string, isSo: () => boolean, maxMs = 20_000): Promise<void> {
    for (const endMs = this.nowMs + maxMs; !isSo();) {
      assert.ok(this.nowMs < endMs, `${what}, after ${maxMs} ms`);
      await this.pass(25);
    }
  }

  get leaders(): SimulatedNode[] {
    return this.nodes.filter(({ node }) => node.proposals.isOpen);
  }

  /** Makes members of the nodes that the first one does not know yet. */
  async join(): Promise<void> {
    for (let nodeId = 2; nodeId <= this.nodes.length; nodeId++) {
      const steps = [{ action: "add-voter" as const, nodeId }];
      const change = { transition: "auto" as const, steps, context: new Uint8Array(0) };
      this.leaders[0]?.node.log.proposeMembership(change);
      await this.pass(50);
    }
  }

  async add(): Promise<SimulatedNode> {
    const made = await SimulatedNode.make(this, this.nodes.length + 1);
    this.nodes.push(made);
    return made;
  }

  /** A cluster whose first node has begun it. */
  static async of(count: number, seed: number, leaseTimes?: LeaseTimes): Promise<SimulatedCluster> {
    const cluster = new SimulatedCluster(seed, leaseTimes);
    for (let id = 1; id <= count; id++) await cluster.add();
    await cluster.begin();
    return cluster;
  }

  /** The first node begins a cluster in a store that has none. */
  async begin(): Promise<void> {
    this.nodes[0]?.node.log.createCluster({ clusterId: "cluster", lineageId: "cluster" });
    await this.until("the first node leads", () => this.leaders.length === 1);
  }

  /** Stores the node's state. @returns its index */
  save({ node, state }: SimulatedNode): number {
    const { index, term } = node.machine.applied;
    this.state = {
      snapshot: { index, term, membership: node.log.membership },
      content: new Map(state.entries()),
    };
    return index;
  }

  nextId() {
    return { origin: 1, sequence: ++this.#sequence };
  }
}

export class SimulatedNode {
  readonly store: SimulatedStore;
  readonly node: ReplicatedNode<SharedLog>;
  state: SimulatedStateStore;
  /** Its process gets no CPU time, while its requests to the store go on. */
  isPaused = false;
  #hasEnded = false;
  readonly failures: unknown[] = [];
  /** As the node was last told. */
  voters: readonly number[] = [];
  #leaseEndMs = 0;
  #due: (() => void | Promise<void>)[] = [];
  readonly #cluster: SimulatedCluster;

  private constructor(
    cluster: SimulatedCluster,
    id: number,
    machine: StateMachine,
    state: SimulatedStateStore,
  ) {
    this.#cluster = cluster;
    this.state = state;
    this.store = new SimulatedStore({ ...cluster, later: (ms, run) => cluster.later(ms, run) });
    this.store.leaseTimes = cluster.leaseTimes;
    const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
    status.set("unsealed", 1);
    const clock = { wallMs: () => cluster.wallOriginMs + cluster.nowMs, monotonicMs: () => cluster.nowMs };
    const start = { machine, membership: EMPTY_MEMBERSHIP, isVerified: true };
    this.node = new ReplicatedNode({
      id,
      clock,
      logClock: new LogClock({ id, clock, status }),
      openLog: (user) =>
        new SharedLog(
          {
            id,
            clock,
            start,
            store: this.store,
            hasNoClusterPort: cluster.hasNoClusterPort,
            transport: { send: (to, batch) => this.#send(id, to, batch) },
            pull: async () => cluster.state && { ...cluster.state, discard: () => {} },
            saveState: () => this.#saveState(),
            requestState: async () => {
              const [leader] = cluster.leaders;
              if (leader) void leader.node.log.announceRemoval(cluster.save(leader));
            },
            pause: (ms) => this.#pause(ms),
            type: "simulated",
            onFault: () => {},
            onCluster: () => {},
            onLease: (endMs) => {
              this.#leaseEndMs = endMs;
            },
            work: () => this.#due.push(() => {}),
            fail: (error) => this.failures.push(error),
            logger: recordingLogger(),
          },
          user,
        ),
      state: new SimulatedStatePort({
        store: () => this.state,
        replace: (next) => {
          this.state = next;
        },
        random: cluster.random,
        slowFactor: () => 1,
        later: (ms, run) => cluster.later(ms, () => this.#due.push(run)),
        onOperation: () => {},
        recentIds: RECENT_IDS,
      }),
      status,
      changes: new ChangeRingWriter(new SharedArrayBuffer(RING_BYTES)),
      events: new EventRingWriter(new SharedArrayBuffer(RING_BYTES)),
      receipts: new EventRingWriter(new SharedArrayBuffer(RING_BYTES)),
      limits: DEFAULT_NODE_LIMITS,
      start,
      onRole: () => {},
      onVerified: () => {},
      onMembers: (_index, membership) => {
        this.voters = membership.voters;
      },
    });
    this.node.start();
  }

  static async make(cluster: SimulatedCluster, id: number): Promise<SimulatedNode> {
    const state = new SimulatedStateStore();
    const opened = await StateMachine.open(storeOf(state), RECENT_IDS);
    state.write(opened.begin(1, 1));
    return new SimulatedNode(cluster, id, await StateMachine.open(storeOf(state), RECENT_IDS), state);
  }

  end(): void {
    this.#hasEnded = true;
    this.isPaused = true;
    this.store.isCutOff = true;
  }

  turn(): void {
    if (this.isPaused) return;
    for (const run of this.#due.splice(0)) void run();
    this.node.tick();
  }

  /** @returns the outcome, once there is one */
  write(key: string, value: string): { outcome: Outcome | undefined } {
    const told: { outcome: Outcome | undefined } = { outcome: undefined };
    const batch = new ProposalBatch();
    const id = { ...this.#cluster.nextId(), sentAtMs: this.node.clock.nowMs() };
    const proposal = {
      epoch: 0,
      checks: [],
      writes: [{ key, value: utf8(value) }],
      id,
    };
    batch.add(1, proposal, 64 * 1024);
    const responses = {
      committed: (_call: number, version: number) => {
        told.outcome = { kind: "committed", version };
      },
      other: (_call: number, outcome: Outcome) => {
        told.outcome = outcome;
      },
      gate: () => {},
    };
    this.node.submit(responses, batch.take(), undefined);
    return told;
  }

  /** @param seen called when the node may serve a read */
  read(seen: () => void): void {
    const gate = (_gate: number, isOpen: boolean): void => {
      if (isOpen) seen();
    };
    this.node.submit({ committed: () => {}, other: () => {}, gate }, undefined, 1);
  }

  /** The same on a node that follows. */
  readAsStandby(seen: () => void): void {
    const gate = (_gate: number, isOpen: boolean): void => {
      if (isOpen) seen();
    };
    this.node.requestFollowerRead({ committed: () => {}, other: () => {}, gate }, 1);
  }

  /** A leader whose lease lasts asks nobody before it serves a read. */
  get servesAtOnce(): boolean {
    return !this.isPaused && this.node.proposals.isOpen && this.#cluster.nowMs < this.#leaseEndMs;
  }

  /** Its timers wait with it. */
  async #pause(ms: number): Promise<void> {
    await new Promise<void>((resolve) => this.#cluster.later(ms, resolve));
    if (this.#hasEnded) await new Promise(() => {});
    if (this.isPaused) await this.#pause(ms);
  }

  /** It takes a while, and fails if another node has written one meanwhile. */
  async #saveState(): Promise<boolean> {
    const cluster = this.#cluster;
    const before = cluster.state;
    await new Promise<void>((resolve) => cluster.later(cluster.random.between(2, 60), resolve));
    if (this.store.isCutOff || cluster.state !== before) return false;
    if (!this.node.log.entries.isGroupEnd(this.node.machine.position)) return false;
    return this.node.log.announceRemoval(cluster.save(this));
  }

  #send(from: number, to: number, batch: PeerBatch): void {
    if (this.#cluster.hasNoClusterPort) return;
    this.#cluster.later(1, () => {
      const receiver = this.#cluster.nodes[to - 1];
      if (receiver && !receiver.isPaused) receiver.node.log.receive(from, batch);
    });
  }
}

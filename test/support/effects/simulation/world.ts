// Nodes that lead one after the other over one state, clients, and a server with accounts, in virtual time. The core is the real one.
import { setImmediate } from "node:timers/promises";
import { credentialPrefix, credentialRecord } from "#core/effects/credential-entry.ts";
import { irrevocablePaths, releasePath } from "#core/leases/irrevocable-paths.ts";
import { type LeaseEntry, leaseKey, leaseRecord } from "#core/leases/lease-entry.ts";
import { leasePaths } from "#core/leases/lease-paths.ts";
import { mountPaths } from "#core/mounts/mount-paths.ts";
import { MountUpgrade } from "#core/mounts/mount-upgrade.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { MemoryStore } from "#test/core-harness/memory-store.ts";
import type { RecordingLogger } from "#test/core-harness/recording-logger.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { asRequest, type TestRequest } from "#test/core-harness/test-request.ts";
import { rejected, responded, type TestResponse } from "#test/core-harness/test-response.ts";
import { seededRandom } from "#test/seeded-random.ts";
import { accountsEngine } from "../accounts-engine.ts";
import { withLoans } from "./loans.ts";
import type { Fault, Plan } from "./plan.ts";
import { type NodeProcess, ServerModel } from "./server-model.ts";

const LETTERS = "abcdefghijklmnopqrstuvwxyz";
const SEALED_MS = 5000;
const MAX_STEP_MS = 500;
/** When no client waits. */
const MAX_CALM_STEP_MS = 5000;
const MOUNT = { path: "app/", type: "accounts", config: { defaultTtlSeconds: 3000, maxTtlSeconds: 7200 } };

export interface Restore {
  snapshotMs: number;
  restoredMs: number;
}

export class World {
  readonly server: ServerModel;
  readonly events: string[] = [];
  readonly restores: Restore[] = [];
  /** How many leaders were lost. */
  losses = 0;
  core: TestCore;
  readonly #paths: AnyPath<unknown>[];
  readonly #faults: Fault[];
  readonly #ended = Promise.withResolvers<void>();
  /** By the lines of its log, which each node has its own of. */
  readonly #processes = new Map<unknown, NodeProcess>();
  readonly #records = new Map<string, string>();
  #steps = 0;
  #stepsSeen = 0;
  /** The server has answered, and nothing was committed since. */
  #isSettling = false;
  #broken: Fault["kind"] | undefined;
  #departures = 0;
  #snapshot: { store: MemoryStore; atMs: number } | undefined;
  /** A restore that begins with the next turn, after whatever is broken is repaired: there is one leader at a time. */
  #restore: (() => void) | undefined;

  private constructor(plan: Plan, core: TestCore, paths: AnyPath<unknown>[]) {
    this.#faults = [...plan.faults];
    this.#paths = paths;
    this.core = core;
    const random = seededRandom(plan.seed ^ 0x5eed);
    this.server = new ServerModel({
      clock: core.clock,
      hasHistory: plan.hasHistory,
      random,
      onStep: (what) => this.#step(what),
    });
    this.#take(core);
  }

  static async make(plan: Plan): Promise<World> {
    const paths: AnyPath<unknown>[] = [];
    const random = seededRandom(plan.seed ^ 0x1e77e5);
    const word = (): string =>
      Array.from({ length: 10 }, () => LETTERS[random.below(LETTERS.length)]).join("");
    let world: World | undefined;
    const connect = (context: MountContext) => (world as World).#connect(context);
    const engine = accountsEngine({
      connect,
      random: word,
      isResettable: plan.isResettable,
      ...(plan.periodMs !== undefined && { periodMs: plan.periodMs }),
    });
    const system = { type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined } as const;
    const core = await aCore({
      engines: [system, withLoans(engine, word)],
      mounts: [{ path: "sys/", type: "system" }, MOUNT],
      policies: { default: { "app/*": ["read", "update"], "auth/token/*": ["update"] } },
    });
    world = new World(plan, core, paths);
    return world;
  }

  get nowMs(): number {
    return this.core.clock.monotonicMs();
  }

  /** As they are stored, by id. */
  get leases(): [string, LeaseEntry][] {
    const { thread, store } = this.core;
    const prefix = leaseKey("root", "");
    return store.allKeys(prefix).map((key) => {
      const { value = new Uint8Array() } = store.get(key) ?? {};
      return [key.slice(prefix.length), leaseRecord.decode(thread.barrier.decrypt(key, value))];
    });
  }

  /** Undefined: no response came while the client waited. */
  async request(test: TestRequest, timeoutMs: number): Promise<TestResponse | undefined> {
    const { core } = this;
    const departures = this.#departures;
    const untilMs = this.nowMs + timeoutMs;
    const request = asRequest(test, core.rootToken);
    request.remainingMs = () => (this.#departures > departures ? 0 : untilMs - this.nowMs);
    const handled = (async () => core.thread.pipeline.handle(request))().then(responded, rejected);
    const response = await Promise.race([handled, core.clock.pause(timeoutMs).then(() => undefined)]);
    this.note(
      `${test.method} ${test.path}: ${response ? `${response.status} ${response.errors}` : "no answer"}`,
    );
    return response;
  }

  note(event: string): void {
    this.events.push(`${String(this.nowMs - 1000).padStart(7)} ${event}`);
  }

  /** Lets time pass up to the next event, at most until `untilMs`. */
  async turn(untilMs: number): Promise<void> {
    if (this.#broken !== undefined) await this.#replace(this.#broken);
    if (this.#restore) await this.#restoreSnapshot(this.#restore);
    this.server.turn();
    const isBusy = this.#steps !== this.#stepsSeen || this.core.consensus.pending > 0;
    this.#stepsSeen = this.#steps;
    const { nowMs } = this;
    const longestMs = this.server.isCalm || this.server.isAway ? MAX_CALM_STEP_MS : MAX_STEP_MS;
    const nextMs = Math.min(untilMs, this.server.nextMs, nowMs + (isBusy ? 1 : longestMs));
    this.core.clock.advanceMs(Math.max(1, Math.floor(nextMs - nowMs)));
    await setImmediate();
    await setImmediate();
  }

  takeSnapshot(): void {
    this.#snapshot = { store: this.#copy(), atMs: this.nowMs };
  }

  /** All nodes go on with the data of the snapshot. */
  restore(): Promise<void> {
    return new Promise((resolve) => {
      const before = this.#restore;
      this.#restore = () => {
        before?.();
        resolve();
      };
    });
  }

  /** A copy of the data in another cluster, with the same network, for the rest of the run. */
  async copy(): Promise<void> {
    const disk = { ...this.core.node.disk, store: this.#copy(), clusterId: "staging" };
    const copy = await this.core.succeeded(disk);
    this.#processes.set(copy.logger.lines, { name: "staging", isDead: false });
    copy.startLeaderTasks();
    void copy.node.turns.during(this.#ended.promise);
  }

  end(): void {
    this.#noteRecords();
    for (const process of this.#processes.values()) process.isDead = true;
    this.#ended.resolve();
    this.core.consensus.kill();
  }

  async #restoreSnapshot(done: () => void): Promise<void> {
    this.#restore = undefined;
    if (this.#snapshot) {
      const { store, atMs: snapshotMs } = this.#snapshot;
      this.#snapshot = undefined;
      this.restores.push({ snapshotMs, restoredMs: this.nowMs });
      this.losses++;
      this.note("restored");
      this.#kill();
      await this.#settled();
      this.#take(await this.core.succeeded({ ...this.core.node.disk, store: store.restored() }));
    }
    done();
  }

  #copy(): MemoryStore {
    return this.core.store.snapshot() as unknown as MemoryStore;
  }

  #connect({ logger }: MountContext) {
    const process = this.#processes.get((logger as RecordingLogger).lines);
    if (!process) throw new Error("every node has a process");
    return this.server.connect(process);
  }

  #process(): NodeProcess {
    return this.#processes.get(this.core.logger.lines) as NodeProcess;
  }

  #take(core: TestCore): void {
    this.core = core;
    this.#processes.set(core.logger.lines, { name: `node ${this.#processes.size}`, isDead: false });
    const { thread, node } = core;
    node.status.set("restoredAt", this.restores.length);
    const { effectServices, tokens, mounts, removal, jobs } = thread;
    this.#paths.splice(
      0,
      this.#paths.length,
      ...leasePaths([effectServices.leases, tokens.leases]),
      ...irrevocablePaths(effectServices.leases),
      releasePath(effectServices.effectsOwner),
      ...mountPaths({ mounts, removal, upgrade: new MountUpgrade(mounts, jobs) }),
    );
    core.consensus.intercept(() => {
      if (core === this.core) this.#step("propose");
      return undefined;
    });
    void node.turns.during(this.#ended.promise);
    core.startLeaderTasks();
  }

  /** A fault may happen before each step, and is repaired in the next turn. */
  #step(what: string): void {
    this.#steps++;
    this.#noteRecords();
    if (what !== "propose") this.note(`· ${what}`);
    const [fault] = this.#faults;
    const isSettling = what === "propose" && this.#isSettling;
    this.#isSettling = what === "answer" || (this.#isSettling && !isSettling);
    if (!fault || fault.step > this.#steps || this.#broken !== undefined) return;
    if (fault.isAtSettling && !isSettling) return;
    this.#faults.shift();
    this.note(`${fault.kind} before step ${this.#steps}: ${what}`);
    if (fault.kind === "client gone") {
      this.#departures++;
      return;
    }
    this.#broken = fault.kind;
    this.losses++;
    if (fault.kind === "crash") this.#kill();
    if (fault.kind === "deposed") this.core.consensus.stepDown();
    if (fault.kind === "deposed late") this.core.consensus.beginToLeave();
    if (fault.kind === "sealed") this.core.node.seal();
  }

  /** Adds the password records that have changed to the events. */
  #noteRecords(): void {
    const { thread, store } = this.core;
    // A sealed node cannot decrypt them.
    if (this.#broken !== undefined) return;
    for (const key of store.allKeys(credentialPrefix("root"))) {
      const { value = new Uint8Array() } = store.get(key) ?? {};
      const entry = credentialRecord.decode(thread.barrier.decrypt(key, value));
      const record = JSON.stringify(entry, Object.keys(entry).sort());
      if (record !== this.#records.get(key)) this.note(`stored ${key.split("/").at(-1)} ${record}`);
      this.#records.set(key, record);
    }
  }

  #kill(): void {
    this.#process().isDead = true;
    this.core.consensus.kill();
  }

  async #replace(kind: Fault["kind"]): Promise<void> {
    const { core } = this;
    if (kind === "deposed late") await core.consensus.stepDownLate();
    void core.stopLeaderTasks();
    await this.#settled();
    if (kind === "sealed") {
      core.thread.cache.clear();
      core.clock.advanceMs(SEALED_MS);
      await this.#settled();
      core.node.unseal();
      core.startLeaderTasks();
    } else this.#take(await core.succeeded());
    this.#broken = undefined;
  }

  /** Waits until the work that was begun in this turn has ended. */
  async #settled(): Promise<void> {
    for (let turn = 0; turn < 5; turn++) await setImmediate();
  }
}

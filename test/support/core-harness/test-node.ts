// The part of a node that outlives its request threads: state, consensus, keys and shared memory. A restart makes a
// new one with the same store and keys.
import { ROOT_KEY_TERM } from "#core/barrier/barrier.ts";
import { KEY_MEMORY_BYTES, KeyMemory } from "#core/barrier/key-memory.ts";
import { KEYRING_KEY, Keyring } from "#core/barrier/keyring.ts";
import { sealRecord } from "#core/barrier/sealed-record.ts";
import { LoginFailures } from "#core/lockout/login-failures.ts";
import { RequestCounters } from "#core/quotas/request-counters.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import type { Write } from "#storage/kv-store.ts";
import { CHANGE_RING_BYTES, ChangeRingWriter } from "#storage/shared/change-ring.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { MemoryStore } from "./memory-store.ts";
import { RecordingLogger } from "./recording-logger.ts";
import { TestClock } from "./test-clock.ts";
import { TestConsensus } from "./test-consensus.ts";
import { Turns } from "./turns.ts";

/** Fewer than a server remembers: their memory would be most of what a short test takes. */
const RECENT_IDS = 4096;

export interface Disk {
  store: MemoryStore;
  rootKey: Uint8Array;
  keyring: Keyring;
  clock: TestClock;
  clusterId: string;
  lastFailover?: { id: string; atMs: number };
}

export class TestNode {
  readonly disk: Disk;
  readonly turns: Turns;
  readonly memory = {
    status: new SharedArrayBuffer(NODE_STATUS_BYTES),
    keys: new SharedArrayBuffer(KEY_MEMORY_BYTES),
  };
  readonly status = new NodeStatus(this.memory.status);
  readonly ring = new SharedArrayBuffer(CHANGE_RING_BYTES);
  readonly keys = new KeyMemory(this.memory.keys);
  readonly requestCounters = RequestCounters.memory();
  readonly logger = new RecordingLogger();
  readonly clusterId: string;
  readonly loginFailures: LoginFailures;
  readonly consensus: TestConsensus;
  /** Distinguishes the proposals of this node from those of earlier ones. */
  readonly origin: number;
  #sequence = 0;

  private constructor(disk: Disk, machine: StateMachine) {
    this.disk = disk;
    this.clusterId = disk.clusterId;
    this.turns = new Turns(disk.clock);
    this.loginFailures = new LoginFailures(() => disk.clock.monotonicMs());
    const { status, turns } = this;
    const ring = new ChangeRingWriter(this.ring);
    this.consensus = new TestConsensus({ machine, status, ring, turns, clock: disk.clock });
    this.origin = machine.applied.index + 1;
    this.unseal();
    status.set("term", machine.applied.term + 1);
    status.set("openTerm", machine.applied.term + 1);
    status.setRole("leader");
  }

  static async initialised(): Promise<TestNode> {
    const keyring = new Keyring([{ term: 1, installedAtMs: 0, key: randomBytes(32) }]);
    const disk = {
      store: new MemoryStore(),
      rootKey: randomBytes(32),
      keyring,
      clock: new TestClock(),
      clusterId: "test",
    };
    return TestNode.over(disk);
  }

  /** A node that starts with the state that an earlier one left on `disk`. */
  static async over(disk: Disk): Promise<TestNode> {
    return new TestNode(disk, await StateMachine.open(disk.store, RECENT_IDS));
  }

  get clock(): TestClock {
    return this.disk.clock;
  }

  nextId(): { origin: number; sequence: number; sentAtMs: number } {
    return { origin: this.origin, sequence: ++this.#sequence, sentAtMs: this.clock.logTimeMs() };
  }

  unseal(): void {
    this.keys.load(this.disk.rootKey, this.disk.keyring.terms, this.disk.keyring.active.term);
    this.status.set("unsealed", 1);
  }

  seal(): void {
    this.status.set("unsealed", 0);
    this.status.add("sealEpoch", 1);
    this.keys.zero();
  }

  /** The keys that the barrier reads after a rotation. */
  keyringWrite(): Write {
    const key = { term: ROOT_KEY_TERM, key: this.disk.rootKey };
    return { key: KEYRING_KEY, value: sealRecord(key, KEYRING_KEY, this.disk.keyring.encode()) };
  }
}

// Seeded histories of three nodes and up to two KMSs, in which events also interrupt calls to a seal. A key that
// could unseal the cluster still can until it is retired, and a leader gives each reachable key a copy.

import assert from "node:assert/strict";
import { test } from "node:test";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import { ROOT_KEY_UPGRADE_KEY } from "#core/barrier/root-key-upgrade.ts";
import { opensStoredKeyring } from "#core/sealing/private-barrier.ts";
import { ROOT_KEY_KEY, SEAL_CONFIG_KEY } from "#core/sealing/seal-records.ts";
import type { SealedProposal } from "#core/sealing/seal-watch.ts";
import { sameBytes } from "#lib/base/bytes.ts";
import type { Secret } from "#lib/base/secret.ts";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { SealMember, SealPurpose, UnwrapOutcome, WrapOutcome } from "#seals/seal.ts";
import { SealSet } from "#seals/seal-set.ts";
import { GuardedNode } from "#test/core-harness/guarded-node.ts";
import { FakePeer, FakeRemoteSeal } from "#test/fakes/fake-remote-seal.ts";
import { seedsToTry } from "#test/seeds.ts";
import { untilAborted, WatchedNode } from "./watched-node.ts";

const SEEDS = seedsToTry(20, "REWRAP_SEEDS");
const STEPS = 40;

/** A KMS, and a backup of each key that it ever had. A key includes its versions. */
class Kms {
  readonly name: string;
  readonly peer: FakePeer;
  readonly keys = new Set<FakePeer>();
  current = new FakePeer();

  constructor(name: string, peer: FakePeer) {
    this.name = name;
    this.peer = peer;
    this.current.keys.splice(0, 1, ...peer.keys);
    this.keys.add(this.current);
  }

  use(key: FakePeer): void {
    this.current = key;
    this.keys.add(key);
    this.peer.keys.splice(0, this.peer.keys.length, ...key.keys);
  }

  rotate(): void {
    this.current.rotate();
    this.use(this.current);
  }
}

class InterruptedSeal extends FakeRemoteSeal {
  afterCall: () => Promise<void> = async () => {};

  override wrap(secret: Secret, purpose: SealPurpose): Promise<WrapOutcome> {
    return super.wrap(secret, purpose).finally(this.afterCall);
  }

  override unwrap(blob: Uint8Array, purpose: SealPurpose): Promise<UnwrapOutcome> {
    return super.unwrap(blob, purpose).finally(this.afterCall);
  }
}

class History {
  readonly steps: string[] = [];
  readonly #random: SeededRandom;
  readonly #cluster: GuardedNode;
  readonly #services: Kms[];
  readonly #nodes: WatchedNode[];
  #leader: WatchedNode;
  /** The keys that have been able to unseal since the last retirement. */
  #promised: readonly FakePeer[] = [];
  #verified: Uint8Array = new Uint8Array(0);
  #rootKey: Secret | undefined;
  #snapshot: SealedProposal["writes"];
  #callsUntilEvent = -1;
  #interruption: Promise<void> = Promise.resolve();

  readonly #events: Record<string, () => unknown> = {
    "rotate a KMS key": () => this.#any(this.#services).rotate(),
    "replace a KMS key": () => this.#any(this.#services).use(new FakePeer()),
    "restore a KMS": () => {
      const kms = this.#any(this.#services);
      kms.use(this.#any([...kms.keys]));
    },
    "begin or end outages": () => {
      for (const { peer } of this.#services) peer.isDown = !peer.isDown && this.#random.chance(0.4);
    },
    "add a seal": () => {
      if (this.#services.length > 1) return;
      const kms = new Kms("b", new FakePeer());
      this.#services.push(kms);
      for (const node of this.#nodes) node.addSeal(this.#member(kms));
    },
    "restart a node": async () => {
      const node = this.#start();
      this.#nodes.splice(this.#random.below(3), 1, node)[0]?.kill();
      await node.unseal();
      this.#elect();
    },
    "change the leader": () => this.#elect(),
    "rotate the root key": async () => {
      await this.#asOperator(() => this.#leader.rotateRootKey());
      // The next leader may not have the new root key yet.
      if (this.#random.chance(0.5)) this.#elect();
    },
    "retire replaced keys": () => this.#asOperator(() => this.#leader.retireKeys()),
    "save or restore a snapshot": async () => {
      if (this.#random.chance(0.6)) this.#snapshot = this.#records();
      else await this.#asOperator(() => this.#commit({ epoch: 0, checks: [], writes: this.#snapshot }));
    },
  };

  constructor(cluster: GuardedNode, seed: number) {
    cluster.node.unseal();
    this.#cluster = cluster;
    this.#random = new SeededRandom(seed);
    this.#services = [new Kms("a", cluster.peer)];
    this.#nodes = [this.#start(), this.#start(), this.#start()];
    this.#leader = this.#elect();
    this.#snapshot = this.#records();
  }

  async run(): Promise<void> {
    for (const node of this.#nodes) await node.unseal();
    await this.#verify();
    for (let step = 0; step < STEPS; step++) {
      await this.#happen("");
      const check = this.#random.pick(["interrupted", "interrupted", "calm", "none"]);
      if (check === "interrupted") await this.#interruptedCheck();
      if (check === "calm") await this.#calmChecks();
    }
    for (const node of this.#nodes) node.kill();
    assert.equal(this.#cluster.said(/health check of the seal failed/), 0);
  }

  async #happen(prefix: string): Promise<void> {
    const [name, event] = this.#any(Object.entries(this.#events));
    this.steps.push(prefix + name);
    await event();
  }

  async #interruptedCheck(): Promise<void> {
    this.steps.push("the leader checks");
    this.#callsUntilEvent = this.#random.below(3 * this.#services.length);
    await this.#leader.check();
    this.#callsUntilEvent = -1;
    await this.#interruption;
    await this.#verify();
  }

  async #calmChecks(): Promise<void> {
    this.steps.push("all nodes check");
    const reachable = this.#services.filter(({ peer }) => !peer.isDown);
    const canUnseal = ({ current }: Kms): boolean => this.#promised.includes(current);
    const mustWrap = reachable.some(canUnseal);
    for (const node of this.#nodes) {
      await node.unseal();
      if (this.#rootKey) node.adopt(this.#rootKey);
      await node.check();
    }
    await this.#verify();
    if (mustWrap) assert.ok(reachable.every(canUnseal), "a reachable key has no copy");
  }

  /** If an operator's change takes effect, it retires the keys that it leaves out. */
  async #asOperator(change: () => Promise<unknown>): Promise<void> {
    if (!this.#leader.isUnsealed || !this.#rootKey) return;
    this.#leader.adopt(this.#rootKey);
    try {
      await change();
      this.#promised = [];
    } catch (error) {
      if (!(error instanceof VaultError)) throw error;
    }
    await this.#verify();
  }

  async #verify(): Promise<void> {
    const { store } = this.#cluster.dependencies;
    const record = store.get(ROOT_KEY_KEY)?.value ?? assert.fail();
    if (this.#promised.length > 0 && sameBytes(record, this.#verified)) return;
    this.#verified = record;
    const unsealing: FakePeer[] = [];
    for (const { name, keys } of this.#services) {
      for (const key of keys) {
        const seal = new SealSet([{ name, seal: new FakeRemoteSeal(key) }], untilAborted);
        const outcome = await seal.unwrapByEach(record, "root-key");
        if (outcome.kind !== "unwrapped") {
          assert.ok(!this.#promised.includes(key), `an unretired key of ${name} no longer unseals`);
          continue;
        }
        assert.ok(opensStoredKeyring(store, outcome.secret), `${name} has wrapped a former root key`);
        this.#rootKey = outcome.secret;
        unsealing.push(key);
      }
    }
    assert.ok(unsealing.length > 0, "no key unseals");
    this.#promised = unsealing;
  }

  #start(): WatchedNode {
    const members = this.#services.map((kms) => this.#member(kms));
    return new WatchedNode({ ...this.#cluster.dependencies, commit: this.#commit }, members);
  }

  #member({ name, peer }: Kms): SealMember {
    const seal = new InterruptedSeal(peer);
    seal.afterCall = async () => {
      if (this.#callsUntilEvent-- !== 0) return;
      this.#interruption = this.#happen("  meanwhile: ");
      await this.#interruption;
    };
    return { name, seal };
  }

  readonly #commit = (proposal: SealedProposal) =>
    this.#cluster.commit({ ...proposal, epoch: this.#cluster.node.status.get("sealEpoch") });

  #elect(): WatchedNode {
    this.#leader = this.#any(this.#nodes);
    for (const node of this.#nodes) node.status.setRole(node === this.#leader ? "leader" : "follower");
    return this.#leader;
  }

  #records(): SealedProposal["writes"] {
    const { store } = this.#cluster.dependencies;
    const keys = [ROOT_KEY_KEY, KEYRING_KEY, SEAL_CONFIG_KEY, ROOT_KEY_UPGRADE_KEY];
    return keys.map((key) => ({ key, value: store.get(key)?.value }));
  }

  #any<T>(all: readonly T[]): T {
    return all[this.#random.below(all.length)] ?? assert.fail();
  }
}

test("every unretired key unseals, whatever happens to the KMSs and the nodes", async () => {
  for (const seed of SEEDS) {
    const history = new History(await GuardedNode.initialised(), seed);
    await history.run().catch((cause: Error) => {
      throw new Error(`seed ${seed}: ${cause.message}, after:\n${history.steps.join("\n")}`, { cause });
    });
  }
});

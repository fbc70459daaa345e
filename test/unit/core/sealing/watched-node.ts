// One process of a cluster with the real seal classes. Its watch checks only when the test asks for it.
import { Barrier, loadKeyring } from "#core/barrier/barrier.ts";
import { KEY_MEMORY_BYTES, KeyMemory } from "#core/barrier/key-memory.ts";
import { readKeyringBytes } from "#core/sealing/private-barrier.ts";
import { retire } from "#core/sealing/replaced-keys.ts";
import { changeRootKey } from "#core/sealing/root-key-change.ts";
import { SealManager } from "#core/sealing/seal-manager.ts";
import { SealMigration } from "#core/sealing/seal-migration.ts";
import { SealWatch } from "#core/sealing/seal-watch.ts";
import type { Pause } from "#lib/base/clock.ts";
import type { Secret } from "#lib/base/secret.ts";
import type { SealMember } from "#seals/seal.ts";
import { SealSet } from "#seals/seal-set.ts";
import type { Check } from "#storage/consensus.ts";
import type { Write } from "#storage/kv-store.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import type { GuardedNode } from "#test/core-harness/guarded-node.ts";

type Dependencies = GuardedNode["dependencies"];

/** The watch rests at least this long between checks. */
const REST_MS = 2000;

export const untilAborted: Pause = (_ms, signal) =>
  new Promise((resolve) => signal?.addEventListener("abort", () => resolve()));

export class WatchedNode {
  readonly status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
  readonly #parts: Dependencies & { seal: SealSet };
  readonly #sealManager: SealManager;
  readonly #watch: SealWatch;
  #members: readonly SealMember[];
  #onRest: () => void = () => {};

  constructor(cluster: Dependencies, members: readonly SealMember[]) {
    const { status } = this;
    status.set("term", 1);
    status.set("openTerm", 1);
    status.setRole("follower");
    this.#members = members;
    this.#parts = {
      ...cluster,
      status,
      keys: new KeyMemory(new SharedArrayBuffer(KEY_MEMORY_BYTES)),
      seal: new SealSet(members, untilAborted),
      commit: async (proposal) => (status.isOpenLeader ? cluster.commit(proposal) : "not-leader"),
      pause: (ms, signal) => {
        if (ms >= REST_MS) this.#onRest();
        return untilAborted(ms, signal);
      },
    };
    const migration = new SealMigration({ ...this.#parts, previousSeal: undefined });
    this.#sealManager = new SealManager({ ...this.#parts, migration, quiesce: async () => {} });
    this.#watch = new SealWatch(this.#parts);
    this.#watch.start();
  }

  get isUnsealed(): boolean {
    return this.status.get("unsealed") === 1;
  }

  async unseal(): Promise<void> {
    if (!this.isUnsealed) await this.#sealManager.unsealItself();
  }

  /** An unsealed node gets a new root key some time after the records have changed. */
  adopt(rootKey: Secret): void {
    const { keys, store } = this.#parts;
    if (this.isUnsealed) loadKeyring(keys, rootKey.reveal(), readKeyringBytes(store, rootKey));
  }

  addSeal(member: SealMember): void {
    this.#members = [...this.#members, member];
    this.#parts.seal.replace(this.#members);
  }

  check(): Promise<void> {
    return new Promise((resolve) => {
      this.#onRest = resolve;
      this.#watch.check();
    });
  }

  /** @throws VaultError */
  async rotateRootKey(): Promise<void> {
    const parts = { ...this.#parts, barrier: new Barrier(this.#parts), logTimeMs: () => 0 };
    await changeRootKey(parts, { seal: parts.seal, writes: [] });
  }

  /** @throws VaultError */
  async retireKeys(): Promise<void> {
    const { store, commit } = this.#parts;
    const checks: Check[] = [];
    const writes: Write[] = [];
    const transaction = {
      require: (key: string, version: number) => void checks.push({ key, version }),
      putPlain: (key: string, value: Uint8Array) => void writes.push({ key, value }),
    };
    await retire(transaction, store, async (record) => {
      const { kind } = await new SealSet(this.#members, untilAborted).unwrap(record, "root-key");
      return kind === "unwrapped" ? undefined : kind;
    });
    if (writes.length > 0) await commit({ epoch: 0, checks, writes });
  }

  /** A running check continues, but can no longer commit. */
  kill(): void {
    this.status.setRole("follower");
    void this.#watch.stop().then(() => this.#onRest());
  }
}

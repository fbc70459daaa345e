// Three unsealed nodes over one store, each with its own quorum operations.
import assert from "node:assert/strict";
import { Barrier, loadKeyring } from "#core/barrier/barrier.ts";
import { KEY_MEMORY_BYTES, KeyMemory } from "#core/barrier/key-memory.ts";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import { ROOT_KEY_UPGRADE_KEY } from "#core/barrier/root-key-upgrade.ts";
import { initialize } from "#core/sealing/initialize.ts";
import { readKeyringBytes } from "#core/sealing/private-barrier.ts";
import { QuorumOperations } from "#core/sealing/quorum/quorum-operations.ts";
import type { Rekey } from "#core/sealing/quorum/rekey.ts";
import type { RekeyRequest } from "#core/sealing/quorum/rekey-request.ts";
import { RECOVERY_KEY_KEY, ROOT_KEY_KEY, SEAL_CONFIG_KEY } from "#core/sealing/seal-records.ts";
import type { SealedProposal } from "#core/sealing/seal-watch.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { decodeKeyText } from "#seals/key-text.ts";
import type { Seal } from "#seals/seal.ts";
import { openShamirSeal } from "#seals/shamir-seal.ts";
import type { Outcome } from "#storage/consensus.ts";
import type { Write } from "#storage/kv-store.ts";
import { NODE_STATUS_BYTES, NodeStatus } from "#storage/shared/node-status.ts";
import { GuardedNode } from "#test/core-harness/guarded-node.ts";

export type SealKind = "shamir" | "auto";
export const SEAL_KINDS: readonly SealKind[] = ["shamir", "auto"];
export type Keys = readonly string[];

export interface Member {
  readonly status: NodeStatus;
  readonly keys: KeyMemory;
  readonly quorum: QuorumOperations;
  /** Of the keys that operators hold. */
  readonly rekey: Rekey;
}

export function rekeyTo(threshold: number, requiresVerification: boolean): RekeyRequest {
  return { shares: threshold, threshold, pgpKeys: [], backup: false, requiresVerification };
}

/** Enters the keys one by one. @returns the response to the last */
export async function enter<T>(keys: Keys, submit: (key: string) => Promise<T>): Promise<T> {
  let last: T | undefined;
  for (const key of keys) last = await submit(key);
  return last ?? assert.fail("no key was entered");
}

export class CustodyCluster {
  readonly members: readonly Member[];
  /** The keys of the initialization. */
  firstKeys: Keys = [];
  leader: Member;
  /** Runs once, before the next proposal reaches the log. */
  beforeCommit: (() => unknown) | undefined;
  /** The next proposal that the leader accepts gets this result. `lost` and `late` are unknown outcomes. */
  fault: "busy" | "lost" | "late" | undefined;
  readonly #log: GuardedNode;
  readonly #seal: Seal | undefined;
  #term = 0;

  private constructor(log: GuardedNode, kind: SealKind) {
    this.#log = log;
    this.#seal = kind === "auto" ? log.seal : undefined;
    this.members = [this.#member(), this.#member(), this.#member()];
    this.leader = this.elect(0);
  }

  static async start(kind: SealKind, threshold = 2): Promise<CustodyCluster> {
    const cluster = new CustodyCluster(await GuardedNode.fresh(), kind);
    const { checks, writes, shares } = await initialize({
      request: { shares: threshold, threshold },
      seal: cluster.#seal,
      clusterName: "test",
      nowMs: 0,
      seeds: [],
      seedRootToken: () => "none",
    });
    await cluster.#append({ checks, writes });
    cluster.firstKeys = shares.base64;
    await cluster.unsealWith(shares.base64);
    return cluster;
  }

  /** Begins a new term, also if that member already leads. */
  elect(index: number): Member {
    this.leader = this.members[index] ?? assert.fail();
    this.#term++;
    for (const { status } of this.members) {
      const leads = status === this.leader.status;
      status.set("term", this.#term);
      status.set("openTerm", leads ? this.#term : 0);
      status.setRole(leads ? "leader" : "follower");
    }
    return this.leader;
  }

  /** Gives every node the stored root key, as a restart would. */
  async unsealWith(keys: Keys): Promise<void> {
    const { store } = this.#log.dependencies;
    const opening = this.#seal ? { seal: this.#seal } : openShamirSeal(keys.map(decodeKeyText));
    assert.ok("seal" in opening);
    const outcome = await opening.seal.unwrap(store.get(ROOT_KEY_KEY)?.value ?? assert.fail(), "root-key");
    assert.ok(outcome.kind === "unwrapped", "the current keys do not unseal");
    for (const member of this.members) {
      loadKeyring(member.keys, outcome.secret.reveal(), readKeyringBytes(store, outcome.secret));
      member.status.set("unsealed", 1);
    }
  }

  /** Whether the keys are a quorum of the current ones. */
  async accepts(keys: Keys): Promise<boolean> {
    try {
      await this.leader.quorum.requireKeys(keys);
      return true;
    } catch (error) {
      if (error instanceof VaultError && error.code === "invalid_request") return false;
      throw error;
    }
  }

  /** Runs a rekey on the leader, up to its verification if it has one. */
  async rekey(
    current: Keys,
    request: RekeyRequest,
  ): Promise<{ keys: Keys; nonce: string; warning?: string }> {
    const { rekey } = this.leader;
    const { nonce } = await rekey.start(request);
    const step = await enter(current, (key) => rekey.update({ key, nonce }));
    assert.ok(step.kind === "done");
    return { ...step.result, keys: step.result.keys.base64, nonce: step.result.verificationNonce };
  }

  /** The records of the keys. */
  snapshot(): readonly Write[] {
    const { store } = this.#log.dependencies;
    const keys = [ROOT_KEY_KEY, RECOVERY_KEY_KEY, KEYRING_KEY, SEAL_CONFIG_KEY, ROOT_KEY_UPGRADE_KEY];
    return keys.map((key) => ({ key, value: store.get(key)?.value }));
  }

  async restore(writes: readonly Write[], keys: Keys): Promise<void> {
    await this.#append({ checks: [], writes });
    await this.unsealWith(keys);
  }

  #member(): Member {
    const status = new NodeStatus(new SharedArrayBuffer(NODE_STATUS_BYTES));
    const keys = new KeyMemory(new SharedArrayBuffer(KEY_MEMORY_BYTES));
    const { store } = this.#log.dependencies;
    const quorum = new QuorumOperations({
      store,
      keys,
      status,
      barrier: new Barrier({ keys, status, store }),
      seal: this.#seal,
      commit: (proposal) => this.#commit(status, proposal),
      pause: async () => {},
      logTimeMs: () => 0,
    });
    return { status, keys, quorum, rekey: quorum.rekeys[this.#seal ? "recovery" : "barrier"] };
  }

  async #commit(status: NodeStatus, proposal: SealedProposal): Promise<Outcome["kind"]> {
    const { beforeCommit } = this;
    this.beforeCommit = undefined;
    await beforeCommit?.();
    if (!status.isOpenLeader || (proposal.term ?? this.#term) !== this.#term) return "not-leader";
    const { fault } = this;
    this.fault = undefined;
    if (fault === "busy") return "busy";
    if (fault === "lost") return "unknown";
    const outcome = await this.#append(proposal);
    return fault === "late" && outcome === "committed" ? "unknown" : outcome;
  }

  #append({ checks, writes }: Pick<SealedProposal, "checks" | "writes">): Promise<Outcome["kind"]> {
    return this.#log.commit({ epoch: this.#log.node.status.get("sealEpoch"), checks, writes });
  }
}

// Seeded histories of rekeys and root generations on three nodes, with leader changes, seals, restores and failed
// commits. Exactly one set of keys works, and only that set authorizes the next one or a root token.

import assert from "node:assert/strict";
import { test } from "node:test";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Write } from "#storage/kv-store.ts";
import { seedsToTry } from "#test/seeds.ts";
import { CustodyCluster, enter, type Keys, rekeyTo, SEAL_KINDS, type SealKind } from "./custody-cluster.ts";

const SEEDS = seedsToTry(10);
const STEPS = 60;

/** What the operators know of a rekey. They keep it after the cluster has dropped the rekey. */
interface KnownRekey {
  nonce: string;
  readonly isVerified: boolean;
  /** New keys that wait for verification. */
  keys?: Keys;
}

/** The expected error of a rejected step. */
async function isRejected(step: Promise<unknown>, message: RegExp): Promise<void> {
  await assert.rejects(step, (error) => error instanceof VaultError && message.test(error.message));
}

class History {
  readonly steps: string[] = [];
  readonly #random: SeededRandom;
  readonly #cluster: CustodyCluster;
  readonly #kind: SealKind;
  /** Every set that operators have received. */
  readonly #sets: Keys[];
  /** The last rekey on each node. */
  readonly #known = new Map<unknown, KnownRekey>();
  #current: Keys;
  #rekey: KnownRekey | undefined;
  #rootNonce: string | undefined;
  #snapshot: { writes: readonly Write[]; keys: Keys };

  readonly #disruptions: Record<string, () => unknown> = {
    "change the leader": () => this.#elect(),
    "cancel the rekey": () => {
      this.#cluster.leader.rekey.cancel();
      this.#rekey = undefined;
    },
    "cancel the root generation": () => {
      this.#cluster.leader.quorum.root.cancel();
      this.#rootNonce = undefined;
    },
    "seal and unseal the leader": () => {
      this.#cluster.leader.quorum.forget();
      this.#dropOperations();
    },
    "save a snapshot": () => {
      this.#snapshot = { writes: this.#cluster.snapshot(), keys: this.#current };
    },
    "restore the snapshot": async () => {
      await this.#cluster.restore(this.#snapshot.writes, this.#snapshot.keys);
      this.#current = this.#snapshot.keys;
      this.#dropOperations();
    },
    "rotate the root key": async () => {
      if (this.#kind === "auto") await this.#cluster.leader.quorum.rotateRootKey();
    },
    "verify an abandoned rekey": async () => {
      const known = this.#known.get(this.#cluster.leader);
      if (!known?.keys || known === this.#rekey) return;
      await isRejected(this.#verify(known.keys, known.nonce), /no rekey verification|incorrect nonce/);
    },
  };

  constructor(cluster: CustodyCluster, kind: SealKind, seed: number) {
    this.#cluster = cluster;
    this.#kind = kind;
    this.#random = new SeededRandom(seed);
    this.#current = cluster.firstKeys;
    this.#sets = [cluster.firstKeys];
    this.#snapshot = { writes: cluster.snapshot(), keys: cluster.firstKeys };
  }

  async run(): Promise<void> {
    for (let step = 0; step < STEPS; step++) {
      if (this.#random.chance(0.5)) await this.#advanceRekey();
      else if (this.#random.chance(0.4)) await this.#advanceRoot();
      else {
        const [name, event] = this.#any(Object.entries(this.#disruptions));
        this.steps.push(name);
        await event();
      }
      await this.#check();
    }
  }

  async #check(): Promise<void> {
    const { leader } = this.#cluster;
    await this.#cluster.unsealWith(this.#current);
    for (const keys of new Set([this.#current, ...this.#sets.slice(-3)]))
      assert.equal(await this.#cluster.accepts(keys), keys === this.#current, "exactly one set works");
    assert.equal(leader.rekey.status().started, this.#rekey !== undefined, "a rekey is in progress");
    assert.equal(leader.quorum.root.status().nonce, this.#rootNonce ?? "", "the root generation");
  }

  async #advanceRekey(): Promise<void> {
    const { leader } = this.#cluster;
    if (this.#rekey?.keys) return this.#enterNewKeys(this.#rekey, this.#rekey.keys);
    if (this.#rekey) return this.#enterOldKeys(this.#rekey);
    this.steps.push("start a rekey");
    const isVerified = this.#random.chance(0.7);
    const { nonce } = await leader.rekey.start(rekeyTo(2 + this.#random.below(2), isVerified));
    this.#rekey = { nonce, isVerified };
    this.#known.set(leader, this.#rekey);
  }

  async #enterOldKeys(known: KnownRekey): Promise<void> {
    const { rekey } = this.#cluster.leader;
    const update = (keys: Keys) => enter(keys, (key) => rekey.update({ key, nonce: known.nonce }));
    const wrong = this.#maybeWrong(this.#current);
    this.steps.push(`authorize the rekey with ${wrong ? "other" : "the current"} keys`);
    if (wrong) return isRejected(update(wrong), /unable to authenticate/);
    const make = async (): Promise<Keys> => {
      const step = await update(this.#current);
      assert.ok(step.kind === "done");
      known.nonce = step.result.verificationNonce;
      this.#sets.push(step.result.keys.base64);
      return step.result.keys.base64;
    };
    if (known.isVerified) known.keys = await make();
    else await this.#install(make);
  }

  async #enterNewKeys(known: KnownRekey, keys: Keys): Promise<void> {
    const wrong = this.#maybeWrong(keys);
    this.steps.push(`verify with ${wrong ? "other" : "the new"} keys`);
    const complete = async () => {
      // The model then checks which keys are valid.
      await this.#verify(keys, known.nonce).catch((error) => {
        if (error.code !== "outcome_unknown") throw error;
      });
      return keys;
    };
    if (!wrong) return this.#install(complete);
    await isRejected(this.#verify(wrong, known.nonce), /incorrect key shares/);
    known.nonce = this.#cluster.leader.rekey.verification().nonce;
  }

  /** @param complete enters the last keys of a rekey, and returns the new set */
  async #install(complete: () => Promise<Keys>): Promise<void> {
    const fault = this.#random.pick([undefined, undefined, "busy", "lost", "late", "election"] as const);
    this.steps.push(`  the commit meets: ${fault ?? "no fault"}`);
    if (fault === "election") this.#cluster.beforeCommit = () => this.#elect();
    else this.#cluster.fault = fault;
    if (fault === "election" || fault === "busy") return isRejected(complete(), /not executed/);
    const keys = await complete();
    this.#rekey = undefined;
    if (fault === "lost") return;
    this.#current = keys;
    this.#dropOperations();
  }

  async #advanceRoot(): Promise<void> {
    const { root } = this.#cluster.leader.quorum;
    const nonce = this.#rootNonce;
    if (nonce === undefined) {
      this.steps.push("start a root generation");
      this.#rootNonce = (await root.start({ otp: "", pgpKey: "" })).status.nonce;
      return;
    }
    const wrong = this.#maybeWrong(this.#current);
    this.steps.push(`generate a root token with ${wrong ? "other" : "the current"} keys`);
    const step = enter(wrong ?? this.#current, (key) => root.update({ key, nonce }));
    if (wrong) return isRejected(step, /unable to authenticate/);
    assert.ok((await step).envelope);
    this.#rootNonce = undefined;
  }

  #verify(keys: Keys, nonce: string): Promise<unknown> {
    const { rekey } = this.#cluster.leader;
    return enter(keys, (key) => rekey.verify({ key, nonce }));
  }

  /** Sometimes another set with the same threshold. */
  #maybeWrong(right: Keys): Keys | undefined {
    const others = this.#sets.filter((keys) => keys !== right && keys.length === right.length);
    return others.length > 0 && this.#random.chance(0.3) ? this.#any(others) : undefined;
  }

  #elect(): void {
    this.#cluster.elect(this.#random.below(3));
    this.#dropOperations();
  }

  #dropOperations(): void {
    this.#rekey = undefined;
    this.#rootNonce = undefined;
  }

  #any<T>(all: readonly T[]): T {
    return all[this.#random.below(all.length)] ?? assert.fail();
  }
}

for (const kind of SEAL_KINDS) {
  test(`${kind} seal: exactly one set of keys works, and only it authorizes`, async () => {
    for (const seed of SEEDS) {
      const history = new History(await CustodyCluster.start(kind), kind, seed);
      await history.run().catch((cause: Error) => {
        throw new Error(`seed ${seed}: ${cause.message}, after:\n${history.steps.join("\n")}`, { cause });
      });
    }
  });
}

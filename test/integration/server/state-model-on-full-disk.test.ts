// The patched LevelDB must equal a map through writes, flushes, compactions and reopenings, while another program
// takes the bytes or inodes of its volume. Needs the right to mount.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { isNoSpace } from "#storage/disk/disk-space.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import type { StateWrite } from "#storage/state/applied-state.ts";
import { Ext4Volumes } from "#test/ext4-volumes.ts";
import { withoutPatchedBinding as skip } from "#test/level/patched-binding.ts";
import { seedsToTry } from "#test/seeds.ts";

const KIB = 1024;
const ROUNDS = 24;
const KEYS = 1500;
/** Work that takes longer waits for space, and gets it. The result must not depend on this. */
const PATIENCE_MS = 150;

for (const seed of seedsToTry(1))
  test(`the state equals its model under a lack of space, with seed ${seed}`, { skip }, async (t) => {
    using volumes = new Ext4Volumes(["data"], 96, 256);
    if (!volumes.areMounted) return t.skip("needs the right to mount");
    await using run = new Run(volumes, new SeededRandom(seed));
    for (let round = 0; round < ROUNDS; round++) await run.round(round);
    t.diagnostic(`${run.failedWrites} failed writes, ${run.loggedLacks} logged lacks of space`);
    assert.ok(run.failedWrites > 0 && run.loggedLacks > 0, "writes and background work have lacked space");
  });

class Run implements AsyncDisposable {
  failedWrites = 0;
  loggedLacks = 0;
  readonly #volumes: Ext4Volumes;
  readonly #random: SeededRandom;
  readonly #directory: string;
  readonly #model = new Map<string, Uint8Array>();
  #store: LevelStore | undefined;

  constructor(volumes: Ext4Volumes, random: SeededRandom) {
    this.#volumes = volumes;
    this.#random = random;
    this.#directory = join(volumes.folder, "data", "state");
  }

  async round(number: number): Promise<void> {
    // Small tables make many flushes and compactions.
    const options = { directory: this.#directory, cacheBytes: KIB * KIB, tableBytes: 256 * KIB };
    this.#store ??= await LevelStore.open({ ...options, mustExist: false, isNodeState: true });
    const store = this.#store;
    await this.#compare(store);
    if (number % 6 === 5) this.#volumes.takeInodes(this.#random.below(3));
    else this.#volumes.fill(this.#random.pick([0, 100, 400, 1500, 5000]) * KIB);
    for (let left = 20; left > 0; left--) await this.#write(store, this.#batch());
    await this.#patiently(() => (this.#random.chance(0.5) ? store.flush() : store.compact()));
    await this.#compare(store);
    if (number % 4 === 2) await this[Symbol.asyncDispose]();
    this.#volumes.removeForeignFiles();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const store = this.#store;
    if (store === undefined) return;
    this.#store = undefined;
    await store.close();
    this.loggedLacks += readFileSync(join(this.#directory, "LOG"), "utf8").split("No space left").length - 1;
  }

  #batch(): StateWrite[] {
    const random = this.#random;
    return Array.from({ length: random.between(1, 60) }, () => ({
      key: `key/${random.below(KEYS)}`,
      value: random.chance(0.25) ? undefined : random.bytes(random.between(1, 4 * KIB)),
    }));
  }

  async #write(store: LevelStore, batch: readonly StateWrite[]): Promise<void> {
    await this.#patiently(() => store.write(batch));
    for (const { key, value } of batch)
      if (value === undefined) this.#model.delete(key);
      else this.#model.set(key, value);
  }

  /** Repeats work that fails for lack of space, as a node does. */
  async #patiently(work: () => Promise<void>): Promise<void> {
    const working = work().catch((error: unknown) => {
      if (!isNoSpace(error)) throw error;
      this.failedWrites++;
      this.#volumes.removeForeignFiles();
      return work();
    });
    if (await Promise.race([working, delay(PATIENCE_MS, true, { ref: false })]))
      this.#volumes.removeForeignFiles();
    await working;
  }

  async #compare(store: LevelStore): Promise<void> {
    const isSame = (key: string, value: Uint8Array | undefined): boolean =>
      Buffer.compare(value ?? Buffer.of(), this.#model.get(key) ?? Buffer.of()) === 0;
    for (let at = 0; at < KEYS; at++) assert.ok(isSame(`key/${at}`, store.getRaw(`key/${at}`)), `key/${at}`);
    const listed: string[] = [];
    for await (const page of store.rawPages("key/"))
      for (const [key, value] of page) listed.push(isSame(key, value) ? key : `${key} differs`);
    assert.deepEqual(listed, [...this.#model.keys()].sort());
  }
}

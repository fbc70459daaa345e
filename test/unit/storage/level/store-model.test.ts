import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { Worker } from "node:worker_threads";
import { findSplitKeys } from "#migrations/disk/split-keys.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";
import { LevelStore, type LevelStoreOptions } from "#storage/level/level-store.ts";
import { StoreModel } from "#test/level/store-model.ts";
import { firstSeed } from "#test/seeds.ts";

const SEED = firstSeed("STORE_SEED");
const ROUNDS = 3;
const BATCHES = 300;
const READER = new URL("../../../support/level/model-reader.ts", import.meta.url);

async function startReader(options: LevelStoreOptions) {
  const workerData = { options, seed: SEED, batches: ROUNDS * BATCHES };
  const worker = new Worker(READER, { workerData, execArgv: [] });
  await once(worker, "message");
  const result = once(worker, "message");
  result.catch(() => {});
  return {
    async [Symbol.asyncDispose]() {
      worker.postMessage("stop");
      assert.ok((await result)[0] > 0, "a view spanned a write");
    },
  };
}

async function runRound(options: LevelStoreOptions, model: StoreModel, written: number) {
  await using store = await LevelStore.open(options);
  await model.assertShows(store, written);
  await using _one = await startReader(options);
  await using _other = await startReader(options);
  // Without this view, the readers' views also begin during batches that are not recorded.
  await using view = written === BATCHES ? undefined : await store.snapshot();
  const flushes = [];
  for (let number = written + 1; number <= written + BATCHES; number++) {
    if (number % 25 === 0) flushes.push(store.flush());
    await store.write(model.batch(number));
  }
  await Promise.all(flushes);
  if (view) await model.assertShows(view, written);
  await model.assertShows(store, written + BATCHES);
}

test("LevelDB matches a model under constant compaction, readers on other threads and reopening", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-store-model-"));
  const sizes = { cacheBytes: 1 << 20, tableBytes: 512 * 1024 };
  const memory = LevelStore.memory();
  const options = { directory: folder.path, ...sizes, memory, mustExist: false, isNodeState: true } as const;
  const model = new StoreModel(SEED, ROUNDS * BATCHES);
  for (let round = 0; round < ROUNDS; round++) {
    await runRound(options, model, round * BATCHES);
    assert.deepEqual(findSplitKeys(new NodeDisk(), folder.path), []);
  }
  await using store = await LevelStore.open(options);
  await store.compact();
  await model.assertShows(store, ROUNDS * BATCHES);
});

import assert from "node:assert/strict";
import { mkdtempDisposableSync, readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { isNoSpace } from "#storage/disk/disk-space.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { SECOND_STATE_LEAVES_BYTES, writeSecondState } from "#storage/level/second-state.ts";
import { fakeFreeBytes } from "#test/fake-free-bytes.ts";
import { stored } from "#test/level/store-model.ts";

const fill = (target: LevelStore): Promise<void> => target.write([{ key: "a", value: stored(7) }]);

test("a second state is complete and flushed to a table when it is returned", async () => {
  using data = mkdtempDisposableSync(join(tmpdir(), "coffer-second-"));
  using _space = fakeFreeBytes(() => SECOND_STATE_LEAVES_BYTES);
  const directory = join(data.path, "state-1");
  await writeSecondState(directory, fill);
  assert.ok(readdirSync(directory).some((name) => name.endsWith(".ldb")));
  await using store = await LevelStore.openNodeState(directory, 0, LevelStore.memory());
  assert.equal(store.get("a")?.version, 7);
});

test("a second state that would take the last disk space fails and is removed", async () => {
  using data = mkdtempDisposableSync(join(tmpdir(), "coffer-second-"));
  using _space = fakeFreeBytes(() => SECOND_STATE_LEAVES_BYTES - 1);
  await assert.rejects(writeSecondState(join(data.path, "state-1"), fill), isNoSpace);
  assert.deepEqual(readdirSync(data.path), []);
});

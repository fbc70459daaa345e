import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { type WrittenArchive, writeRecords } from "#storage/snapshot/write-records.ts";
import { decodeStored } from "#storage/state/stored-value.ts";
import { storeOf } from "#test/simulation/node/simulated-state-port.ts";
import { SimulatedStateStore } from "#test/simulation/node/simulated-state-store.ts";
import { archiveOf, contentOf, filesAround, inChunks, storedRecord } from "#test/snapshot-archive.ts";

const CONTENT = contentOf([storedRecord("core/a", utf8("1")), storedRecord("logical/b", utf8("2"))]);

async function written(content: Uint8Array, options?: WrittenArchive): Promise<string[]> {
  const store = new SimulatedStateStore();
  await writeRecords(inChunks(archiveOf(filesAround(content))), storeOf(store), options);
  return store.entries().map(([key, bytes]) => `${key}=${utf8Text(decodeStored(bytes).value)}`);
}

test("all records of an archive are stored, or the selected ones", async () => {
  assert.deepEqual(await written(CONTENT), ["core/a=1", "logical/b=2"]);
  let read = 0;
  const selected = await written(CONTENT, {
    select: (records, bytes) => {
      read = bytes;
      return records.filter(({ key }) => key.startsWith("core/"));
    },
  });
  assert.deepEqual([selected, read], [["core/a=1"], CONTENT.length]);
});

test("an archive with valid checksums fails if its content is truncated or its metadata is rejected", async () => {
  await assert.rejects(written(CONTENT.subarray(0, -1)), /state.bin is truncated/);
  await assert.rejects(written(CONTENT, { meta: () => assert.fail("foreign") }), /foreign/);
});

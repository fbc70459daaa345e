import assert from "node:assert/strict";
import { test } from "node:test";
import { gzipSync } from "node:zlib";
import { unpacked } from "#storage/snapshot/unpack.ts";
import { inChunks } from "#test/snapshot-archive.ts";

const MIB = 1024 * 1024;

test("the expansion limit does not restrict the size of an archive", async () => {
  const chunk = Buffer.alloc(MIB);
  chunk.write("ustar", 257);
  async function* archive(): AsyncGenerator<Uint8Array> {
    for (let count = 0; count < 200; count++) yield chunk;
  }
  let bytes = 0;
  for await (const { length } of unpacked(archive())) bytes += length;
  assert.equal(bytes, 200 * MIB);
});

test("a failed connection is not reported as a damaged archive", async () => {
  const reset = Object.assign(new Error("aborted"), { code: "ECONNRESET" });
  async function* upload(): AsyncGenerator<Uint8Array> {
    yield* inChunks(gzipSync(Buffer.alloc(4000), { level: 0 }).subarray(0, 2000));
    throw reset;
  }
  await assert.rejects(Array.fromAsync(unpacked(upload())), reset);
});

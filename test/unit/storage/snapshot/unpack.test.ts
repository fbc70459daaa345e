import assert from "node:assert/strict";
import { test } from "node:test";
import { unpacked } from "#storage/snapshot/unpack.ts";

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

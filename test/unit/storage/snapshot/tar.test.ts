import assert from "node:assert/strict";
import { test } from "node:test";
import { encodeTarHeader, tarEntries } from "#storage/snapshot/tar.ts";
import { inChunks, tarOf } from "#test/snapshot-archive.ts";

async function readAll(tar: Uint8Array): Promise<void> {
  for await (const { content } of tarEntries(inChunks(tar, 65_536))) await Array.fromAsync(content);
}

test("sizes are octal below 8 GiB, and in base 256 from there on", async () => {
  for (const [size, field] of [
    [2 ** 33 - 1, "373737373737373737373700"],
    [2 ** 33, "800000000000000200000000"],
  ] as const) {
    const header = encodeTarHeader({ name: "state.bin", size }, 0);
    const { value } = await tarEntries(inChunks(header)).next();
    assert.deepEqual([header.subarray(124, 136).toHex(), value.size], [field, size]);
  }
  await assert.rejects(readAll(encodeTarHeader({ name: "a", size: 2 ** 53 }, 0)), /invalid header/);
});

test("a tar that ends in a header, a file or its padding, or before the end marker, is rejected", async () => {
  const tar = tarOf([["a", new Uint8Array(100)]]);
  for (const length of [100, 512, 550, 612, 700, 1100])
    await assert.rejects(readAll(tar.subarray(0, length)), /is truncated/, `${length} bytes`);
  await assert.rejects(readAll(tar.subarray(0, 1024)), /has no end marker/);
});

test("up to 1 MiB of zeros may follow the end marker", async () => {
  await readAll(new Uint8Array(512 + 2 ** 20));
  await assert.rejects(readAll(new Uint8Array(513 + 2 ** 20)), /data after its end marker/);
});

test("a header has user and group 0 in octal, as ustar requires", () => {
  const header = encodeTarHeader({ name: "a", size: 0 }, 0);
  assert.equal(new TextDecoder().decode(header.subarray(108, 124)), "0000000\0".repeat(2));
});

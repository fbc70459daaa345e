import assert from "node:assert/strict";
import { test } from "node:test";
import { packTar, type TarFile, tarFiles } from "#storage/snapshot/tar.ts";
import { inChunks, tarOf } from "#test/snapshot-archive.ts";

async function readAll(tar: AsyncIterable<Uint8Array>): Promise<void> {
  for await (const { content } of tarFiles(tar)) await Array.fromAsync(content);
}

/** One file, whose content never ends. */
async function* endless(size: number, closed: string[] = []): AsyncGenerator<TarFile> {
  const content = function* () {
    try {
      for (;;) yield new Uint8Array(65_536);
    } finally {
      closed.push("content");
    }
  };
  try {
    yield { name: "state.bin", size, content: content() };
  } finally {
    closed.push("files");
  }
}

for (const [size, field] of [
  [2 ** 33 - 1, "373737373737373737373720"],
  [2 ** 33, "800000000000000200000000"],
] as const)
  test(`a file of ${size} bytes has no PAX header, which the previous release rejects`, async () => {
    for await (const part of packTar(endless(size), 0)) {
      assert.deepEqual([part.subarray(124, 136).toHex(), part[156]], [field, "0".charCodeAt(0)]);
      assert.equal((await tarFiles(inChunks(part)).next()).value.size, size);
      break;
    }
  });

test("an abandoned archive closes a file's content before the source of the files", async () => {
  const closed: string[] = [];
  for await (const _part of packTar(endless(2 ** 30, closed), 0)) break;
  assert.deepEqual(closed, ["content", "files"]);
});

test("a tar that ends in a header, a file or its padding is rejected", async () => {
  const tar = tarOf([["a", new Uint8Array(100)]]);
  for (const length of [100, 512, 550, 612, 700, 1100])
    await assert.rejects(readAll(inChunks(tar.subarray(0, length))), /truncated/, `${length} bytes`);
});

test("a tar that ends between two files is rejected", async () => {
  const tar = tarOf([["a", new Uint8Array(100)]]);
  await assert.rejects(readAll(inChunks(tar.subarray(0, 1024))), /no end marker/);
});

test("an error of the source is not reported as damage", async () => {
  const failure = new Error("disconnected");
  for (const length of [100, 550]) {
    const interrupted = async function* () {
      yield tarOf([["a", new Uint8Array(100)]]).subarray(0, length);
      throw failure;
    };
    await assert.rejects(readAll(interrupted()), (error) => error === failure);
  }
});

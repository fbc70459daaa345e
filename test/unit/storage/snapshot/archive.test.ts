// Coffer and others' tools read its archives, and Coffer refuses other files. The ids are those of test/security/bad-inputs.md.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { gunzipSync, gzipSync } from "node:zlib";
import { ByteWriter } from "#lib/base/byte-writer.ts";
import { concatBytes, encodeHex, utf8 } from "#lib/base/bytes.ts";
import { requireOwnMeta } from "#storage/snapshot/archive-format.ts";
import { isSealOfSums, sealSums } from "#storage/snapshot/archive-sums.ts";
import { ContentReader } from "#storage/snapshot/content-reader.ts";
import { readArchive } from "#storage/snapshot/read-archive.ts";
import { encodeContentHeader } from "#storage/snapshot/state-content.ts";
import { writeArchive } from "#storage/snapshot/write-archive.ts";
import type { RawRecord } from "#storage/state/applied-state.ts";
import { decodeStored } from "#storage/state/stored-value.ts";
import { ArchiveError } from "#storage/storage-errors.ts";
import {
  type ArchiveFile,
  archiveOf,
  contentOf,
  filesAround,
  inChunks,
  storedRecord,
  tarHeader,
  tarOf,
} from "#test/snapshot-archive.ts";

const RECORDS: readonly RawRecord[] = Array.from({ length: 300 }, (_, at) =>
  storedRecord(`logical/root/ключ-${at}`, new Uint8Array(at * 7).fill(at)),
);
const ROOT_KEY = new Uint8Array(32).fill(5);

async function written(): Promise<Uint8Array> {
  const state = {
    id: "coffer-3-42",
    index: 42,
    term: 3,
    logTimeMs: 1234,
    pages: async function* () {
      yield RECORDS.slice(0, 100);
      yield RECORDS.slice(100);
    },
    [Symbol.asyncDispose]: async () => {},
  };
  const archive = writeArchive({ state, createdMs: 0, seal: (sums) => sealSums(ROOT_KEY, sums) });
  const parts: Uint8Array[] = [];
  for await (const part of archive) parts.push(part);
  return concatBytes(...parts);
}

test("what is written is read again, in chunks of any size", async () => {
  const archive = await written();
  for (const length of [97, 777, archive.length]) {
    const reader = new ContentReader();
    const found: string[] = [];
    const read = await readArchive(inChunks(archive, length), {
      meta: requireOwnMeta,
      state: (chunk) => {
        for (const { key, value } of reader.take(chunk)) found.push(`${key} ${encodeHex(value)}`);
      },
    });
    reader.end();
    assert.equal(reader.logTimeMs, 1234);
    const expected = RECORDS.map(([key, stored]) => `${key} ${encodeHex(decodeStored(stored).value)}`);
    assert.ok(found.join() === expected.join(), "the same records, in order");
    assert.ok(isSealOfSums(ROOT_KEY, read.sums, read.sealedSums ?? ""));
    assert.ok(!isSealOfSums(new Uint8Array(32), read.sums, read.sealedSums ?? ""));
  }
});

test("tar and sha256sum read it as they read Vault's", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-archive-"));
  t.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(join(folder, "backup.snap"), await written());
  const run = (command: string, ...words: string[]) =>
    execFileSync(command, words, { cwd: folder, encoding: "utf8" });
  run("tar", "xzf", "backup.snap");
  assert.equal(run("tar", "tzf", "backup.snap"), "meta.json\nstate.bin\nSHA256SUMS\nSHA256SUMS.sealed\n");
  const checker = process.platform === "darwin" ? "shasum" : "sha256sum";
  assert.equal(run(checker, "-c", "SHA256SUMS"), "meta.json: OK\nstate.bin: OK\n");
});

const FILES = filesAround(contentOf(RECORDS));
const [META, STATE, SUMS, SEALED] = FILES;
const without = (gone: ArchiveFile) => archiveOf(FILES.filter((file) => file !== gone));
const changed = (name: string, content: string) =>
  archiveOf(FILES.map((file) => (file[0] === name ? [name, utf8(content)] : file)));
const withType = (type: string) =>
  gzipSync(concatBytes(tarHeader("state.bin", 0, type), new Uint8Array(1024)));

const BAD: readonly (readonly [id: string, what: string, archive: Uint8Array, message: RegExp])[] = [
  ["S1", "an empty file", new Uint8Array(0), /contains no meta\.json|unexpected end/],
  ["S1", "no archive", utf8("not gzip"), /not a complete gzip stream/],
  ["S2", "no meta.json", without(META), /does not start with meta\.json/],
  ["S2", "no state.bin", without(STATE), /contains no state\.bin/],
  ["S4", "no SHA256SUMS", without(SUMS), /contains no SHA256SUMS/],
  ["S5", "other meta.json", changed("meta.json", "{}"), /^hash check failed for meta\.json$/],
  ["S5", "other state.bin", changed("state.bin", "other"), /^hash check failed for state\.bin$/],
  ["S5", "damaged sums", changed("SHA256SUMS", "nonsense"), /SHA256SUMS is not valid/],
  [
    "S6",
    "a file more",
    archiveOf([...FILES, ["passwd", utf8("x")]]),
    /^unexpected file "passwd" in snapshot$/,
  ],
  ["S6", "a file twice", archiveOf([...FILES, SEALED]), /contains SHA256SUMS\.sealed twice/],
  ["S7", "a way out", archiveOf([["../../x", utf8("x")]]), /^unexpected file "\.\.\/\.\.\/x" in snapshot$/],
  [
    "S7",
    "blanks in a name",
    archiveOf([["meta.json ", utf8("x")]]),
    /^unexpected file "meta\.json " in snapshot$/,
  ],
  ["S7", "a symbolic link", withType("2"), /other than regular files/],
  ["S7", "a device", withType("3"), /other than regular files/],
  ["S7", "a header that lies", gzipSync(tarOf(FILES).fill(7, 130, 131)), /or damaged/],
  [
    "S7",
    "something behind the end",
    gzipSync(tarOf(FILES, new Uint8Array(2048).fill(1, 1024))),
    /or damaged/,
  ],
  ["CVE-2026-39396, S8", "sums of 2 MB", changed("SHA256SUMS", "x".repeat(2 << 20)), /larger than/],
  [
    "CVE-2026-39396, S8",
    "300 MB of zeros in 300 KB",
    archiveOf([META, ["state.bin", new Uint8Array(300 << 20)]]),
    /more than 100 times/,
  ],
];

for (const [id, what, archive, message] of BAD) {
  test(`${id}: ${what} is refused`, async () => {
    await assert.rejects(readArchive(inChunks(archive, 65_536)), (error) => {
      assert.ok(error instanceof ArchiveError, String(error));
      assert.equal(error.isTooLarge, id.endsWith("S8"));
      assert.match(error.message, message);
      return true;
    });
  });
}

test("an archive is read that a backup program packed again, or a browser unpacked", async () => {
  const archive = await written();
  const { sums } = await readArchive(inChunks(archive));
  for (const form of [gzipSync(archive), gzipSync(gzipSync(archive)), gunzipSync(archive)]) {
    for (const length of [97, 65_536]) {
      assert.equal((await readArchive(inChunks(form, length))).sums, sums);
    }
  }
});

test("S11: an archive that is cut anywhere is refused", async () => {
  const archive = archiveOf(FILES);
  for (let length = 0; length < archive.length; length += 1000) {
    await assert.rejects(
      readArchive(inChunks(archive.subarray(0, length))),
      ArchiveError,
      `cut at ${length}`,
    );
  }
});

test("Vault's and OpenBao's archives are refused by name, and those of a later version of Coffer", () => {
  assert.throws(
    () => requireOwnMeta('{"Version":1,"ID":"bolt-snapshot","Index":9,"Term":2}'),
    /Vault or OpenBao/,
  );
  assert.throws(
    () => requireOwnMeta('{"Format":"coffer-state/9"}'),
    /"coffer-state\/9", which this version does not/,
  );
  assert.throws(() => requireOwnMeta("[1]"), /not a JSON object/);
});

test("a state that lacks records, contains data after its end or is another's is refused", () => {
  const read = (content: Uint8Array) => {
    const reader = new ContentReader();
    reader.take(content);
    reader.end();
  };
  const whole = contentOf(RECORDS);
  assert.throws(() => read(contentOf(RECORDS, 301)), /records are missing/);
  assert.throws(() => read(concatBytes(whole, utf8("x"))), /contains data after its end/);
  assert.throws(() => read(whole.subarray(0, -1)), /is truncated/);
  for (const other of [`SQLite${"x".repeat(40)}`, "\u0003\n\u0001a", "x".repeat(200)])
    assert.throws(() => read(concatBytes(utf8(other), new Uint8Array(200))), ArchiveError, other);
  assert.throws(() => read(concatBytes(encodeContentHeader(1), whole)), /has two headers/);
});

test("the state of an archive of the first format is read", () => {
  const records = RECORDS.slice(0, 3).map(([key, stored]) => ({ key, value: decodeStored(stored).value }));
  const content = new ByteWriter().text("COFFER STATE\n").u8(1).u64(1234);
  for (const { key, value } of records) content.text16(key).u32(value.length).raw(value);
  const reader = new ContentReader();
  const found = Array.from(content.u16(0).u64(records.length).finish(), (byte) =>
    reader.take(Uint8Array.of(byte)),
  );
  reader.end();
  assert.equal(reader.logTimeMs, 1234);
  assert.deepEqual(
    found.flat().map(({ key, value }) => [key, encodeHex(value)]),
    records.map(({ key, value }) => [key, encodeHex(value)]),
  );
});

test("an archive inside more than three layers of gzip is rejected", async () => {
  const packed = gzipSync(gzipSync(gzipSync(archiveOf(FILES))));
  await assert.rejects(readArchive(inChunks(packed)), ArchiveError);
});

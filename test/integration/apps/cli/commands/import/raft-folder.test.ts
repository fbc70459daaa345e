// A Vault that was killed has its last writes in its log alone. Entries of the log have the form that a Vault 2.0.1 gives them.
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { BinaryWriter } from "@bufbuild/protobuf/wire";
import { findSource, findStorage } from "#apps/cli/commands/import/import-source.ts";
import { raftEntries } from "#apps/cli/commands/import/raft-folder.ts";
import { foreignTool } from "../../../../../compatibility/foreign-tool.ts";

type Pair = readonly [key: Buffer, value: Buffer];
const PAGE_BYTES = 4096;
const IS_BUCKET = 1;
const IS_LEAF = 2;

/** A page of bbolt: its header, an element for each pair, and behind them keys and values. */
function leaf(pairs: readonly Pair[], flags = 0): Buffer {
  const head = Buffer.alloc(16 + 16 * pairs.length);
  head.writeUInt16LE(IS_LEAF, 8);
  head.writeUInt16LE(pairs.length, 10);
  let end = head.length;
  for (const [index, [key, value]] of pairs.entries()) {
    const at = 16 + 16 * index;
    for (const [place, number] of [flags, end - at, key.length, value.length].entries())
      head.writeUInt32LE(number, at + 4 * place);
    end += key.length + value.length;
  }
  return Buffer.concat([head, ...pairs.flat()]);
}

/** A file with small buckets, which lie in their own entries. */
function boltFile(buckets: Readonly<Record<string, readonly Pair[]>>): Buffer {
  const file = Buffer.alloc(3 * PAGE_BYTES);
  const meta = file.subarray(16, 80);
  for (const [at, number] of [0xed0cdaed, 2, PAGE_BYTES].entries()) meta.writeUInt32LE(number, 4 * at);
  meta.writeBigUInt64LE(2n, 16);
  let hash = 0xcbf29ce484222325n;
  for (const byte of meta.subarray(0, 56)) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  meta.writeBigUInt64LE(hash, 56);
  const root = Object.entries(buckets).map(
    ([name, pairs]) => [Buffer.from(name), Buffer.concat([Buffer.alloc(16), leaf(pairs)])] as const,
  );
  leaf(root, IS_BUCKET).copy(file, 2 * PAGE_BYTES);
  file.writeBigUInt64LE(2n, 2 * PAGE_BYTES);
  return file;
}

const word = (text: string) => Buffer.concat([Buffer.from([0xa0 + text.length]), Buffer.from(text)]);

/** @param value "": the key is deleted */
function logged(index: number, key: string, value: string): Pair {
  const operation = new BinaryWriter().uint32(8).uint32(value === "" ? 1 : 2);
  operation.uint32(26).string(key);
  if (value !== "") operation.uint32(34).string(value);
  const data = new BinaryWriter().uint32(10).bytes(operation.finish()).finish();
  const number = Buffer.alloc(8);
  number.writeBigUInt64BE(BigInt(index));
  const time = [word("AppendedAt"), word("12345678")];
  const content = [word("Data"), Buffer.from([0xda, 0, data.length]), data];
  const rest = [word("Extensions"), Buffer.from([0xc0]), word("Type"), Buffer.from([0])];
  return [number, Buffer.concat([Buffer.from([0x84]), ...time, ...content, ...rest])];
}

test("writes that only the log of a stopped server has come too", async () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-raft-folder-"));
  try {
    const applied = Buffer.from(new BinaryWriter().uint32(8).uint32(1).uint32(16).uint32(7).finish());
    const data = ["changed", "gone", "kept"].map((key) => [Buffer.from(key), Buffer.from("old")] as const);
    const config = [[Buffer.from("latest_indexes"), applied]] as const;
    writeFileSync(join(folder, "vault.db"), boltFile({ config, data }));
    mkdirSync(join(folder, "raft"));
    const logs = [
      logged(7, "kept", "applied already"),
      logged(8, "changed", "new"),
      logged(9, "gone", ""),
      logged(10, "made", "new"),
    ];
    writeFileSync(join(folder, "raft/raft.db"), boltFile({ logs }));
    const found = new Map<string, string>();
    for await (const { key, value } of raftEntries(folder)) found.set(key, Buffer.from(value).toString());
    assert.deepEqual(Object.fromEntries(found), { changed: "new", kept: "old", made: "new" });
  } finally {
    rmSync(folder, { recursive: true });
  }
});

const INCOMPLETE = {
  truncated: (file: Buffer) => file.subarray(0, -1),
  damaged: (file: Buffer) => file.fill(0, 2 * PAGE_BYTES),
};

for (const [fault, copy] of Object.entries(INCOMPLETE))
  test(`a ${fault} copy of the database is rejected`, async (t) => {
    const folder = mkdtempSync(join(tmpdir(), "coffer-raft-folder-"));
    t.after(() => rmSync(folder, { recursive: true }));
    writeFileSync(join(folder, "vault.db"), copy(boltFile({ data: [] })));
    await assert.rejects(Array.fromAsync(raftEntries(folder)), new RegExp(`vault.db is ${fault}`));
  });

test("file storage is read through symbolic links", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-file-folder-"));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const name of ["data/core", "disk"]) mkdirSync(join(folder, name), { recursive: true });
  writeFileSync(join(folder, "disk/_db"), '{"Value":"YQ=="}');
  symlinkSync(join(folder, "disk"), join(folder, "data/logical"));
  const parts = await Array.fromAsync((await findSource(join(folder, "data"))).data());
  assert.match(Buffer.concat(parts).toString(), /logical\/db/);
});

test("the configured storage is read if a directory has both formats", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-file-folder-"));
  t.after(() => rmSync(folder, { recursive: true }));
  for (const name of ["core", "lost+found"]) mkdirSync(join(folder, name));
  writeFileSync(join(folder, "core/_current"), '{"Value":"YQ=="}');
  writeFileSync(join(folder, "lost+found/_orphan"), "damaged");
  writeFileSync(join(folder, "vault.db"), boltFile({ data: [] }));
  const read = async (source: ReturnType<typeof findSource>) =>
    Buffer.concat(await Array.fromAsync((await source).data())).toString();
  const configured = (type: string) => {
    const storages = [{ file: "vault.hcl", type, settings: new Map([["path", folder]]) }];
    const config = { storages, seal: undefined, limits: { ttls: {}, lockouts: {}, deniesSlashes: false } };
    return read(findStorage(config, { environment: {}, warn: assert.fail }));
  };
  utimesSync(join(folder, "vault.db"), 1, 1);
  assert.match(await configured("file"), /core\/current/);
  assert.equal(await configured("raft"), "");
  await assert.rejects(findSource(folder), /the file storage is newer/);

  const later = new Date(Date.now() + 60_000);
  utimesSync(join(folder, "vault.db"), later, later);
  const warnings: string[] = [];
  assert.equal(await read(findSource(folder, { warn: (line) => warnings.push(line) })), "");
  assert.match(warnings.join(), /reads the Raft storage/);
});

test("leftover file storage is not read in place of the configured Raft storage", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-file-folder-"));
  t.after(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, "core"));
  const storages = [{ file: "vault.hcl", type: "raft", settings: new Map([["path", folder]]) }];
  const config = { storages, seal: undefined, limits: { ttls: {}, lockouts: {}, deniesSlashes: false } };
  await assert.rejects(findStorage(config, { environment: {}, warn: assert.fail }), /has no raft storage/);
});

const flock = foreignTool("flock", ["--version"]);

test("a server that is still running is not read", { skip: flock.skip }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-raft-folder-"));
  const database = join(folder, "vault.db");
  writeFileSync(database, boltFile({}));
  // Ends with its input.
  const holder = spawn("flock", [database, "sh", "-c", "echo locked; cat"], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  try {
    await once(holder.stdout, "data");
    const read = async () => {
      for await (const _ of raftEntries(folder)) break;
    };
    await assert.rejects(read, /the old server is still running \(process \d+\).*stop it first/);
  } finally {
    holder.stdin.end();
    await once(holder, "exit");
    rmSync(folder, { recursive: true });
  }
});

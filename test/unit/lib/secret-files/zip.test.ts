import assert from "node:assert/strict";
import { test } from "node:test";
import { unzip } from "#lib/secret-files/zip.ts";
import { zip } from "#test/zip-archive.ts";

const read = (archive: Buffer) => unzip(new Uint8Array(archive), ["export.data"]);

test("import stops unpacking an archive at the limit", async () => {
  const archive = zip("export.data", Buffer.alloc(65 * 1024 * 1024, " "));
  await assert.rejects(read(archive), { message: "exceeds a limit: 64 MiB of text" });
});

test("import rejects an archive member that is larger than it declares", async () => {
  const archive = zip("export.data", `{}${" ".repeat(1_000_000)}`);
  for (const at of [22, archive.indexOf("PK\x01\x02") + 24]) archive.writeUInt32LE(2, at);
  await assert.rejects(read(archive), { message: "not valid" });
});

test("import rejects an archive member with a wrong checksum", async () => {
  const archive = zip("export.data", "{}");
  for (const at of [14, archive.indexOf("PK\x01\x02") + 16]) archive.writeUInt32LE(1, at);
  await assert.rejects(read(archive), { message: "not valid: checksum" });
});

test("import rejects a password-protected ZIP archive", async () => {
  const encrypted = zip("export.data", "{}");
  encrypted.writeUInt16LE(1, encrypted.indexOf("PK\x01\x02") + 8);
  await assert.rejects(read(encrypted), /password-protected ZIP is not supported/);
});

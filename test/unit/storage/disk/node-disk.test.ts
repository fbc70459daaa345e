import assert from "node:assert/strict";
import fs, { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { DiskError } from "#storage/disk/disk.ts";
import { NodeDisk } from "#storage/disk/node-disk.ts";

const scratch = mkdtempSync(join(tmpdir(), "coffer-node-disk-"));
after(() => rmSync(scratch, { recursive: true, force: true }));

test("files are 0600 and directories 0700, also under a generous umask", () => {
  const umask = process.umask(0);
  try {
    const disk = new NodeDisk();
    disk.makeDirectory(`${scratch}/private`);
    disk.open(`${scratch}/private/a`, "create").close();
    assert.equal(statSync(`${scratch}/private`).mode & 0o777, 0o700);
    assert.equal(statSync(`${scratch}/private/a`).mode & 0o777, 0o600);
  } finally {
    process.umask(umask);
  }
});

test("a full device is reported by name, not retried", { skip: process.platform !== "linux" }, () => {
  const file = new NodeDisk().open("/dev/full", "write");
  assert.throws(
    () => file.write([new Uint8Array(10)], 0),
    (error) => error instanceof DiskError && error.message === "write of /dev/full failed: ENOSPC",
  );
  file.close();
});

test("a short write continues where it stopped, and one without progress fails", (t) => {
  let most = 3;
  t.mock.method(fs, "writevSync", (descriptor: number, parts: Uint8Array[], at: number) => {
    const bytes = Buffer.concat(parts).subarray(0, most);
    return fs.writeSync(descriptor, bytes, 0, bytes.length, at);
  });
  const file = new NodeDisk().open(`${scratch}/short`, "create");
  t.after(() => file.close());
  const parts = ["ab", "cdefg", "", "hi", "j"].map((text) => Buffer.from(text));
  file.write(parts, 1);
  assert.equal(fs.readFileSync(file.path, "utf8"), "\0abcdefghij");
  most = 0;
  assert.throws(() => file.write(parts, 0), /EIO/);
});

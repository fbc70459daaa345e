import assert from "node:assert/strict";
import { test } from "node:test";
import { declaredDevice } from "#core/audit/device-settings.ts";
import { declaredTarget } from "#core/audit/devices/declared-file.ts";

const block = { type: "file", path: "main", description: "all", local: false };

test("a block of the configuration file becomes a device", () => {
  const options = new Map([["file_path", "/var/log/a.log"]]);
  assert.deepEqual(declaredDevice({ ...block, options }), {
    type: "file",
    path: "main/",
    description: "all",
    local: false,
    options: { file_path: "/var/log/a.log" },
  });
});

test("a block that no device could be made of is rejected when the file is read", () => {
  const wrong = { code: "invalid_request" };
  assert.throws(() => declaredDevice({ ...block, options: new Map() }), wrong);
  assert.throws(() => declaredDevice({ ...block, path: "../x", options: new Map([["path", "/x"]]) }), wrong);
  assert.throws(
    () => declaredDevice({ ...block, type: "sokket", options: new Map([["path", "/x"]]) }),
    wrong,
  );
});

test("a device's path may have 128 characters, including its trailing slash", () => {
  const declare = (length: number) =>
    declaredDevice({ ...block, path: "a".repeat(length), options: new Map([["path", "/x"]]) });
  assert.equal(declare(127).path.length, 128);
  assert.throws(() => declare(128), /at most 128 characters/);
});

test("a link is taken for a standard stream only if both its device and its inode match", () => {
  const target = { kind: "file", path: "/link", mode: 0o600, keepsMode: false } as const;
  const files = {
    lstatSync: () => ({ isSymbolicLink: () => true }),
    statSync: () => ({ dev: 2, ino: 7 }),
    fstatSync: (descriptor: number) => ({ dev: descriptor, ino: 7 }),
  };
  assert.deepEqual(declaredTarget(target, files as never), { kind: "stderr" });
});

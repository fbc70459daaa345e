// C14 of the bad inputs.
import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { lines } from "../decide.ts";
import type { FakeFile } from "./fake-files.ts";
import { type FakeFileMap, load, rejection } from "./load.ts";

describe("C14: the data directory", () => {
  const text = 'listener "tcp" { tls_disable = true }\nstorage "file" { path = "/data" }';
  const withData = (data: FakeFile): FakeFileMap => ({
    "/etc/a.hcl": { content: text },
    "/data": data,
  });

  test("one of our own is closed to everybody else, with a warning", () => {
    for (const mode of [0o777, 0o755, 0o704, 0o2770]) {
      const { config, warnings, tighten } = load(withData({ kind: "directory", mode }));
      assert.ok(config);
      assert.deepEqual(tighten, { path: "/data", mode: 0o700 });
      assert.match(
        lines(warnings)[0] ?? "",
        /^\/etc\/a\.hcl:2: storage\.file\.path: names a directory that other users can access \(mode \d{4}\); their permissions are removed$/,
      );
    }
  });

  test("a volume's root that belongs to someone else is taken with a warning", () => {
    for (const mode of [0o2777, 0o777, 0o775]) {
      const data = { kind: "directory", mode, isOwn: false, isMount: true } as const;
      const { config, tighten, warnings } = load(withData(data));
      assert.ok(config);
      assert.equal(tighten, undefined);
      assert.equal(warnings.length, 1);
    }
  });

  test("the volume of a pod with an fsGroup is taken as it is", () => {
    const data = { kind: "directory", mode: 0o2775, isOwn: false, isMount: true } as const;
    assert.deepEqual(load(withData(data)).warnings, []);
  });

  test("someone else's directory that everyone may write to is rejected where it is no volume", () => {
    const data = { kind: "directory", mode: 0o1777, isOwn: false } as const;
    assert.match(rejection(withData(data)), /writable by all users \(mode 1777\); use a subdirectory/);
  });

  test("data of Vault are rejected by name, not hidden behind an empty server", () => {
    const withFiles = (...paths: string[]): FakeFileMap => ({
      ...withData({ kind: "directory", mode: 0o700 }),
      ...Object.fromEntries(paths.map((path) => [path, { content: "x" }])),
    });
    assert.match(rejection(withFiles("/data/vault.db")), /Vault integrated storage data \(vault\.db\)/);
    const fileStorage = { ...withFiles("/data/core", "/data/core/_keyring") };
    assert.match(
      rejection({ ...fileStorage, "/data/core": { kind: "directory" } }),
      /Vault file storage data \(core\/_keyring\)/,
    );
  });

  test("0700 and a missing one are fine, a file is not", () => {
    assert.deepEqual(load(withData({ kind: "directory", mode: 0o700 })).warnings, []);
    assert.ok(load({ "/etc/a.hcl": { content: text } }).config);
    assert.match(rejection(withData({ content: "x" })), /names a file instead of a directory$/);
  });
});

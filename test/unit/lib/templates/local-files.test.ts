import assert from "node:assert/strict";
import {
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, describe, test } from "node:test";
import { LocalFiles } from "#lib/templates/local-files.ts";
import { Template } from "#lib/templates/template.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-files-"));
after(() => rmSync(folder, { recursive: true }));
const options = { permissions: 0o640, user: "", group: "", appends: false };
const bytes = (text: string): Uint8Array => Buffer.from(text);

describe("files of templates", () => {
  const files = new LocalFiles(folder);

  test("are written with their permissions, whole or at the end", () => {
    files.write("new/deep/a.txt", bytes("one"), options);
    files.write("new/deep/a.txt", bytes("two"), { ...options, appends: true, permissions: 0o600 });
    assert.equal(readFileSync(join(folder, "new/deep/a.txt"), "utf8"), "onetwo");
    assert.equal(statSync(join(folder, "new/deep/a.txt")).mode & 0o777, 0o600);
  });

  test("are not written through links", () => {
    writeFileSync(join(folder, "target"), "kept");
    symlinkSync(join(folder, "target"), join(folder, "link"));
    assert.throws(() => files.write("link", bytes("x"), options), /ELOOP/);
    assert.equal(readFileSync(join(folder, "target"), "utf8"), "kept");
  });

  test("are not read when they are huge, also through links", () => {
    writeFileSync(join(folder, "huge"), "");
    truncateSync(join(folder, "huge"), 2 ** 25);
    symlinkSync(join(folder, "huge"), join(folder, "to-huge"));
    assert.throws(() => files.read("huge"), /is larger than/);
    assert.throws(() => files.read("to-huge"), /is larger than/);
  });

  test("belong to users that exist", () => {
    assert.throws(
      () => files.write("b", bytes("x"), { ...options, user: "nobody-like-this" }),
      /there is no user/,
    );
  });

  test("CVE-2026-5061, CVE-2026-14361, CVE-2026-8715: are read from the sandbox only, links included", () => {
    mkdirSync(join(folder, "box"));
    writeFileSync(join(folder, "box/in"), "inside");
    symlinkSync(join(folder, "target"), join(folder, "box/out"));
    const boxed = new LocalFiles(folder, join(folder, "box"));
    assert.equal(Buffer.from(boxed.read("box/in")).toString(), "inside");
    assert.throws(() => boxed.read("box/out"), /outside of sandbox/);
    assert.throws(() => boxed.read("box/../target"), /outside of sandbox/);
  });
});

test("file errors keep their reason after a secret was read", () => {
  mkdirSync(join(folder, "sandbox"));
  symlinkSync(join(folder, "sandbox"), join(folder, "linked"));
  const files = new LocalFiles(folder, join(folder, "sandbox"));
  const ports = { files, environmentVariable: () => ".", vaultResponse: () => undefined, nowMs: () => 0 };
  for (const [call, reason] of [
    ['writeToFile "linked/a" "" "" "0600"', "the file is in a directory that is a symbolic link"],
    ['writeToFile "a" "no-such-user" "" "0600"', "unknown user or group"],
    ["file", "the file is outside of sandbox"],
  ])
    assert.throws(() => new Template(`{{ env "A" | ${call} }}`).render(ports), new RegExp(`: ${reason} \\(`));
});

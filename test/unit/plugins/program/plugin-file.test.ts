import assert from "node:assert/strict";
import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { sha256 as hash } from "#lib/crypto/sha256.ts";
import { copyPluginFile, openPluginFile } from "#plugins/program/plugin-file.ts";

const root = mkdtempSync(join(tmpdir(), "plugin-file-"));
after(() => rmSync(root, { recursive: true }));
const directory = join(root, "plugins");
mkdirSync(directory);
const text = "#!/bin/sh\n";
const sha256 = hash(text).toHex();

function write(name: string, mode = 0o755): string {
  writeFileSync(join(root, name), text);
  chmodSync(join(root, name), mode);
  return name;
}

write("plugins/fits");
write("plugins/asleep", 0o644);
write("plugins/open", 0o777);
write("outside");
mkdirSync(join(directory, "folder"));
symlinkSync("fits", join(directory, "link"));
symlinkSync("../outside", join(directory, "escape"));

for (const command of ["fits", "link"]) {
  test(`opened: ${command}`, async () => {
    const file = await openPluginFile({ directory }, { command, sha256 });
    assert.equal(await file.readFile("utf8"), text);
    await file.close();
  });
}

for (const [command, reason] of [
  ["absent", /"absent": not found in .* on this node/],
  ["folder", /"folder": it is not a regular file/],
  ["asleep", /"asleep": it is not executable/],
  ["open", /"open": all users can write to it/],
  ["escape", /"escape": it is a link to a file outside the plugin directory/],
] as const) {
  test(`rejected: ${command}`, async () => {
    await assert.rejects(openPluginFile({ directory }, { command, sha256 }), reason);
  });
}

test("a stored command is checked again before it runs, since a snapshot can hold any (CVE-2026-105816)", async () => {
  for (const command of ["../outside", "folder/../../outside", join(root, "outside")]) {
    const opening = openPluginFile({ directory }, { command, sha256 });
    await assert.rejects(opening, /outside the plugin directory|not found in/, command);
  }
});

test("rejected: another program under the registered name, with both hashes", async () => {
  const wrong = "00".repeat(32);
  const reason = new RegExp(`checksums did not match: its SHA-256 is ${sha256}, but ${wrong} is registered`);
  await assert.rejects(openPluginFile({ directory }, { command: "fits", sha256: wrong }), reason);
});

test("rejected: a plugin directory that is not there", async () => {
  const absent = join(root, "absent");
  await assert.rejects(
    openPluginFile({ directory: absent }, { command: "fits", sha256 }),
    /cannot read the plugin directory/,
  );
});

test("a copy has the verified content although the path was replaced", async () => {
  const path = join(root, write("plugins/replaced"));
  const plugin = { command: "replaced", sha256 };
  await using file = await openPluginFile({ directory }, plugin);
  rmSync(path);
  writeFileSync(path, "other");
  await copyPluginFile(file, plugin, join(root, "copy"));
  assert.equal(readFileSync(join(root, "copy"), "utf8"), text);
});

test("a copy is rejected if the open file was overwritten", async () => {
  const path = join(root, write("plugins/overwritten"));
  const plugin = { command: "overwritten", sha256 };
  await using file = await openPluginFile({ directory }, plugin);
  writeFileSync(path, "other");
  await assert.rejects(copyPluginFile(file, plugin, join(root, "bad-copy")), /checksums did not match/);
});

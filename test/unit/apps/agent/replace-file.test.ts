import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import fs from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { type FileSettings, replaceFile } from "#apps/agent/files/replace-file.ts";
import { TokenSinks } from "#apps/agent/login/token-sinks.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { SILENT_LOGGER } from "#lib/base/logger.ts";
import { VaultClient } from "#lib/client/vault-client.ts";

const DEFAULTS: FileSettings = {
  permissions: undefined,
  user: "",
  group: "",
  keepsBackup: false,
  makesFolders: true,
};
const AGENT = 1234;
const OTHER = 2345;
const asRoot = { skip: process.getuid?.() !== 0 && "needs root" };

function destination(t: TestContext): string {
  const folder = fs.mkdtempSync(join(tmpdir(), "coffer-agent-"));
  fs.chmodSync(folder, 0o777);
  t.after(() => fs.rmSync(folder, { recursive: true }));
  return join(folder, "file");
}

function describe(path: string): string {
  const { uid, gid, mode } = fs.statSync(path);
  return `${uid}:${gid} ${(mode & 0o777).toString(8)} ${fs.readFileSync(path, "utf8")}`;
}

async function unprivileged(work: () => Promise<unknown>): Promise<void> {
  const groups = process.getgroups?.() ?? [];
  process.setgroups?.([]);
  process.setegid?.(AGENT);
  process.seteuid?.(AGENT);
  try {
    await work();
  } finally {
    process.seteuid?.(0);
    process.setegid?.(0);
    process.setgroups?.(groups);
  }
}

async function writeSink(path: string): Promise<void> {
  const client = new VaultClient({ address: "http://127.0.0.1:1" });
  const sinks = new TokenSinks(client, SILENT_LOGGER);
  const timeout = setTimeout(() => sinks.stop(), 10_000);
  const sink = { path, mode: 0o640, user: "", group: "", wrapMs: undefined, encryption: undefined };
  await sinks.write("token", [sink]);
  clearTimeout(timeout);
  client.close();
}

test("a sink does not keep the owner of an existing file", asRoot, async (t) => {
  const path = destination(t);
  fs.writeFileSync(path, "");
  fs.chownSync(path, OTHER, OTHER);
  await writeSink(path);
  assert.equal(describe(path), "0:0 640 token");
  await unprivileged(() => writeSink(path));
  assert.equal(describe(path), `${AGENT}:${AGENT} 640 token`);
});

test("a rendered file keeps its owner if the agent may assign it, or else warns", asRoot, async (t) => {
  const path = destination(t);
  const warnings: string[] = [];
  const write = (text: string, user = "") =>
    replaceFile(path, utf8(text), { ...DEFAULTS, user }, (warning) => warnings.push(warning));
  await write("one");
  fs.chownSync(path, OTHER, OTHER);
  await write("two");
  assert.deepEqual([describe(path), warnings], [`${OTHER}:${OTHER} 640 two`, []]);
  await unprivileged(() => write("three"));
  assert.equal(describe(path), `${AGENT}:${AGENT} 640 three`);
  assert.match(warnings.join(), /has a new owner or group/);
  await unprivileged(() => assert.rejects(write("four", String(OTHER)), { code: "EPERM" }));
});

test("a read-only backup is replaced", async (t) => {
  const path = destination(t);
  const settings = { ...DEFAULTS, permissions: 0o400, keepsBackup: true };
  const write = async (): Promise<void> => {
    for (const text of ["one", "two", "three"]) await replaceFile(path, utf8(text), settings);
  };
  await (asRoot.skip ? write() : unprivileged(write));
  assert.match(describe(`${path}.bak`), / 400 two$/);
});

test("backups and permission changes follow no links", async (t) => {
  const [path, target] = [destination(t), destination(t)];
  const settings = { ...DEFAULTS, permissions: 0o644, keepsBackup: true };
  fs.writeFileSync(target, "private", { mode: 0o600 });
  fs.writeFileSync(path, "one");
  fs.symlinkSync(target, `${path}.bak`);
  await replaceFile(path, utf8("two"), settings);
  for (const text of ["private", "three"]) {
    fs.rmSync(path);
    fs.symlinkSync(target, path);
    assert.equal(await replaceFile(path, utf8(text), settings), text === "three");
  }
  assert.match(describe(target), / 600 private$/);
  assert.equal(fs.readFileSync(`${path}.bak`, "utf8"), "one");
});

const WITH_CHOWN_ONLY = ["--bounding-set=-all,+chown", "--inh-caps=-all"];
const lacksSetpriv = spawnSync("setpriv", [...WITH_CHOWN_ONLY, "true"]).status !== 0 && "needs setpriv";

test("CAP_CHOWN is enough to set the owner", { skip: asRoot.skip || lacksSetpriv }, (t) => {
  const path = destination(t);
  const settings = { ...DEFAULTS, permissions: 0o640, user: String(OTHER), group: String(OTHER) };
  const source = JSON.stringify(import.meta.resolve("#apps/agent/files/replace-file.ts"));
  const script = `const { replaceFile } = await import(${source});
    await replaceFile(${JSON.stringify(path)}, Buffer.from("one"), ${JSON.stringify(settings)});`;
  const node = [process.execPath, "--input-type=module", "--eval", script];
  const { status, stderr } = spawnSync("setpriv", [...WITH_CHOWN_ONLY, ...node], { encoding: "utf8" });
  assert.equal(status, 0, stderr);
  assert.equal(describe(path), `${OTHER}:${OTHER} 640 one`);
});

test("other users cannot write to new directories, whatever the umask", async (t) => {
  const folder = destination(t);
  const umask = process.umask(0);
  await replaceFile(join(folder, "file"), utf8("one"), DEFAULTS).finally(() => process.umask(umask));
  assert.equal(fs.statSync(folder).mode & 0o777, 0o755);
});

test("a credential keeps the access of a file that no other user could have planted", asRoot, async (t) => {
  const path = destination(t);
  const settings = { ...DEFAULTS, isCredential: true, newPermissions: 0o640 };
  for (const [uid, user, directoryMode, expected] of [
    [OTHER, "", 0o1777, "0:0 640"],
    [OTHER, "", 0o775, "0:0 640"],
    [OTHER, "", 0o755, `${OTHER}:${OTHER} 644`],
    [OTHER, String(OTHER), 0o777, `${OTHER}:${OTHER} 644`],
    [0, "", 0o777, `0:${OTHER} 644`],
  ] as const) {
    fs.chownSync(join(path, ".."), 0, 0);
    fs.chmodSync(join(path, ".."), directoryMode);
    fs.writeFileSync(path, "");
    fs.chownSync(path, uid, OTHER);
    fs.chmodSync(path, 0o644);
    await replaceFile(path, utf8("token"), { ...settings, user });
    assert.equal(describe(path), `${expected} token`);
  }
});

import assert from "node:assert/strict";
import fs, { mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { diagnose } from "#apps/maintenance/diagnose/diagnose.ts";
import { prepareDataDirectory } from "#apps/server/disk/data-directory.ts";
import type { ServerConfig } from "#config/server-config.ts";

/** Not even root can open a link without a target. */
function withInaccessible(t: TestContext, ...names: string[]): string {
  const path = mkdtempSync(join(tmpdir(), "coffer-data-"));
  t.after(() => rmSync(path, { recursive: true }));
  for (const name of names) symlinkSync("missing", join(path, name));
  return path;
}

const prepare = (path: string) => prepareDataDirectory({ storage: { path } } as ServerConfig, undefined);

async function diagnosed(path: string): Promise<string | undefined> {
  const file = join(path, "server.hcl");
  writeFileSync(
    file,
    `storage "raft" { path = "${path}" node_id = "n" }\nlistener "tcp" { tls_disable = true }`,
  );
  const { children } = await diagnose({ paths: [file], environment: {}, skip: new Set(["listener"]) });
  return children?.find(({ name }) => name === "Check Storage")?.status;
}

test("inaccessible entries of other programs prevent no start, and pass a diagnosis", async (t) => {
  const path = withInaccessible(t, "lost+found", ".snapshot", "backup.snap", "logs", "state.bak");
  assert.equal(prepare(path).path, path);
  assert.equal(await diagnosed(path), "ok");
});

test("an inaccessible file of the server prevents the start, and fails a diagnosis", async (t) => {
  for (const name of ["log", "state", "state-2", "node.json", "node.pem", "clock.json", "listener-1.pem"]) {
    const path = withInaccessible(t, name);
    assert.throws(() => prepare(path), { message: new RegExp(`/${name} cannot be opened`) });
    assert.equal(await diagnosed(path), "fail", name);
  }
});

test("a read-only file of the server's own user is not blamed on another user", (t) => {
  const path = withInaccessible(t);
  const file = join(path, "node.json");
  writeFileSync(file, "", { mode: 0o400 });
  // Root may write to any file.
  t.mock.method(fs, "accessSync", (asked: string) => {
    if (asked === file) throw Object.assign(new Error("denied"), { code: "EACCES", path: file });
  });
  assert.throws(() => prepare(path), /node\.json cannot be opened: its mode denies access to its owner/);
});

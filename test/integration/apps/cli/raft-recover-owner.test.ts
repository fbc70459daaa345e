// `operator raft recover` on a mounted volume, whose root has another owner than the node's files.
import assert from "node:assert/strict";
import { chownSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { runCommand } from "#test/run-command.ts";

const skip = process.getuid?.() !== 0 && "changing an owner needs root";

async function recoverWithForeign(t: TestContext, name: string): Promise<string> {
  const root = mkdtempSync(join(tmpdir(), "coffer-recover-owner-"));
  t.after(() => rmSync(root, { recursive: true }));
  writeFileSync(join(root, "node.json"), "{}");
  chownSync(join(root, name), 100, 1000);
  return (await runCommand(`operator raft recover ${root}`)).stdout;
}

test("recover ignores the owner of the volume's root", { skip }, async (t) => {
  const output = await recoverWithForeign(t, ".");
  assert.match(output, /Last Term/);
  assert.doesNotMatch(output, /belongs to user/);
});

test("recover rejects a node whose files belong to another user", { skip }, async (t) => {
  assert.match(await recoverWithForeign(t, "node.json"), /belongs to user 100/);
});

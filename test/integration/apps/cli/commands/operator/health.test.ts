// `operator health` and `operator verify` against nodes that hang, or whose list is incomplete.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type FakeHandler, FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

async function against(handler: FakeHandler, command: string) {
  await using vault = await FakeVault.start(handler);
  return await runCommand(command, { environment: { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" } });
}

test("a node that hangs gets advice that applies to this command", async () => {
  const { code, stderr } = await against(() => undefined, "operator health -timeout=10ms");
  assert.equal(code, 2);
  assert.match(stderr, /Try another node, or a longer -timeout\.\n$/);
});

test("verify does not call a node unchecked that it has just checked", async () => {
  const data = { status: "ok", conditions: [{ name: "node-unchecked", severity: "warn", node: "node1" }] };
  const { code, stdout } = await against(() => ({ json: { data } }), "operator verify -last");
  assert.deepEqual([code, stdout], [0, "No problems found.\n"]);
});

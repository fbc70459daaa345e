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
  assert.equal(code, 1);
  assert.match(stderr, /Try another node, or a longer -timeout\.\n$/);
});

test("an outage has the exit code of a failure", async () => {
  const unavailable = await against(
    () => ({ status: 503, json: { errors: ["no upstream"] } }),
    "operator health",
  );
  const vault = await FakeVault.start(() => undefined);
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  await vault[Symbol.asyncDispose]();
  const down = await runCommand("operator health", { environment });
  assert.deepEqual([unavailable.code, down.code], [1, 1]);
});

test("the verdict comes first, and nodes with the same condition share an entry", async () => {
  const sealed = {
    name: "sealed",
    severity: "fail",
    start_time: "T",
    cause: "Sealed.",
    remedy: "Unseal it.",
  };
  const data = {
    nodes: ["a"],
    verdict: { can_read: true, can_write: true, failing_nodes: ["b", "c"], needed_nodes: ["a"] },
    conditions: ["c", "b"].map((node) => ({ ...sealed, node })),
  };
  const { stdout } = await against(() => ({ json: { data } }), "operator health");
  assert.deepEqual(stdout.trim().split("\n"), [
    "The cluster can read and write. Requests through b, c fail. It cannot lose a.",
    "[ failure ] sealed (b, c, since T): Sealed.",
    "  Unseal it.",
  ]);
});

test("a healthy single node keeps its one line of output, and is named as needed", async () => {
  const verdict = { can_read: true, can_write: true, failing_nodes: [], needed_nodes: ["a"] };
  const data = { nodes: ["a"], verdict, conditions: [] };
  const { code, stdout, stderr } = await against(() => ({ json: { data } }), "operator health");
  assert.deepEqual([code, stdout], [0, "No problems found on a.\n"]);
  assert.equal(stderr, "The cluster can read and write. It cannot lose a.\n");
});

test("the command waits for a leader that is still reading its mounts", async () => {
  const lists = [[], [{ name: "node-unchecked", severity: "warn", node: "a" }]];
  const { code } = await against(
    ({ url }) => ({
      json: url.endsWith("/conditions") ? { data: { nodes: ["a"], conditions: lists.pop() } } : {},
    }),
    "operator health",
  );
  assert.equal(code, 0);
});

test("verify does not call a node unchecked that it has just checked", async () => {
  const data = { status: "ok", conditions: [{ name: "node-unchecked", severity: "warn", node: "node1" }] };
  const { code, stdout } = await against(() => ({ json: { data } }), "operator verify -last");
  assert.deepEqual([code, stdout], [0, "No problems found.\n"]);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

test("activity sends the filters under their API names", async () => {
  await using vault = await FakeVault.start(() => ({ json: { data: { events: [] } } }));
  const run = await runCommand("activity -user=anna -kind=denied,permissions,read", {
    environment: { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" },
  });
  assert.equal(run.code, 0, run.stderr);
  const query = new URL(vault.requests.at(-1)?.url ?? "", vault.address).searchParams;
  assert.deepEqual([query.get("person"), query.get("kind")], ["anna", "refused,rights,read"]);
});

test("activity rejects a limit of 0", async () => {
  await using vault = await FakeVault.start(() => ({ json: { data: { events: [] } } }));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const run = await runCommand("activity -limit=0", { environment });
  assert.match(run.stderr, /-limit must be at least 1/);
});

test("the error for an invalid kind lists the CLI's names", async () => {
  await using vault = await FakeVault.start(() => ({ json: { data: { events: [] } } }));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  const run = await runCommand("activity -kind=read,other", { environment });
  assert.match(run.stderr, /-kind must be one of .*denied.*permissions/);
});

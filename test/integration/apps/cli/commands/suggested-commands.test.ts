// A command that is printed for pasting acts on the same server, namespace and mount.
import assert from "node:assert/strict";
import { test } from "node:test";
import { commandLine } from "#lib/base/shell-word.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

test("flags without a value are omitted, and an argument cannot become a flag", () => {
  assert.equal(
    commandLine("vault write -f", { namespace: "a b/", address: "" }, "-f/k"),
    "vault write -f -namespace='a b/' -- -f/k",
  );
});

test("config set suggests a release at the same place", async () => {
  await using vault = await FakeVault.start(() => ({ json: { data: {} } }));
  const flags = `-address=${vault.address} -namespace=team -mount=cfg`;
  const run = await runCommand(`config set ${flags} shop a=1`, { environment: { VAULT_TOKEN: "s.t" } });
  assert.ok(run.stdout.includes(`config release ${flags} shop`), run.stdout + run.stderr);
});

test("operator rotation adds -address to the server's commands", async () => {
  const credentials = [{ renew: "vault write -f -namespace=team/ transit/keys/k/rotate" }];
  await using vault = await FakeVault.start(() => ({ json: { data: { credentials } } }));
  const run = await runCommand(`operator rotation -address=${vault.address}`, {
    environment: { VAULT_TOKEN: "s.t" },
  });
  assert.ok(
    run.stdout.includes(`vault write -address=${vault.address} -f -namespace=team/ transit/keys/k/rotate`),
  );
});

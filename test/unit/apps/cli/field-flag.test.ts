import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

test("-field prints the value alone, and warnings to standard error", async () => {
  await using vault = await FakeVault.start(() => ({
    json: { data: { a: "1" }, warnings: ["TTL is capped"] },
  }));
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "t" };
  const { stdout, stderr } = await runCommand("read -field=a app/creds", { environment });
  assert.deepEqual([stdout, stderr.includes("TTL is capped")], ["1", true]);
});

for (const command of ["read", "kv get"])
  test(`${command} -field finds no inherited property`, async () => {
    await using vault = await FakeVault.start(() => ({
      json: { data: { path: "kv/", options: { version: "2" }, data: { a: "1" } } },
    }));
    const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "t" };
    const { stderr } = await runCommand(`${command} -field=constructor kv/app`, { environment });
    assert.match(stderr, /Field "constructor" not present in secret/);
  });

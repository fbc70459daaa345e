import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

for (const flag of ["-extra-ca-cert", "-further-ca-cert"]) {
  test(`broker run reads CA certificates from the file that ${flag} names`, async () => {
    await using vault = await FakeVault.start(() => ({ json: { data: { services: { github: {} } } } }));
    const run = await runCommand(`broker run ${flag}=/nonexistent/ca.pem -- true`, {
      environment: { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" },
    });
    assert.notEqual(run.code, 0);
    assert.match(run.stderr, /\/nonexistent\/ca\.pem: no such file/);
  });
}

test("broker run rejects -service with -policy if the server would ignore it", async () => {
  await using vault = await FakeVault.start(() => ({ json: { data: { services: { github: {} } } } }));
  const run = await runCommand("broker run -service=github -policy=agents -- true", {
    environment: { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" },
  });
  assert.equal(run.code, 2);
  assert.match(run.stderr, /cannot restrict -policy with -service/);
});

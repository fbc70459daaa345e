import assert from "node:assert/strict";
import { test } from "node:test";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

test("broker run reads CA certificates from the file that -extra-ca-cert names", async () => {
  await using vault = await FakeVault.start(() => ({ json: { data: { services: { github: {} } } } }));
  const run = await runCommand("broker run -extra-ca-cert=/nonexistent/ca.pem -- true", {
    environment: { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" },
  });
  assert.notEqual(run.code, 0);
  assert.match(run.stderr, /\/nonexistent\/ca\.pem: no such file/);
});

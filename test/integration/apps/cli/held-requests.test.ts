// Commands whose request a control group holds.
import assert from "node:assert/strict";
import { test } from "node:test";
import { AWAITS_APPROVAL } from "#lib/base/awaits-approval.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

const HELD = { warnings: [AWAITS_APPROVAL], wrap_info: { token: "hvs.held", accessor: "abc", ttl: 60 } };

async function run(line: string, json: object = HELD) {
  await using vault = await FakeVault.start(() => ({ json }));
  return await runCommand(line, { environment: { VAULT_ADDR: vault.address, VAULT_TOKEN: "t" } });
}

for (const [line, code, stream] of [
  ["read -format=json a/b", 0, "stdout"],
  ["write -field=wrapping_token a/b c=d", 0, "stdout"],
  ["policy delete app", 2, "stdout"],
  ["policy read app", 2, "stdout"],
  ["secrets disable kv", 2, "stdout"],
  ["read -field=password a/b", 2, "stderr"],
  ["read -format=raw a/b", 2, "stderr"],
] as const)
  test(`${line} shows the wrapping token on ${stream}, and exits with ${code}`, async () => {
    const result = await run(line);
    assert.match(result[stream], /hvs\.held/);
    assert.equal(result.code, code);
  });

test("a secret that contains the warning is not a held request", async () => {
  const { stdout } = await run("read -field=text a/b", { data: { text: AWAITS_APPROVAL } });
  assert.equal(stdout, AWAITS_APPROVAL);
});

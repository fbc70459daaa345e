// Commands whose request a control group holds.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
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

test("a command that continues after held requests shows each wrapping token once", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-held-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const file = join(folder, "secrets.json");
  writeFileSync(file, JSON.stringify({ a: { key: "1" }, b: { key: "2" } }));
  let count = 0;
  await using vault = await FakeVault.start(({ method }) => {
    if (method === "GET") return { status: 404, json: { errors: [] } };
    return { json: { ...HELD, wrap_info: { ...HELD.wrap_info, token: `hvs.held${++count}` } } };
  });
  const { stderr } = await runCommand(`kv import -yes ${file} kv/`, {
    environment: { VAULT_ADDR: vault.address, VAULT_TOKEN: "t" },
  });
  assert.deepEqual(stderr.match(/hvs\.held\d/g)?.sort(), ["hvs.held1", "hvs.held2"]);
});

test("a command that a held request stops shows its wrapping token once", async () => {
  const { stdout, stderr } = await run("policy delete app");
  assert.deepEqual((stdout + stderr).match(/hvs\.held/g), ["hvs.held"]);
});

for (const [capability, message] of [
  ["update", /No requests found/],
  ["deny", /permission denied/],
] as const)
  test(`an empty access list with ${capability} on the authorize path prints ${message.source}`, async () => {
    await using vault = await FakeVault.start(({ url }) => {
      if (url.includes("capabilities-self")) return { json: { data: { capabilities: [capability] } } };
      if (url.includes("control-group")) return { status: 404, json: { errors: [] } };
      return { status: 403, json: { errors: ["permission denied"] } };
    });
    const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "t" };
    assert.match((await runCommand("access list", { environment })).stderr, message);
  });

test("a secret that contains the warning is not a held request", async () => {
  const { stdout } = await run("read -field=text a/b", { data: { text: AWAITS_APPROVAL } });
  assert.equal(stdout, AWAITS_APPROVAL);
});

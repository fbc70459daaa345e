// Leases that do not record whether their name is random.
import assert from "node:assert/strict";
import { test } from "node:test";
import { isDefaultName } from "#engines/database/accounts/account-name.ts";
import { type AccountFacts, lockAccount } from "#engines/database/accounts/revocation.ts";
import type { DatabaseMount } from "#engines/database/database-mount.ts";
import { PLUGIN_NAMES, pluginOf } from "#engines/database/plugins/all.ts";
import type { AccountOrigin } from "#engines/database/plugins/plugin.ts";
import { renderName } from "#lib/templates/render-name.ts";
import type { ExternalCall } from "#sdk/logical/effects/external-call.ts";

/** The locks of a revocation whose role is deleted, on a connection with this template. */
async function locksOf(username: string, template: string, revocation: string): Promise<AccountOrigin[]> {
  const locks: AccountOrigin[] = [];
  const session = { lock: (_name: string, origin: AccountOrigin) => locks.push(origin) > 0 };
  const mount = {
    withDatabase: (_name: string, _call: unknown, use: (of: object) => unknown) => use(session),
  };
  const connection = { plugin: "mysql-database-plugin", details: { username_template: template } };
  const read = (_record: unknown, key: string) => (key.endsWith("/db") ? connection : undefined);
  const facts: AccountFacts = { username, connection: "db", role: "readonly", revocation: [revocation] };
  const call = { cachedStorage: { read } };
  await lockAccount(mount as unknown as DatabaseMount, facts, call as unknown as ExternalCall);
  return locks;
}

test("the connection's current template decides neither the lock nor its hosts", async () => {
  const call = "CALL remove('{{name}}')";
  assert.deepEqual(await locksOf("v_token_readonly", "", call), []);
  assert.equal((await locksOf("v-token-readonly-4kX0aB3dE5fG7hJ", "fixed", call)).length, 1);
  const locks = await locksOf("alice", "", "DROP USER '{{name}}'");
  assert.deepEqual(
    locks.map(({ isRandom }) => isRandom),
    [undefined],
  );
});

test("the default names of databases that lock are recognized", async () => {
  for (const plugin of PLUGIN_NAMES.filter((name) => !/mongodb|couchbase|elasticache/.test(name)))
    for (const [DisplayName, RoleName] of [
      ["t", "r"],
      ["token", "app"],
      ["userpass-christopher", "read-only-reports"],
    ] as const) {
      const name = await renderName(pluginOf(plugin).defaultName, { DisplayName, RoleName }, 1.8e12);
      assert.ok(isDefaultName(name, RoleName), `${plugin}: ${name}`);
    }
});

test("permanent names that resemble them are not", () => {
  for (const name of ["v_token_readonly", "v-userpass-christopher", "v-userpass-christophers-readonly"])
    assert.equal(isDefaultName(name, "readonly"), false, name);
});

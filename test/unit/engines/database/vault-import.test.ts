// What a Vault keeps of databases comes along.
import assert from "node:assert/strict";
import { test } from "node:test";
import { databaseEngine } from "#engines/database/database-engine.ts";
import { encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { imported } from "#test/imported-mount.ts";

const HOUR = 3_600_000_000_000;
const PEM = "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n";

function staticRole(credentialType: number, account: object): object {
  return {
    db_name: "shop",
    statements: { rotation: ["ALTER USER {{name}} IDENTIFIED BY '{{public_key}}'"] },
    credential_type: credentialType,
    credential_config: {},
    static_account: {
      username: "web",
      password: "",
      private_key: null,
      rotation_period: HOUR,
      last_vault_rotation: new Date().toISOString(),
      ...account,
    },
  };
}

test("accounts keep their present passwords and keys", async () => {
  const { core, left } = await imported(databaseEngine, {
    "config/shop": {
      plugin_name: "mysql-database-plugin",
      allowed_roles: ["*"],
      connection_details: { connection_url: "{{username}}:{{password}}@tcp(127.0.0.1:1)/", username: "root" },
    },
    "static-role/by-password": staticRole(0, { password: "p1" }),
    "static-role/by-key": staticRole(1, { private_key: encodeBase64(utf8(PEM)) }),
  });
  assert.deepEqual(left, []);
  assert.equal((await core.get("old/static-creds/by-password")).data.password, "p1");
  assert.equal((await core.get("old/static-creds/by-key")).data.rsa_private_key, PEM);
});

test("a role keeps the statements of its legacy fields", async () => {
  const { core } = await imported(databaseEngine, {
    "config/shop": {
      plugin_name: "mysql-database-plugin",
      allowed_roles: ["*"],
      connection_details: { connection_url: "{{username}}:{{password}}@tcp(127.0.0.1:1)/", username: "root" },
    },
    "role/web": { db_name: "shop", statements: { creation_statements: "A", revocation_statements: "B" } },
  });
  const { data } = await core.get("old/roles/web");
  assert.deepEqual(
    [data.creation_statements, data.revocation_statements, data.renew_statements],
    [["A"], ["B"], []],
  );
});

test("a role is skipped if a key that limits its accounts has another case", async () => {
  const role = (statement: object) => ({
    db_name: "shop",
    statements: { creation: [JSON.stringify(statement)] },
  });
  const { left } = await imported(databaseEngine, {
    "role/exact": role({ db: "app", roles: [{ role: "read", db: "app" }] }),
    "role/inner": role({ roles: [{ role: "read", DB: "app" }] }),
    "role/outer": role({ roles: [{ roleName: "read" }], Scopes: [{ name: "app" }] }),
  });
  assert.deepEqual(left, ["the role inner", "the role outer"]);
});

test("a role with an empty JSON array as its statement is skipped", async () => {
  const { left } = await imported(databaseEngine, {
    "role/none": { db_name: "cache", statements: { creation: ["[]"] } },
    "role/default": { db_name: "cache", statements: { creation: [] } },
  });
  assert.deepEqual(left, ["the role none"]);
});

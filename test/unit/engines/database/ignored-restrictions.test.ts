// A connection_url is rejected if one of its restrictions would have no effect.
import assert from "node:assert/strict";
import { test } from "node:test";
import { databaseCore } from "#test/databases/database-core.ts";

for (const [plugin, url, expected] of [
  ["mysql", "{{username}}:{{password}}@tcp(db)/?useSSL=true", /^connection_url: useSSL has no effect/],
  [
    "mysql",
    "{{username}}:{{password}}@tcp(db)/?ssl-mode=REQUIRED",
    /^connection_url: ssl-mode has no effect/,
  ],
  ["mysql", "{{username}}:{{password}}@tcp(db)/?tls=true&sql_log_bin=0", /^$/],
  ["mssql", "sqlserver://db?encrypt=true&serverCertificate=db.pem", /^connection_url: serverCertificate/],
] as const)
  test(url, async () => {
    const { errors } = await (await databaseCore()).post("database/config/db", {
      plugin_name: `${plugin}-database-plugin`,
      connection_url: url,
      username: "admin",
      password: "pw",
      verify_connection: false,
    });
    assert.match(errors.join(), expected);
  });

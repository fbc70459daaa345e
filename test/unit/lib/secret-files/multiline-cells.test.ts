// An unquoted CSV value of several lines is rejected, not cut or displayed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readSecretFile } from "#lib/secret-files/read-secret-file.ts";

const read = (text: string) => readSecretFile({ name: "a.csv", bytes: new TextEncoder().encode(text) });

const PEM = "-----BEGIN KEY-----\nAAAA\nbbb=\n-----END KEY-----";
const WRAPPED = `${"Ab3+".repeat(16)}\nbbb=`;
const TABLES = {
  logins: "name,user,password\ndeploy,git,",
  records: "id,name,secret\n1,deploy,",
  pairs: "key,value\nDEPLOY,",
  "named rows": "service,user,token\ndeploy,git,",
};

for (const [kind, start] of Object.entries(TABLES)) {
  test(`a table of ${kind} rejects an unquoted key`, async () => {
    for (const value of [PEM, WRAPPED])
      await assert.rejects(read(`${start}${value}\n`), { message: "needs quotes: line 3" });
  });

  test(`a table of ${kind} reports a comment by its line`, async () => {
    const { secrets, leftOut } = await read(`${start}${"a".repeat(40)}\n# production\n`);
    assert.equal(secrets.length, 1);
    assert.deepEqual(leftOut, [{ name: "line 3", why: "no name and value" }]);
  });
}

test("a single cell never becomes a login or a record", async () => {
  for (const start of [TABLES.logins, TABLES.records])
    await assert.rejects(read(`${start}first\nsecond\n`), { message: "needs quotes: line 3" });
});

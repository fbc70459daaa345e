// An unquoted CSV value of several lines is rejected, not cut or displayed.
import assert from "node:assert/strict";
import { test } from "node:test";
import { type AmbiguousFile, readSecretFile } from "#lib/secret-files/read-secret-file.ts";

const read = (text: string, shortRows = false, header?: boolean) =>
  readSecretFile({ name: "a.csv", shortRows, header, bytes: new TextEncoder().encode(text) });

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
    for (const value of [PEM, PEM.replaceAll("\n", " \n"), WRAPPED])
      await assert.rejects(read(`${start}${value}\n`), { message: "needs quotes: line 3" });
  });

  test(`a table of ${kind} reports a comment by its line`, async () => {
    const { secrets, leftOut } = await read(`${start}${"a".repeat(40)}\n# production\n`);
    assert.equal(secrets.length, 1);
    assert.deepEqual(leftOut, [{ name: "line 3", why: "no name and value" }]);
  });
}

test("a single cell is ambiguous, and is skipped by its line if the option decides", async () => {
  for (const start of Object.values(TABLES)) {
    const text = `${start}first\nsecond\n`;
    await assert.rejects(read(text), { option: "shortRows", message: "ambiguous: line 3" });
    assert.deepEqual((await read(text, true)).leftOut, [{ name: "line 3", why: "no name and value" }]);
  }
});

test("a short row that may continue a value is ambiguous", async () => {
  const inMiddleColumn = "name,password,url\ndeploy,first\nsecond,https://x\n";
  const withDelimiter = "name,url,username,password,note\na,https://a,u,p,codes:\n1111,2222\n";
  for (const text of [inMiddleColumn, withDelimiter]) {
    await assert.rejects(read(text), { option: "shortRows", message: "ambiguous: line 3" });
    assert.equal((await read(text, true)).secrets.length, 2);
  }
});

test("rows may omit their last cell", async () => {
  const { secrets } = await read("name,url,username,password,note\na,https://a,u,p\nb,https://b,u,p\n");
  assert.equal(secrets.length, 2);
});

test("the rest of a skipped .env value does not become a key", async () => {
  const bytes = new TextEncoder().encode('A=1\ndeclare -x B="first\nsecond=x"\n');
  await assert.rejects(readSecretFile({ name: "a.env", bytes }), { message: "needs quotes: line 2" });
});

test("a table with pipes is not split at a comma inside a value", async () => {
  for (const header of ["", '"Key"|"Value"\n']) {
    const { secrets } = await read(`${header}DB_PASS|abc123\nAPI_TOKEN|"recovery codes\n8812,7741"\n`);
    assert.deepEqual(secrets, [
      { path: "a", data: { DB_PASS: "abc123", API_TOKEN: "recovery codes\n8812,7741" } },
    ]);
  }
});

test("a table inside a quoted value does not decide the delimiter", async () => {
  for (const delimiter of ["|", ";", "\t"]) {
    const NOTES = `Logins:\nuser${delimiter}password\nroot${delimiter}Hx81kkq`;
    const { secrets } = await read(`DB_PASS,abc123\nNOTES,"${NOTES}"\n`, false, false);
    assert.deepEqual(secrets, [{ path: "a", data: { DB_PASS: "abc123", NOTES } }]);
  }
});

test("pipes in a title and in values do not rule out the comma", async () => {
  for (const text of ["Tokens | prod\nAPI_TOKEN,12|AbC\n", "# name | user | password\ndb,root,Ab|cd|1\n"])
    await assert.rejects(read(text), { option: "delimiter", choices: [",", "|"] });
});

test("a single column of secrets is not split without the option", async () => {
  for (const text of ["Token\n12|AbCd1234\n", "Password\nab,cd12\n", "Password\nhunter2\nab;cd12\n"])
    await assert.rejects(read(text), { option: "delimiter" });
});

test("column names in a value or title do not rule out the file's delimiter", async () => {
  for (const start of [
    "REDACT;user,password,token",
    "Password\nAPI_TOKEN;abc123",
    "Secrets, prod",
    "A;1\nAcme, Inc.;user,password,token",
  ])
    await assert.rejects(read(`${start}\nSMTP_PASS;Zr8w,Q91m\n`), (error: AmbiguousFile) =>
      error.choices.includes(";"),
    );
});

test("punctuation in a name does not make the delimiter ambiguous", async () => {
  for (const text of [
    "Service;Username;Password;Notes (owner, expiry)\nJira;bob;abc123;x\n",
    "Acme, Inc. VPN;abc123\nDB_PASSWORD;tok456\n",
  ])
    assert.match(JSON.stringify((await read(text, false, text.startsWith("Service"))).secrets), /:"abc123"/);
});

test("a remark with a comma does not make the commas in passwords the delimiter", async () => {
  for (const text of [
    "Jira;bob;pa,ss1\nTotal, 1 entry\n",
    "HOSTS;a1,b2\n// old, unused\nDB_PASS;Zr8w,Q91m\n",
  ])
    await assert.rejects(read(text), { option: "delimiter", choices: [",", ";"] });
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { isAccount, keepsLogin, needsNewAccount } from "#engines/database/accounts/statement-intent.ts";
import { syntaxOf } from "#engines/database/statements/sql-syntaxes.ts";

const SOME = "REVOKE INSERT ON app FROM '{{name}}';";
const ALL = "REVOKE ALL ON app FROM '{{name}}';";

function role(database: string, revocation: string, creation = "") {
  const syntax = syntaxOf(`${database}-database-plugin`);
  assert.ok(syntax);
  return { creation: [creation], revocation: [revocation], syntax };
}

for (const [database, revocation, outcome] of [
  ["mysql", `# keep the account\n${SOME}`, "kept"],
  ["mysql-rds", `${SOME} # keeps {{name}}`, "kept"],
  ["mysql", `# DROP USER '{{name}}'@'%';\n${SOME}`, "kept"],
  ["postgresql", `/* a /* b */ c */ ${SOME}`, "kept"],
  ["postgresql", "INSERT INTO log VALUES ('revoked; user {{name}}');", "kept"],
  ["mysql", `# grants on app/* go\n${ALL}`, "locked"],
  ["mysql", "REVOKE # all of it\n ALL ON app FROM '{{name}}';", "locked"],
  ["mysql", `INSERT INTO log VALUES ('it\\'s -- over'); ${ALL}`, "locked"],
  ["postgresql", `INSERT INTO log VALUES ($$ -- $$); ${ALL}`, "locked"],
  ["postgresql", `INSERT INTO log VALUES (E'it\\'s -- over'); ${ALL}`, "locked"],
  ["postgresql", `SELECT 1 # 2; ${ALL}`, "locked"],
  ["postgresql", `${ALL} SELECT 'unclosed`, "locked"],
] as const) {
  test(`an account of ${database} is ${outcome} after ${JSON.stringify(revocation)}`, () => {
    assert.equal(keepsLogin(role(database, revocation)) ? "kept" : "locked", outcome);
  });
}

const INSERT = "INSERT INTO users VALUES ('{{name}}');";
const DELETE = "DELETE FROM users WHERE name = '{{name}}';";

for (const [database, creation, revocation, kind] of [
  ["postgresql", `-- create user {{name}} in the application\n${INSERT}`, DELETE, "a row"],
  ["postgresql", INSERT, `-- DROP ROLE "{{name}}";\n${DELETE}`, "a row"],
  ["postgresql", INSERT, `DO $$ BEGIN -- DROP ROLE "{{name}}";\n${DELETE} END $$`, "a row"],
  ["mysql", `# create user {{name}} in the application\n${INSERT}`, DELETE, "a row"],
  ["postgresql", 'DO $$ BEGIN CREATE ROLE "{{name}}"; END $$', SOME, "an account"],
  ["mssql", "EXEC('CREATE LOGIN [{{name}}];')", SOME, "an account"],
] as const) {
  test(`a credential of ${database} is ${kind} with ${JSON.stringify([creation, revocation])}`, () => {
    assert.equal(isAccount(role(database, revocation, creation)) ? "an account" : "a row", kind);
  });
}

const CREATE = 'CREATE ROLE "{{name}}" LOGIN;';
const BLOCK = "DO $$ BEGIN PERFORM 1; END $$;";

for (const [creation, isNeeded] of [
  [`${BLOCK} ${CREATE} ${BLOCK}`, true],
  [`INSERT INTO log VALUES ('$$'); ${CREATE} INSERT INTO log VALUES ('$$');`, true],
  [`DO $$ BEGIN PERFORM 1; ${CREATE} EXCEPTION WHEN duplicate_object THEN END $$; ${BLOCK}`, false],
  [`DO $a$ BEGIN EXECUTE $b$ SELECT 1; ${CREATE} $b$; EXCEPTION WHEN duplicate_object THEN END $a$`, false],
] as const) {
  test(`${JSON.stringify(creation)} ${isNeeded ? "needs a new account" : "accepts an existing account"}`, () => {
    assert.equal(needsNewAccount([creation], syntaxOf("postgresql-database-plugin")), isNeeded);
  });
}

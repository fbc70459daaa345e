// Column names are stored as key names, so only well-known names make a header without an option.

import assert from "node:assert/strict";
import { test } from "node:test";
import { parseTable } from "#lib/secret-files/table-layout.ts";

for (const text of [
  "Router,Admin,Sunflower\nPrinter,it-desk,Made4up",
  "name,user,swordfish\nwiki,bob,Made4up",
  "database,password,S3cr3t!x9\ndatabase,port,5432",
  "#database,password,S3cr3t!x9\nwiki,pin,4921",
  "db,root,hunter2\nwiki,bob,x",
  "System,Benutzer,Passwort\nwiki,bob,Made4up",
  "Dienst,Passwort\nwiki,Made4up",
  "user,secret\nhost,db1",
  "DB_HOST,DB_PASSWORD\ndb-server,Made4up",
  "DB_USER,APP_USER\nDB_PASSWORD,Made4up",
]) {
  test(`an option decides whether ${JSON.stringify(text)} has a header`, () => {
    assert.throws(() => parseTable(text, {}), { option: "header" });
  });
}

for (const header of [
  "name,secret",
  "user,password",
  "name,account,id,password",
  "Application,Env,API Key,Expires",
  "name,url,username,password,note",
  "Title,URL,Username,Password,Notes,OTPAuth",
  "url,username,password,httpRealm,formActionOrigin,guid,timeCreated",
]) {
  test(`${header} is a header`, () => {
    const text = `${header}\n${header.replace(/[^,]+/g, "Made4up")}`;
    assert.deepEqual(parseTable(text, {}).header, header.split(","));
  });
}

test("a list of variables and their values has no header", () => {
  assert.equal(parseTable("DB_PASSWORD,swordfish\nDB_USER,app", {}).header, undefined);
});

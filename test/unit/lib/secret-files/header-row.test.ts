// Column names are stored as key names, so a row with something like a password is no header.

import assert from "node:assert/strict";
import { test } from "node:test";
import { shownKeys } from "#lib/secret-files/secret-file.ts";
import { readTable } from "#lib/secret-files/table.ts";
import { parseTable } from "#lib/secret-files/table-layout.ts";

for (const text of [
  "database,password,S3cr3t!x9\ndatabase,port,5432",
  "database,password,Password1\nwiki,pin,4921",
  "database,password,test\nredis,password,Made4up",
  "Email,Password,Swordfish\nBank,PIN,4921",
  "Website,username,bob,password,S3cr3t!x9\nWiki,username,ann,password,Made4up",
  "app,user,password,swordfish\nwiki,user,password,Made4up",
  "Database,Server,app,correct-horse-battery\nRedis,Server,default,Made4up",
  "name,token,supersecretvalue\nci,token,Made4up",
  "database,user,admin\ndatabase,password,Made4up",
  "database,app,prod-db-pass\ncache,redis,Made4up",
  "Website,Server,user,password,Wintersonne7\nMail,mx1,bob,pin,8842",
  "database,user,kqPzWmxTrbLa,api key\nredis,bob,Made4up,none",
  "#database,password,S3cr3t!x9\nwiki,pin,4921",
  "DB_HOST,DB_PASSWORD\ndb-server,Made4up",
  "S3_BUCKET,S3_KEY\nimages,Made4up",
  "db_host,db_password\ndb1,Made4up",
  "db,root,swordfish\nwiki,bob,letmein",
  "db,root,swordfish\nwiki,bob,Made4up\nmail,ann,Made5up",
  "db,root,swordfish\nwiki,bob@example.com,Made4up",
  "db,root,swordfish\nweb-1,bob.smith,Made4up",
  "api_key,bob,swordfish\nwiki,ann,letmein",
  "Router,admin,Swordfish\nWiki,bob,Made4up",
  "Gmail,Bob,Swordfish\nBank,Ann,Made4up",
  "database,user,swordfish\nwiki,bob,Made4up",
  "database,password,swordfish",
  "server,database,password,swordfish\nserver,redis,auth,Made4up",
  "database,app,server,OpenSesame\nredis,default,cache,Made4up",
  "Database,user,password,swordfish\nRedis,bob,none,Made4up",
]) {
  test(`an option decides whether ${JSON.stringify(text)} has a header`, () => {
    assert.throws(() => parseTable(text, {}), { option: "header" });
  });
}

for (const header of [
  "User name,Password,Console sign-in URL",
  "Application,Env,API Key,Expires",
  "System,Benutzer,Passwort,Bemerkung",
  "系统,用户,口令",
  "Dienst,Passwort",
  "dienst,benutzer,passwort,bemerkung",
  "env,region,db_host",
  "device,username,password,rack",
  "Project,S3Bucket,ApiKeyId,IPv4,Phone1,Phone2",
  "name,secret",
  "user,password",
  "name,account,id,password",
  "Name,Password,Favorite color",
  "Service,Token,Expiration date",
  "Service,Username,Password,Cost center",
  "Host,Port,User,Password,2FA,Last changed",
  "Title,URL,Username,Password,Notes,OTPAuth",
  "username,username2,username3,title,password,note,url,category,otpSecret",
  "name,url,additional_urls,username,password,note,cardholdername,cvc,address1,custom_fields",
  "Name,Url,MatchUrl,Login,Pwd,Note,Folder,RfFieldsV2",
]) {
  test(`${header} is a header`, () => {
    const text = `${header}\n${header.replace(/[^,]+/g, "Made4up")}`;
    assert.deepEqual(parseTable(text, {}).header, header.split(","));
  });
}

test("a setting whose value looks like a name is no header above other settings", () => {
  assert.equal(parseTable("DB_USER,APP_USER\nDB_PASSWORD,Made4up", {}).header, undefined);
});

for (const text of [
  "Database,user,correct-horse-battery\nWiki,bob,Made4up",
  "db,root,hunter2\nwiki,bob,x",
  "db,root,swordfish\nwiki,root,x",
  "mail,ann@example.com,swordfish\nwiki,bob,x",
  "user,secret\nhost,db1",
  "DB_PASSWORD,swordfish\nDB_USER,app",
])
  test(`${JSON.stringify(text)} has no header`, () => assert.equal(parseTable(text, {}).header, undefined));

for (const password of ["swordfish", "Open Sesame", "top-secret", "dev_password", "admin", "my api key"])
  test(`the first-row password ${password} is not displayed when its row passes for a header`, () => {
    const text = `name,user,${password}, ${password}\nwiki,bob,Made4up,Made4up\nmail,ann,{REF:P@I:1},`;
    const file = readTable(text, "a", {});
    assert.deepEqual(
      file.secrets.map((secret) => shownKeys(file, secret)),
      [["user", "***", "***"], ["user"]],
    );
    assert.deepEqual(file.leftOut, [{ name: "mail: ***", why: "not supported" }]);
  });

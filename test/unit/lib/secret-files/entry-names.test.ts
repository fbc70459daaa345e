// Names are printed and stored as paths, so they must not contain the password of a URL.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readSecretFile } from "#lib/secret-files/read-secret-file.ts";

const read = (name: string, text: string) => readSecretFile({ name, bytes: new TextEncoder().encode(text) });

test("a login is not named after the password in its title or URL", async () => {
  for (const [title, url, path] of [
    ["https://bob:hun@ter2@host", "https://host", "https:-host"],
    ["https://ghp_token@host/x", "https://host", "https:-host"],
    ["https://bob:hun/ter2@host", "https://host", "https:-host"],
    ["https://bob@example.com:hunter2@host/", "https://host", "https:-host"],
    ["API https://host/?auth=hunter2 (old)", "https://host", "API https:-host (old)"],
    ["https://host/services/T0/B0/hunter2", "https://host", "https:-host"],
    ["https://host:8443/", "https://host", "https:-host:8443-"],
    ["Server=db;Password=hunter2", "https://host", "Server=db"],
    ["", "Server=db;Password=hunter2", "bob"],
    ["", "Password=hunter2;Server=db", "bob"],
    ["", "jdbc:sqlserver://db:1433;password=hun@ter2", "db"],
    ["", "https://host:8443/?password=hun@ter2", "host"],
  ]) {
    const { secrets } = await read("a.csv", `name,url,username,password\n${title},${url},bob,p`);
    assert.deepEqual(secrets, [{ path, data: { url, username: "bob", password: "p" } }]);
  }
});

test("a skipped entry is listed without the password in its title", async () => {
  const items = [{ name: "https://bob:hunter2@host", deletedDate: "2026-01-01" }];
  const { leftOut } = await read("a.json", JSON.stringify({ folders: [], items }));
  assert.deepEqual(leftOut, [{ name: "https://host", why: "deleted" }]);
});

test("a first column with a token in a URL is not taken for names", async () => {
  const text = `Service,Token\nhttps://${"t".repeat(40)}@host,x`;
  await assert.rejects(read("a.csv", text), /ambiguous: first column/);
});

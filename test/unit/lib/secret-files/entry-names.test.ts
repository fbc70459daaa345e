// Names are printed and stored as paths, so they must not contain the password of a URL.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readSecretFile } from "#lib/secret-files/read-secret-file.ts";

const read = (name: string, text: string) => readSecretFile({ name, bytes: new TextEncoder().encode(text) });

test("a login is not named after the password in its title or URL", async () => {
  for (const [title, url, path] of [
    ["https://bob:hun@ter2@host", "https://host", "host"],
    ["https://ghp_token@host/x", "https://host", "host"],
    ["https://bob:hun/ter2@host", "https://host", "host"],
    ["https://bob@example.com:hunter2@host/", "https://host", "host"],
    ["API https://host/?auth=hunter2 (old)", "https://host", "API host (old)"],
    ["https://host/services/T0/B0/hunter2", "https://host", "host"],
    ["https://host:8443/", "https://host", "host:8443"],
    ["Server=db;Password=hunter2", "https://host", "Server=db"],
    ["", "Server=db;Password=hunter2", "bob"],
    ["", "Password=hunter2;Server=db", "bob"],
    ["", "jdbc:sqlserver://db:1433;password=hun@ter2", "db"],
    ["", "https://host:8443/?password=hun@ter2", "host"],
  ]) {
    const { secrets } = await read("a.csv", `name,url,username,password\n${title},${url},bob,p`);
    assert.equal(secrets[0]?.path, path);
  }
});

test("a title that repeats the URL is shortened, also without a scheme or with a space", async () => {
  for (const [url, path] of [
    ["bob:hunter2@db:5432", "db"],
    ["host/services/T0/B0/hunter2", "host"],
    ["https://bob:hun ter2@host/", "host"],
    ["host:8443", "host:8443"],
  ]) {
    const { secrets } = await read("a.csv", `name,url,username,password\n${url},${url},bob,p`);
    assert.deepEqual(secrets, [{ path, data: { url, username: "bob", password: "p" } }]);
  }
});

test("a title that is not used in full is stored as a value", async () => {
  for (const [title, path] of [
    ["Shop api_key=hunter2", "Shop"],
    ["CI https://host/job/a", "CI host"],
    ["https://news.example.com", "news.example.com"],
    ["Shop (Made4upWord)", "bob"],
  ]) {
    const { secrets } = await read("a.csv", `name,username,password\n${title},bob,Made4upWord`);
    assert.deepEqual(secrets, [{ path, data: { username: "bob", password: "Made4upWord", title } }]);
  }
});

test("a skipped entry is listed without the password in its title", async () => {
  const items = [{ name: "https://bob:hunter2@host", deletedDate: "2026-01-01" }];
  const { leftOut } = await read("a.json", JSON.stringify({ encrypted: false, folders: [], items }));
  assert.deepEqual(leftOut, [{ name: "host", why: "deleted" }]);
});

test("a skipped entry or attachment is listed under the name that an imported entry gets", async () => {
  for (const [name, url, password, shown] of [
    ["Wi-Fi Made4upWord", "https://host", "Made4upWord", "host"],
    ["bob:hunter2@db:5432", "bob:hunter2@db:5432", "p", "db"],
  ]) {
    const login = { name, login: { password, uris: [{ uri: url }] } };
    const items = [
      { ...login, deletedDate: "2026-01-01" },
      { ...login, attachments: [{ fileName: "f" }] },
    ];
    const fields = Object.entries({ Title: name, URL: url, Password: password })
      .map(([key, value]) => `<String><Key>${key}</Key><Value>${value}</Value></String>`)
      .join("");
    const bin = `<Group><UUID>bin</UUID><Entry>${fields}</Entry></Group>`;
    const group = `<Group><Entry>${fields}<Binary><Key>f</Key></Binary></Entry>${bin}</Group>`;
    for (const text of [
      JSON.stringify({ encrypted: false, folders: [], items }),
      `<KeePassFile><Meta><RecycleBinUUID>bin</RecycleBinUUID></Meta><Root>${group}</Root></KeePassFile>`,
    ]) {
      const { leftOut } = await read("export", text);
      assert.deepEqual(leftOut.map((one) => one.name).sort(), [shown, `${shown}: f`]);
    }
  }
});

test("a username is part of a path only if it does not look like a secret", async () => {
  const pathsWith = async (user: string) => {
    const text = `name,url,username,password\nShop,,a,b\nShop,,${user},hunter2\n,,${user},hunter2`;
    return (await read("a.csv", text)).secrets.map(({ path }) => path);
  };
  assert.deepEqual(await pathsWith("bob@host"), ["Shop", "Shop (bob@host)", "bob@host"]);
  for (const user of [`ghp_${"t4".repeat(18)}`, "t4t4-".repeat(7), "4111 1111 1111 1111", "hunter2"])
    assert.deepEqual(await pathsWith(user), ["Shop", "Shop (2)", "secret"], user);
});

test("a first column with a token in a URL is not taken for names", async () => {
  for (const url of [
    `https://${"t".repeat(40)}@host`,
    `https://host/services/T0/${"t4".repeat(12)}`,
    `hooks.example.com/services/T0/${"t4".repeat(12)}`,
    "https://host/v1?sig=hunter2",
    "Server=db Password=hunter2",
  ])
    for (const text of [`Service,Token\n${url},x`, `Name,Token,Notes\n${url},x,y`])
      await assert.rejects(read("a.csv", text), /ambiguous: first column/, text);
});

test("an ordinary URL in the first column is a name", async () => {
  const { secrets } = await read("a.csv", "Service,Token\nhttps://host/v1/login,x");
  assert.deepEqual(secrets[0]?.data, { "https://host/v1/login": "x" });
});

test("a title that repeats a secret username is not used", async () => {
  for (const [user, path] of [
    ["ghp_16C7e42F292c6912E7710c838347Ae178B4a", "x.com"],
    ["4111111111111111", "x.com"],
    ["dGhpcyBp+cyBhIHNlY3/JldA9+dG9rZW4=", "x.com"],
    ["bob@example.com", "x.com (bob@example.com)"],
  ]) {
    const row = `x.com (${user}),https://x.com/,${user},p,,`;
    const { secrets } = await read("a.csv", `Title,URL,Username,Password,Notes,OTPAuth\n${row}`);
    assert.equal(secrets[0]?.path, path);
  }
});

test("a card is not named after its number", async () => {
  const items = [{ name: "4111111111111111", card: { number: "4111111111111111" } }];
  const { secrets } = await read("a.json", JSON.stringify({ encrypted: false, folders: [], items }));
  assert.equal(secrets[0]?.path, "secret");
});

test("a card is not named after its number in another grouping", async () => {
  const items = [{ name: "Visa 4111 1111 1111 1111", card: { number: "4111111111111111" } }];
  const { secrets } = await read("a.json", JSON.stringify({ encrypted: false, folders: [], items }));
  assert.equal(secrets[0]?.path, "secret");
});

test("a card is not named after its number grouped with dots", async () => {
  const items = [{ name: "Visa 4111.1111.1111.1111", card: { number: "4111111111111111" } }];
  const { secrets } = await read("a.json", JSON.stringify({ encrypted: false, folders: [], items }));
  assert.equal(secrets[0]?.path, "secret");
});

test("API keys in the first column of a table without a header are not taken for names", async () => {
  await assert.rejects(
    readSecretFile({
      name: "a.csv",
      header: false,
      bytes: new TextEncoder().encode("key_51Made4up0Made4up0Made,2024-01-01"),
    }),
    { option: "firstColumn" },
  );
});

test("a path has no escapes that the server rejects", async () => {
  const { secrets } = await read("a.csv", "name,username,password\nQ1%2FQ2 50% a%252e,bob,p");
  assert.equal(secrets[0]?.path, "Q1-Q2 50% a-2e");
});

test("a path has no unpaired surrogate, which a URL cannot contain", async () => {
  const item = { type: 1, name: "cut \ud83d", login: { password: "p" } };
  const { secrets } = await read("a.json", JSON.stringify({ encrypted: false, folders: [], items: [item] }));
  assert.equal(secrets[0]?.path, "cut -");
});

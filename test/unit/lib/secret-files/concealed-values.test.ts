// No path, key or skipped item that an import displays contains a value that the export marks as secret.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readSecretFile } from "#lib/secret-files/read-secret-file.ts";
import { zip } from "#test/zip-archive.ts";

const PASSWORD = "Made4up/Word";

const read = (name: string, content: string | Buffer) =>
  readSecretFile({ name, bytes: new Uint8Array(Buffer.from(content as string)) });
const pathsOf = async (name: string, content: string | Buffer) =>
  (await read(name, content)).secrets.map(({ path }) => path);

const bitwarden = (items: readonly object[], folders: readonly object[] = []) =>
  JSON.stringify({ encrypted: false, folders, items });
const login = (name: string, password = "p") => ({ name, login: { password } });
const onePassword = (title: string, ...fields: readonly object[]) => {
  const items = [{ overview: { title }, details: { sections: [{ fields }] } }];
  return zip("export.data", JSON.stringify({ accounts: [{ vaults: [{ items }] }] }));
};
const keePass = (title: string, key: string) =>
  `<KeePassFile><Root><Group><Entry><String><Key>Title</Key><Value>${title}</Value></String>` +
  `<String><Key>${key}</Key><Value ProtectInMemory="True">${PASSWORD}</Value></String>` +
  "</Entry></Group></Root></KeePassFile>";

const TITLE = `db ${PASSWORD}`;
const others = Array.from({ length: 30 }, (_, at) => ({ title: "", value: { concealed: `other${at}` } }));

for (const [what, name, content] of [
  [
    "a concealed field",
    "a.1pux",
    onePassword(TITLE, ...others, { title: "Zugang", value: { concealed: PASSWORD } }),
  ],
  [
    "a card number",
    "a.1pux",
    onePassword("Karte 4111 1111 1111 1111", {
      title: "Nummer",
      value: { creditCardNumber: "4111111111111111" },
    }),
  ],
  [
    "a hidden field",
    "a.json",
    bitwarden([{ name: TITLE, fields: [{ name: "x", type: 1, value: PASSWORD }] }]),
  ],
  [
    "an earlier password",
    "a.json",
    bitwarden([{ ...login(TITLE), passwordHistory: [{ password: PASSWORD }] }]),
  ],
  ["a PIN", "a.json", bitwarden([login("Door (4711)", "4711")])],
  ["a PIN next to punctuation", "a.json", bitwarden([login("Door #4711.", "4711")])],
  ["a short password in quotes", "a.json", bitwarden([login('db "x9(k"', "x9(k")])],
  ["a short password with a symbol", "a.json", bitwarden([login("db-x9!kQ.", "x9!kQ")])],
  ["a password at which it is cut", "a.json", bitwarden([login("db Made4up&key=x", "Made4up&key=x")])],
  ["a protected field", "a.xml", keePass(TITLE, "Zugang")],
  ["a token of its row", "a.csv", `Service,User,Token\n${TITLE},,${PASSWORD}`],
] as const) {
  test(`a title that contains ${what} is stored as a value`, async () => {
    const [secret] = (await read(name, content)).secrets;
    assert.equal(secret?.path, "secret");
    assert.ok(secret.data.title);
  });
}

test("no name contains the password of another item, even a deleted one", async () => {
  const items = [
    {
      ...login(TITLE),
      folderId: "f",
      fields: [{ name: PASSWORD, value: "v" }],
      attachments: [{ fileName: `${PASSWORD}.txt` }],
    },
    { ...login("old", PASSWORD), deletedDate: "2026-01-01" },
  ];
  const { secrets, leftOut } = await read("a.json", bitwarden(items, [{ id: "f", name: TITLE }]));
  const data = { password: "p", field: "v", "field label": PASSWORD, title: TITLE, folder: TITLE };
  assert.deepEqual(secrets, [{ path: "secret", data }]);
  assert.deepEqual(
    leftOut.map(({ name }) => name),
    ["secret: ***", "old"],
  );
});

test("ordinary words and names do not rename secrets or keys", async () => {
  const items = [
    login("a", "postgres"),
    login("postgres prod"),
    login("admin page", "admin"),
    login("b", "password"),
  ];
  const { secrets } = await read("a.json", bitwarden(items));
  assert.deepEqual(
    secrets.map(({ path }) => path),
    ["a", "postgres prod", "admin page", "b"],
  );
  assert.deepEqual(secrets[3]?.data, { password: "password" });
  for (const header of ["Server,Key,Password", "App,Secret,Value"])
    assert.deepEqual(await pathsOf("a.csv", `${header}\nprod-web-01,prod-web-01,p`), ["prod-web-01"]);
});

test("the directories of a Bitwarden archive are not displayed", async () => {
  const files = ["attachments/db Made4up_Word/id.pdf", "attachments/https_bob_hunter2@host/key.pem"];
  const { leftOut } = await read("a.zip", zip("data.json", bitwarden([login(TITLE, PASSWORD)]), files));
  assert.deepEqual(
    leftOut.map(({ name }) => name),
    ["secret: id.pdf", "attachments: key.pem"],
  );
});

test("a URL in the first column is shortened to its host, and stored in full", async () => {
  const url = "https://example.com/ping/5f1c2d3e-1a2b";
  const { secrets } = await read("a.csv", `Site,Username,Password\n${url},u,p\nteam/https://host/,u,p`);
  assert.deepEqual(
    secrets.map(({ path }) => path),
    ["example.com", "team/host"],
  );
  assert.equal(secrets[0]?.data.title, url);
});

test("a long title is rejected before it is searched for each value", async () => {
  const fields = Array.from({ length: 20 }, (_, at) => ({
    name: "a username",
    value: `${"a".repeat(30)}${at}`,
  }));
  const before = process.cpuUsage();
  await assert.rejects(read("a.json", bitwarden([{ name: "a ".repeat(10_000_000), fields }])), /4,096/);
  assert.ok(process.cpuUsage(before).user < 5_000_000);
});

test("a link to another 1Password item is listed as skipped", async () => {
  const fields = [
    { title: "a", value: { string: "b" } },
    { title: "VPN", value: { reference: "id" } },
  ];
  const { leftOut } = await read("a.1pux", onePassword("db", ...fields));
  assert.deepEqual(leftOut, [{ name: "db: VPN", why: "not supported" }]);
});

// People bring their passwords and settings along, as the programs that they come from export them.
import assert from "node:assert/strict";
import { createCipheriv, createHmac, pbkdf2Sync } from "node:crypto";
import { test } from "node:test";
import { readSecretFile } from "#lib/secret-files/read-secret-file.ts";
import type { Fault, SecretFile } from "#lib/secret-files/secret-file.ts";
import { zip } from "#test/zip-archive.ts";

function read(name: string, content: string | Uint8Array, password?: string): Promise<SecretFile> {
  return readSecretFile({ name, bytes: new Uint8Array(Buffer.from(content as string)), password });
}

async function secretsOf(name: string, content: string | Uint8Array): Promise<Record<string, unknown>> {
  const { secrets } = await read(name, content);
  return Object.fromEntries(secrets.map(({ path, data }) => [path, data]));
}

async function rejects(fault: Fault, reading: Promise<SecretFile>): Promise<void> {
  await assert.rejects(reading, { name: "UnreadableFile", fault });
}

test("browsers' passwords are named after their sites, and two users of one site stay apart", async () => {
  const chrome = `name,url,username,password,note
shop.example,https://shop.example/,ann,"a,b""c","first
second"
shop.example,https://shop.example/,bob,other,
`;
  const url = "https://shop.example/";
  const expected = {
    "shop.example": { url, username: "ann", password: 'a,b"c', notes: "first\nsecond" },
    "shop.example (bob)": { url, username: "bob", password: "other" },
  };
  assert.deepEqual(await secretsOf("Chrome Passwords.csv", chrome), expected);
  // Excel saves it with semicolons, and as UTF-16 when asked for Unicode.
  const saved = `sep=;\n${chrome.replace('"a,b""c"', '"a;b""c"').replaceAll(",", ";").replaceAll("\n", "\r\n")}`;
  const utf16 = Buffer.concat([Buffer.from([0xff, 0xfe]), Buffer.from(saved, "utf16le")]);
  assert.deepEqual(Object.keys(await secretsOf("Chrome Passwords.csv", utf16)), Object.keys(expected));
  const cut = `name;url;password\nsite;;"${"x".repeat(50_000)}`;
  await assert.rejects(secretsOf("cut.csv", cut), /needs quotes: line 2/);
  const firefox = `"url","username","password","httpRealm","formActionOrigin","guid","timeCreated"
"https://mail.example.org","ann","pw",,"https://mail.example.org","{a1}","1700000000000"
`;
  assert.deepEqual(await secretsOf("logins.csv", firefox), {
    "mail.example.org": { url: "https://mail.example.org", username: "ann", password: "pw" },
  });
});

test("KeePassXC's groups become folders, and its recycle bin stays behind", async () => {
  const table = `"Group","Title","Username","Password","URL","Notes","TOTP","Icon","Last Modified","Created"
"Passwords/Web","Forum","me","p;w","forum.example","","","0","2026-01-01T00:00:00Z","2026-01-01T00:00:00Z"
"Passwords/Papierkorb","Old","me","gone","","","","0","2026-01-01T00:00:00Z","2026-01-01T00:00:00Z"
`;
  const { format, secrets, leftOut } = await read("db.csv", table);
  assert.equal(format, "KeePassXC");
  assert.deepEqual(secrets, [
    { path: "Web/Forum", data: { username: "me", password: "p;w", url: "forum.example" } },
  ]);
  assert.deepEqual(leftOut, [{ name: "Old", why: "deleted" }]);
});

test("KeePass' XML gives its entries without their old versions, attachments and what was deleted", async () => {
  const entry = (values: Record<string, string>): string =>
    Object.entries(values)
      .map(
        ([key, value]) => `<String><Key>${key}</Key><Value ProtectInMemory="True">${value}</Value></String>`,
      )
      .join("\n");
  const xml = `\ufeff<?xml version="1.0" encoding="utf-8" standalone="yes"?>
<KeePassFile><Meta><RecycleBinUUID>Ymlu</RecycleBinUUID></Meta><Root><Group><UUID>cg==</UUID><Name>Database</Name><Notes />
<Entry>${entry({ Title: "Portal", UserName: "juno", Password: "p&quot;w&#x21;", Badge: "<![CDATA[4<7]]>" })}
<Binary><Key>scan.pdf</Key><Value Ref="0" /></Binary><History><Entry>${entry({ Title: "Old" })}</Entry></History></Entry>
<Group><UUID>Ymlu</UUID><Name>Bin</Name><Entry>${entry({ Title: "Trashed", Password: "x" })}</Entry></Group>
</Group></Root></KeePassFile>`;
  const { secrets, leftOut } = await read("db.xml", xml);
  assert.deepEqual(secrets, [{ path: "Portal", data: { username: "juno", password: 'p"w!', Badge: "4<7" } }]);
  assert.deepEqual(leftOut, [
    { name: "Portal: scan.pdf", why: "attachment" },
    { name: "Trashed", why: "deleted" },
  ]);
  await rejects("not valid", read("db.xml", xml.replace("</Root>", "")));
  await rejects("KeePass database", read("db.kdbx", Buffer.from("03d9a29a67fb4bb5", "hex")));
});

const VAULT = {
  encrypted: false,
  folders: [{ id: "f1", name: "Servers/Web" }],
  items: [
    {
      ...{
        id: "1",
        folderId: "f1",
        type: 1,
        name: "Proxy",
        notes: null,
        deletedDate: null,
        collectionIds: null,
      },
      fields: [
        { name: "port", value: "8443", type: 0, linkedId: null },
        { name: "again", value: null, type: 3, linkedId: 100 },
      ],
      login: {
        uris: [{ match: null, uri: "https://a.example" }],
        username: "admin",
        password: "s3",
        totp: null,
      },
    },
    { id: "2", folderId: null, type: 2, name: "Plan", notes: "A note", secureNote: { type: 0 } },
    { id: "3", folderId: null, type: 1, name: "Gone", deletedDate: "2026-01-01T00:00:00Z", login: {} },
  ],
};
const PROXY = { url: "https://a.example", username: "admin", password: "s3", port: "8443" };

test("Bitwarden's folders and own fields are kept, and deleted items named", async () => {
  const { secrets, leftOut } = await read("bitwarden_export.json", JSON.stringify(VAULT));
  assert.deepEqual(secrets, [
    { path: "Servers/Web/Proxy", data: PROXY },
    { path: "Plan", data: { notes: "A note" } },
  ]);
  assert.deepEqual(leftOut, [{ name: "Gone", why: "deleted" }]);
  const table = `folder,favorite,type,name,notes,fields,reprompt,login_uri,login_username,login_password,login_totp
Servers/Web,,login,Proxy,,"port: 8443",0,https://a.example,admin,s3,
`;
  assert.deepEqual(await secretsOf("bitwarden_export.csv", table), { "Servers/Web/Proxy": PROXY });
});

/** As Bitwarden encrypts an export with a password, by PBKDF2. */
function locked(text: string, password: string): string {
  const salt = "ABEiM0RVZneImaq7zN3u/w==";
  const master = pbkdf2Sync(password, salt, 5000, 32, "sha256");
  const keyFor = (use: string): Buffer => createHmac("sha256", master).update(`${use}\u0001`).digest();
  const seal = (plain: string): string => {
    const iv = Buffer.alloc(16, 7);
    const cipher = createCipheriv("aes-256-cbc", keyFor("enc"), iv);
    const sealed = Buffer.concat([cipher.update(plain), cipher.final()]);
    const mac = createHmac("sha256", keyFor("mac")).update(iv).update(sealed).digest();
    return `2.${[iv, sealed, mac].map((part) => part.toString("base64")).join("|")}`;
  };
  const header = { encrypted: true, passwordProtected: true, salt, kdfType: 0, kdfIterations: 5000 };
  return JSON.stringify({ ...header, encKeyValidation_DO_NOT_EDIT: seal("a-guid"), data: seal(text) });
}

test("an encrypted export of Bitwarden opens with its password", async () => {
  const file = locked(JSON.stringify(VAULT), "correct horse");
  assert.equal((await read("export.json", file, "correct horse")).secrets.length, 2);
  await rejects("needs a password", read("export.json", file));
  await rejects("wrong password", read("export.json", file, "wrong"));
  const ofAccount = { encrypted: true, encKeyValidation_DO_NOT_EDIT: "2.a|b|c", folders: [], items: [] };
  await rejects("encrypted for one account", read("export.json", JSON.stringify(ofAccount)));
  const byArgon = JSON.stringify({ ...JSON.parse(file), kdfType: 1 });
  await rejects("encrypted with Argon2", read("export.json", byArgon, "correct horse"));
});

test("1Password's vaults become folders, with all fields of their items", async () => {
  const login = [
    { value: "ann", name: "user", fieldType: "T", designation: "username" },
    { value: "pw", name: "pass", fieldType: "P", designation: "password" },
  ];
  const fields = [
    { title: "PIN", value: { concealed: "12345" } },
    { title: "since", value: { date: 1_600_000_000 } },
    { title: "mail", value: { email: { email_address: "a@example.org", provider: null } } },
  ];
  const items = [
    {
      state: "active",
      details: { loginFields: login, notesPlain: "", sections: [{ title: "More", fields }] },
      overview: { title: "Web", url: "https://web.example" },
    },
    { details: { documentAttributes: { fileName: "plan.pdf" } }, overview: { title: "Plan" } },
  ];
  const data = { accounts: [{ vaults: [{ attrs: { name: "Team/IT" }, items }] }] };
  const { secrets, leftOut } = await read("export.1pux", zip("export.data", JSON.stringify(data)));
  const own = { PIN: "12345", since: "2020-09-13", mail: "a@example.org" };
  assert.deepEqual(secrets, [
    { path: "Team-IT/Web", data: { username: "ann", password: "pw", url: "https://web.example", ...own } },
  ]);
  assert.deepEqual(leftOut, [{ name: "Plan: plan.pdf", why: "attachment" }]);
  await rejects("spreadsheet", read("passwords.xlsx", zip("[Content_Types].xml", "x")));
});

test("an Enpass export is not read as Bitwarden's", async () => {
  const file = {
    folders: [],
    items: [{ title: "Web", note: "kept", fields: [{ label: "PIN", value: "1" }] }],
  };
  assert.match(JSON.stringify((await read("enpass.json", JSON.stringify(file))).secrets), /kept/);
});

function onePassword(details: object, title = "DB") {
  const items = [{ details, overview: { title } }];
  return read("export.1pux", zip("export.data", JSON.stringify({ accounts: [{ vaults: [{ items }] }] })));
}

test("1Password fields with the same name keep the titles of their sections", async () => {
  const sections = ["Prod", "Dev"].map((title) => ({
    title,
    fields: [{ title: "password", value: { concealed: `${title}-pw` } }],
  }));
  const { secrets } = await onePassword({ sections });
  assert.deepEqual(secrets[0]?.data, { "Prod password": "Prod-pw", "Dev password": "Dev-pw" });
});

test("a title is not displayed if it contains the password or card number of a section", async () => {
  for (const [name, concealed] of Object.entries({ password: "Sup3rSecret", number: "4111111111111111" })) {
    const sections = [
      { title: "Prod", fields: [{ title: name, value: { concealed: "other" } }] },
      { title: "Dev", fields: [{ title: name, value: { concealed } }] },
    ];
    const { secrets } = await onePassword({ sections }, `DB ${concealed}`);
    assert.deepEqual([secrets[0]?.path, secrets[0]?.data.title], ["secret", `DB ${concealed}`]);
  }
});

test("a long name that many items repeat is limited", async () => {
  const long = "s".repeat(4000);
  const rows = Array.from({ length: 20_000 }, (_, at) => `n${at},p,v,\n`).join("");
  await rejects("exceeds a limit", read("a.csv", `name,password,${long},notesPlain\n${rows}`));
  const files = Array(20_000).fill({ value: { file: { fileName: "a" } } });
  await rejects("exceeds a limit", onePassword({ sections: [{ fields: files }] }, long));
  const sections = [long, "Dev"].map((title) => ({
    title,
    fields: [{ title: "k", value: { string: "v" } }],
  }));
  const { secrets } = await onePassword({ sections });
  assert.deepEqual(Object.keys(secrets[0]?.data ?? {}), [`${long.slice(0, 64)} k`, "Dev k"]);
});

test("the name of a skipped attachment has no control characters", async () => {
  const { leftOut } = await onePassword({ documentAttributes: { fileName: "a\x1b[2Jb" } });
  assert.equal(leftOut[0]?.name, "DB: a-[2Jb");
});

test("settings stay as they are written, and a file without names of secrets gives its own", async () => {
  const yaml = "shop:\n  port: 0123\n  version: 1.10\nci/registry:\n  token: abc\n";
  assert.deepEqual(await secretsOf("all.yaml", yaml), {
    shop: { port: "0123", version: "1.10" },
    "ci/registry": { token: "abc" },
  });
  assert.deepEqual(await secretsOf(".env", "export A=1\rB='two words'\r"), {
    env: { A: "1", B: "two words" },
  });
  assert.deepEqual(await secretsOf("db.csv", "Name;Value\nuser;web\npassword;a,b\n"), {
    db: { user: "web", password: "a,b" },
  });
  const { secrets, leftOut } = await read("all.json", '{"a/b":{"n":12345678901234567890,"e":""},"x":"y"}');
  assert.equal(JSON.stringify(secrets[0]?.data), '{"n":12345678901234567890,"e":""}');
  assert.deepEqual([secrets[1], leftOut], [{ path: "all", data: { x: "y" } }, []]);
  await rejects("not valid", read("all.json", '{"a": '));
  await rejects("nothing in it", read("empty.env", "# nothing\n"));
});

test("YAML that would overflow the stack exceeds the nesting limit", async () => {
  const bytes = new TextEncoder().encode(`a: {${"b: ".repeat(20_000)}c}`);
  await assert.rejects(readSecretFile({ name: "a.yaml", bytes }), /exceeds a limit.*64/);
});

test("import stores YAML nulls as null, unless they are quoted or keys", async () => {
  const { secrets } = await read("a.yaml", "a: null\nb: ~\nc: 'null'\nnull: d");
  assert.deepEqual(secrets[0]?.data, { a: null, b: null, c: "null", null: "d" });
});

test("import ignores empty YAML documents", async () => {
  const { secrets } = await read("a.yaml", "---\n# Source: a\n---\na: 1\n---\n");
  assert.deepEqual(secrets, [{ path: "a", data: { a: "1" } }]);
});

test("import names YAML lines on which a comment may cut a value", async () => {
  const { warnings } = await read("a.yaml", "a: 'x' # note\nb: Made #4up\nc: y\n  # note\n");
  assert.deepEqual(warnings, [{ line: 2, about: "comment" }]);
});

test("import names a comment that may turn a YAML password into null", async () => {
  const { warnings } = await read("a.yaml", "a: ~ #rest\n");
  assert.deepEqual(warnings, [{ line: 1, about: "comment" }]);
});

const SOPS_VALUE = "ENC[AES256_GCM,data:ab==,iv:YY=,tag:UQ=,type:str]";
for (const [name, text] of [
  ["a.properties", `A=${SOPS_VALUE}\nsops_mac=${SOPS_VALUE}`],
  ["spaced.json", `{ "a" : "${SOPS_VALUE}", "sops" : { "mac" : "${SOPS_VALUE}" } }`],
  ["a.env", `A=${SOPS_VALUE}\nsops_mac=${SOPS_VALUE}`],
  ["a.yaml", `a: ${SOPS_VALUE}\nsops:\n  mac: ${SOPS_VALUE}`],
  ["a.json", JSON.stringify({ a: SOPS_VALUE, sops: { mac: SOPS_VALUE } })],
  ["k8s.yaml", `apiVersion: v1\nkind: Secret\nstringData:\n  a: ${SOPS_VALUE}\nsops:\n  mac: ${SOPS_VALUE}`],
] as const)
  test(`${name} is rejected if SOPS has encrypted it`, () =>
    rejects("encrypted with SOPS", read(name, text)));

test("a JSON key above the limit is rejected", () =>
  rejects("exceeds a limit", read("a.json", `{"${"a".repeat(4097)}":1}`)));

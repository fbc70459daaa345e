// An import never changes or drops a value silently, and never displays one.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readSecretFile } from "#lib/secret-files/read-secret-file.ts";
import type { ReadOptions, SecretFile } from "#lib/secret-files/secret-file.ts";
import { zip } from "#test/zip-archive.ts";

function read(name: string, content: string | Buffer, options: ReadOptions = {}): Promise<SecretFile> {
  return readSecretFile({ ...options, name, bytes: new Uint8Array(Buffer.from(content as string)) });
}

const CONN = "Server=db;Database=shop;User Id=app;Password=made-up";
const PEM = "-----BEGIN KEY-----\nAAAA\nbbb=\n-----END KEY-----";
const KEEPASS = '"Account","Login Name","Password","Web Site","Comments"\r\n';
const BITWARDEN =
  "folder,favorite,type,name,notes,fields,reprompt,login_uri,login_username,login_password,login_totp\n";
const keePassXml = (group: string): string =>
  `<KeePassFile><Root><Group>${group}</Group></Root></KeePassFile>`;
const bitwarden = (item: object): string =>
  JSON.stringify({ folders: [], items: [{ name: "a", type: 1, ...item }] });

const DATA = { header: false };

const READ: readonly (readonly [string, string, string, object, ReadOptions?])[] = [
  [
    "a Bitwarden custom field with the name of a column",
    "a.csv",
    `${BITWARDEN},,login,a,,"password: custom\nport: 1",0,,,real,`,
    { a: { password: "real", "password 2": "custom", port: "1" } },
  ],
  [
    "a multiline Bitwarden custom field",
    "a.csv",
    `${BITWARDEN},,login,a,,"config: a\nb\nsecret: c",0,,,real,`,
    { a: { password: "real", fields: "config: a\nb\nsecret: c" } },
  ],
  [
    "a Bitwarden custom field with an indented line",
    "a.csv",
    `${BITWARDEN},,login,a,,"config: db:\n  secret: c",0,,,real,`,
    { a: { password: "real", fields: "config: db:\n  secret: c" } },
  ],
  [
    "a Bitwarden custom field with a colon in its name",
    "a.csv",
    `${BITWARDEN},,login,a,,"pin: 1\nhost:port: db:5432",0,,,real,`,
    { a: { password: "real", fields: "pin: 1\nhost:port: db:5432" } },
  ],
  [
    "a KeePass custom field with the name of a standard one",
    "a.xml",
    keePassXml(
      `<Entry>${[
        ["Title", "a"],
        ["password", "custom"],
        ["Password", "real"],
      ]
        .map(([key, value]) => `<String><Key>${key}</Key><Value>${value}</Value></String>`)
        .join("")}</Entry>`,
    ),
    { a: { password: "real", "password 2": "custom" } },
  ],
  ["a quote within an unquoted cell", "a.csv", 'key,value\nP,ab"cd"', { a: { P: 'ab"cd"' } }],
  ["a quoted cell after a space", "a.csv", 'key, value\nP, "ab,cd"', { a: { P: "ab,cd" } }],
  [
    "two columns of one role",
    "a.csv",
    "account,name,id,password\n12,C,7,p",
    { C: { account: "12", id: "7", password: "p" } },
  ],
  ["semicolons in a value", "a.csv", `key,value\nC,${CONN}`, { a: { C: CONN } }],
  [
    "semicolons in values without a header",
    "a.csv",
    `S,${CONN}\nM,${CONN}`,
    { a: { S: CONN, M: CONN } },
    DATA,
  ],
  ["commas in a .tsv file", "a.tsv", "dn\tcn=a,dc=b,dc=c", { a: { dn: "cn=a,dc=b,dc=c" } }, DATA],
  ["a delimiter after every row", "a.csv", "key,value\nA,1,\nB,2,", { a: { A: "1", B: "2" } }],
  [
    "pairs that start with a user name",
    "a.csv",
    "username,bob\npassword,p",
    { a: { username: "bob", password: "p" } },
    DATA,
  ],
  ["pairs that start with a variable", "a.csv", "DB_USER,app\nB,p", { a: { DB_USER: "app", B: "p" } }, DATA],
  [
    "secrets in the first column",
    "a.csv",
    "Secret,Service,Notes\ns,m,n",
    { a: { Secret: "s", Service: "m", Notes: "n" } },
    { firstColumn: "values" },
  ],
  [
    "keys in the first column",
    "a.csv",
    "Key,Service,Notes\ns,m,n",
    { a: { Key: "s", Service: "m", Notes: "n" } },
    { firstColumn: "values" },
  ],
  [
    "keys with names",
    "a.csv",
    "Key,Name,Created\ns,n,1",
    { n: { Key: "s", Name: "n", Created: "1" } },
    { firstColumn: "values" },
  ],
  [
    "secrets with IDs",
    "a.csv",
    "Secret,Name,ID\ns,n,1",
    { n: { Secret: "s", Name: "n", ID: "1" } },
    { firstColumn: "values" },
  ],
  ["URLs in the first column", "a.csv", "URL,User,Notes\ns,u,n", { a: { URL: "s", User: "u", Notes: "n" } }],
  ["an abbreviated password", "a.csv", "PW,Host,User\ns,h,u", { a: { PW: "s", Host: "h", User: "u" } }],
  ["keys with values", "a.csv", "Key,Value,Owner\nk,s,o", { k: { Value: "s", Owner: "o" } }],
  [
    "keys per environment",
    "a.csv",
    "Key,Dev,Prod\nk,1,2",
    { k: { Dev: "1", Prod: "2" } },
    { header: true, firstColumn: "names" },
  ],
  ["a later name column", "a.csv", "Notes,Name,Token\nx,n,s", { n: { Notes: "x", Name: "n", Token: "s" } }],
  ["a delimiter after the header too", "a.csv", "key,value,\nA,1,\nB,,", { a: { A: "1", B: "" } }],
  ["names of secrets", "a.csv", "Secret Name,Secret Value\nA,1", { a: { A: "1" } }, { header: true }],
  [
    "pairs that start with a password",
    "a.csv",
    "DB_PASSWORD,p4\nDB_USER,u",
    { a: { DB_PASSWORD: "p4", DB_USER: "u" } },
  ],
  [
    "values without a header",
    "a.csv",
    "s,n",
    { a: { "column 1": "s", "column 2": "n" } },
    { header: false, firstColumn: "values" },
  ],
  [
    "Kubernetes Secrets of several namespaces",
    "a.json",
    JSON.stringify({
      apiVersion: "v1",
      kind: "SecretList",
      items: ["prod", "dev"].map((namespace) => ({
        metadata: { name: "db", namespace },
        data: { p: btoa(namespace) },
      })),
    }),
    { "prod/db": { p: "prod" }, "dev/db": { p: "dev" } },
  ],
  ["names in a column named secret", "a.csv", "secret,value\nA,1", { a: { A: "1" } }],
  ["an empty value", "a.csv", "A,\nB,1", { a: { A: "", B: "1" } }, DATA],
  ["a carriage return in a cell", "a.csv", 'A,1\nB,"x\r\ny"', { a: { A: "1", B: "x\r\ny" } }, DATA],
  ["a carriage return in a Windows file", "a.csv", 'A,1\r\nB,"x\ry"', { a: { A: "1", B: "x\ry" } }, DATA],
  ["pipes as the delimiter", "a.csv", "key|value\nA|b,c", { a: { A: "b,c" } }],
  ["a directory with a final backslash", "a.env", "A=C:\\a\\\nB=1", { a: { A: "C:\\a\\", B: "1" } }],
  [
    "values that are no shell code",
    "a.env",
    "export A=x?a=1&b=2 # note\nexport B='c; d'\nC=-Xmx1g -Da=b;\nexport =a b",
    { a: { A: "x?a=1&b=2", B: "c; d", C: "-Xmx1g -Da=b;", export: "a b" } },
  ],
  ["a bare variable after a key", "a.env", `A=${"Ab".repeat(32)}\nHOME`, { a: { A: "Ab".repeat(32) } }],
  ["a quoted cell with a final backslash", "a.csv", 'key,value\nA,"C:\\"\nB,x', { a: { A: "C:\\", B: "x" } }],
  ["an escaped quote after a drive letter", "a.env", 'A="c:\\"\\n"', { a: { A: 'c:"\n' } }],
  ["plain Java properties", "a.properties", "db.url = jdbc:x", { a: { "db.url": "jdbc:x" } }],
  ["a title row", "a.csv", "Ours,,\npath,host,token\nx/y,h,t", { "x/y": { host: "h", token: "t" } }],
  ["comments above a table", "a.csv", "# one, two\nkey,value\nA,1", { a: { A: "1" } }],
  [
    "an AWS key file",
    "a.csv",
    "Access key ID,Secret access key\nI,s",
    { a: { "Access key ID": "I", "Secret access key": "s" } },
  ],
  ["KeePass 2 escapes", "a.csv", `${KEEPASS}"m","","a\\\\b\\"c","",""`, { m: { password: 'a\\b"c' } }],
  [
    "credentials in a URL",
    "a.csv",
    "url,password\nhttps://tok@h/,p",
    { h: { url: "https://tok@h/", password: "p" } },
  ],
  [
    "a table declared headerless",
    "a.csv",
    "m,ann,p",
    { m: { "column 2": "ann", "column 3": "p" } },
    { header: false },
  ],
  ["a declared delimiter", "a.csv", "key, value\nA, b", { a: { A: "b" } }, { delimiter: ", " }],
  [
    "backslashes",
    "a.env",
    'A="ab\\cd\\9z"\nB="C:\\Users\\me"',
    { a: { A: "ab\\cd\\9z", B: "C:\\Users\\me" } },
  ],
  ["a comma in a comment", "a", "# x, y\nset -a\nH=one,two", { a: { H: "one,two" } }],
  ["an unquoted PEM key", "a.env", `K=${PEM}\nB=1`, { a: { K: PEM, B: "1" } }],
  ["a variant of .env", ".env.Production", "A=1", { "env.Production": { A: "1" } }],
  [
    "merge keys",
    "a.yml",
    "d: &d\n  p: s\n  q: 1\ne:\n  q: 2\n  <<: *d",
    { d: { p: "s", q: "1" }, e: { p: "s", q: "2" } },
  ],
  [
    "a Kubernetes Secret",
    "a.yml",
    "apiVersion: v1\nkind: Secret\nmetadata: {name: db}\ndata: {p: aGk=}",
    { db: { p: "hi" } },
  ],
  [
    "a new Bitwarden item type",
    "a.json",
    bitwarden({ bankAccount: { pin: "4711" } }),
    { a: { pin: "4711" } },
  ],
];

for (const [what, name, content, expected, options] of READ) {
  test(`import reads ${what}`, async () => {
    const { secrets } = await read(name, content, options);
    assert.deepEqual(Object.fromEntries(secrets.map(({ path, data }) => [path, data])), expected);
  });
}

const ALIASES = Array.from({ length: 30 }, (_, at) => `a${at + 1}: &a${at + 1} [*a${at}, *a${at}]`).join(
  "\n",
);
const TOO_DEEP = "exceeds a limit: 64 levels of nesting";

const REJECTED: readonly (readonly [string, string, string, string])[] = [
  ["more cells than columns", "a.csv", "key,value\nP,ab,cd", "needs quotes: line 2"],
  ["a quote escaped with a backslash", "a.csv", 'key,value\nP,"ab\\"cd"', "needs quotes: line 2"],
  [
    "unescaped quotes in a multiline cell",
    "a.csv",
    'name,user,notes\nA,u,"a "b"\nsecret,c"',
    "needs quotes: line 2",
  ],
  ["a file that ends within quotes", "a.csv", 'key,value\nA,b\nP,"ab\nsecret,c', "needs quotes: line 3"],
  ["more cells than columns in a login", "a.csv", "name,password\n\nP,ab,cd", "needs quotes: line 3"],
  ["a value that ends in the delimiter", "a.csv", "key,value\nP,ab,\nX,y", "needs quotes: line 2"],
  ["an only value that ends in the delimiter", "a.csv", "name,password\nP,ab,", "needs quotes: line 2"],
  ["more delimiters than other rows have", "a.csv", "key,value\nX,y,\nP,ab,,", "needs quotes: line 3"],
  ...[
    "password,secret",
    "API Token,Vendor",
    "API_TOKEN,Account 2",
    "Kennwort,Dienst",
    "PIN,Card #",
    "Password,",
    "API Key,Env1",
    "Webhook,2027",
  ].map((row) => [`the first row ${row}`, "a.csv", `${row}\nMade4up,x`, "ambiguous: header"] as const),
  ...[
    "Key,Name,Created",
    "Key,Secret",
    "Key,Value,Name",
    "Key,Secret,Name",
    "Secret,Name,ID",
    "Code,Service,Notes",
    "API Key,Value,Notes",
  ].map((row) => [`the header ${row}`, "a.csv", `${row}\nMade4up,x`, "ambiguous: first column"] as const),
  ["a value under an unnamed last column", "a.csv", "name,value,\nA,x,\nB,ab,cd", "needs quotes: line 3"],
  [
    "a URL with a password as a name",
    "a.csv",
    "Database,User,Notes\npg://a:b@db/x,u,n",
    "ambiguous: first column",
  ],
  [
    "a card number as a name",
    "a.csv",
    "Card,Password,Notes\n4111 1111 1111 1111,p,n",
    "ambiguous: first column",
  ],
  ["a URL-safe key", "key.txt", "AbCd-efgh_ijklMNOPqrstuvwxyz0123456789ABCDE=", "needs quotes: line 1"],
  ["a short key", "key.txt", "c2VjcmV0cGFzc3dvcmQ=", "needs quotes: line 1"],
  ["a pair that may be a header", "a.csv", "key,Made4up", "ambiguous: header"],
  ["two plausible delimiters", "a.csv", "A,b;c\nD,e;f", "ambiguous: delimiter"],
  ["text that may be CSV or .env", "a.txt", "a,b\nC=d", "ambiguous: format"],
  ["a path with an escape", "a.env", 'A="C:\\Users\\ron"', "needs quotes: line 1"],
  ["an unclosed quote", "a.env", 'A=1\nB="x\nC="y"', "needs quotes: line 2"],
  ["wrapped base64", "a.env", `A=${"Ab".repeat(32)}\nMade4up=`, "needs quotes: line 2"],
  ...["`a\nb=c", "$'a'", "<<EOT\nb=c\nEOT", '{\n"b": 1\n}', "a\\\n  b"].map(
    (value) =>
      [`the .env value ${JSON.stringify(value)}`, "a.env", `A=${value}`, "needs quotes: line 1"] as const,
  ),
  ["a GitHub Actions block", "a.env", "A=1\nB<<EOF\nA=2\nEOF", "needs quotes: line 2"],
  ["indented base64", "a.env", "A=x\n  bWFkZS11cC1wYXNzd29yZA== ", "needs quotes: line 2"],
  ["wrapped base64 without padding", "a.env", `A=${"Ab".repeat(32)}\nMade4upX`, "needs quotes: line 1"],
  [
    "an escaped quote at the end of a line",
    "a.csv",
    'key,value\nP,"ab\\"\nsecret,c"',
    "needs quotes: line 3",
  ],
  ["a file with only a token", "token.txt", "bWFkZS11cC1wYXNzd29yZA==", "needs quotes: line 1"],
  ["a password after a colon", "a.csv", "db:5432:shop:app:made;up", "ambiguous: header"],
  ["a TOML escape", "a.toml", 'p = "Made\\u0034up"', "ambiguous: format"],
  ["an INI comment after a value", "a.ini", "p = Made4up ; note", "ambiguous: format"],
  ["an INI comment in a .cfg file", "a.cfg", "p = Made4up ; note", "ambiguous: format"],
  ["a Terraform escape", "a.tfvars", 'p = "Made$$\x7b4up}"', "ambiguous: format"],
  ["a Terraform block comment", "a.tfvars", 'p = "new"\n/*\np = "old"\n*/', "ambiguous: format"],
  ["a continued line in double quotes", "a.env", 'A="Made\\\n4up"', "needs quotes: line 1"],
  ["XML of another application", "a.xml", "<configuration/>", "unknown"],
  ["INI sections", "a.ini", "; x\n[a]\np=1\n[b]\np=2", "has sections: line 2"],
  ["a YAML tag", "a.yaml", "p: !Made4up", "needs quotes: line 1 has an unknown tag, which starts with !"],
  ["a YAML alias", "a.yaml", "p: *Made4up", "needs quotes: line 1 has an unknown alias, which starts with *"],
  ["YAML braces", "a.yaml", "p: {Made4up}", "needs quotes: line 1 has a mapping without a name or value"],
  ["a tab in YAML", "a.yaml", "a:\n\tp: 1", "not valid: line 2 is indented with a tab instead of spaces"],
  ["an unclosed JSON comment", "a.json", '/* {"a": 1}', "not valid"],
  ["invalid base64", "a.yaml", "apiVersion: v1\nkind: Secret\ndata:\n  p: x!", "not valid: base64 in a: p"],
  ["a duplicate YAML key", "a.yaml", "a: 1\na: 2", "duplicate key: line 2"],
  ["a JSON list", "a.json", '[{"a":1}]', "list"],
  ["an invalid entity", "a.xml", keePassXml("&#99999999;"), "not valid: line 1"],
  ["a bare ampersand", "a.xml", keePassXml("\npass&word"), "not valid: line 2"],
  ["two XML documents", "a.xml", `${keePassXml("")}\n${keePassXml("")}`, "not valid: line 2"],
  ["a defined entity", "a.xml", `<!DOCTYPE a [<!ENTITY b "c">]>${keePassXml("&b;")}`, "not valid: line 1"],
  ["XML one level too deep", "a.xml", `${"<a>".repeat(65)}${"</a>".repeat(65)}`, TOO_DEEP],
  ["too many tags", "a.xml", "<".repeat(2_000_001), "exceeds a limit: 2,000,000 XML tags and attributes"],
  [
    "an encrypted value",
    "a.xml",
    keePassXml('<Entry><String><Key>Password</Key><Value Protected="True">AA==</Value></String></Entry>'),
    "KeePass database",
  ],
  ["deep XML", "a.xml", keePassXml("<Group>".repeat(50_000)), TOO_DEEP],
  ["deep JSON", "a.json", '{"a":'.repeat(50_000), TOO_DEEP],
  ["deep YAML", "a.yaml", `a: ${"[".repeat(100)}${"]".repeat(100)}`, TOO_DEEP],
  ["a YAML alias of itself", "a.yaml", "a: &a [*a]", TOO_DEEP],
  ["nested YAML aliases", "a.yaml", `a0: &a0 [x]\n${ALIASES}`, "exceeds a limit: 2,000,000 values"],
];

for (const [what, name, content, message] of REJECTED) {
  test(`import rejects ${what}`, () =>
    assert.rejects(read(name, content), { name: "UnreadableFile", message }));
}

test("import names what it leaves out", async () => {
  const leftOut = async (name: string, content: string | Buffer) => (await read(name, content)).leftOut;
  assert.deepEqual(await leftOut("a.env", "A=1\nA=2"), [{ name: "line 1", why: "set again later" }]);
  const rows = "Group,Title,Username,Password,Last Modified\nDb,a,u,{REF:P@I:46C9},\nDb/Cestino,b,u,p,";
  assert.deepEqual(await leftOut("a.csv", rows), [
    { name: "a: password", why: "not supported" },
    { name: "b", why: "deleted" },
  ]);
  const archive = zip("data.json", bitwarden({ notes: "n" }), ["attachments/a/id.pdf"]);
  assert.deepEqual(await leftOut("a.zip", archive), [{ name: "a: id.pdf", why: "attachment" }]);
});

// With quadratic parsing, each of these takes minutes and exceeds the test timeout.
const LARGE: readonly (readonly [string, () => string, number])[] = [
  ["spaces.env", () => `A=x${" ".repeat(1_000_000)}y`, 1],
  ["quoted.env", () => `A="${"x".repeat(20_000_000)}"`, 1],
  ["titles.csv", () => `name,password\n${"same,p\n".repeat(50_000)}`, 50_000],
  ["keys.csv", () => "same_key,p1\n".repeat(50_000), 1],
  ["many.yaml", () => Array.from({ length: 20_000 }, (_, at) => `s${at}:\n  p: x\n`).join(""), 20_000],
];

for (const [name, content, count] of LARGE) {
  test(`import reads a large ${name}`, async () =>
    assert.equal((await read(name, content())).secrets.length, count));
}

test("-first-column does not import the recycle bin of a known export", async () => {
  const rows = "Group,Title,Username,Password,Last Modified\nDb,a,u,p,\nDb/Recycle Bin,b,u,p,";
  assert.deepEqual((await read("a.csv", rows, { firstColumn: "names" })).leftOut, [
    { name: "b", why: "deleted" },
  ]);
});

test("a 1Password form field does not take the name of the designated password", async () => {
  const loginFields = [
    { name: "password", value: "other" },
    { name: "pw", designation: "password", value: "real" },
  ];
  const items = [{ overview: { title: "a" }, details: { loginFields } }];
  const archive = zip("export.data", JSON.stringify({ accounts: [{ vaults: [{ items }] }] }));
  const { secrets } = await read("a.1pux", archive);
  assert.deepEqual(secrets[0]?.data, { password: "real", "password 2": "other" });
});

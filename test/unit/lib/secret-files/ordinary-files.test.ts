// A valid file imports without options, and means what its standard parser says.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readSecretFile } from "#lib/secret-files/read-secret-file.ts";

const secret = (name: string) =>
  `---\napiVersion: v1\nkind: Secret\nmetadata: {name: ${name}}\nstringData: {p: x}\n`;

const FILES: readonly (readonly [name: string, text: string, secrets: object, warnings?: string])[] = [
  ["a.env", "A=1 # note\nB= #optional", { a: { A: "1", B: "" } }, "1 comment,2 comment"],
  ["a.env", 'A=`it\'s\n"b"`\nexport B=c d', { a: { A: 'it\'s\n"b"', B: "c d" } }, "1 shell,3 shell"],
  ["a.env", 'A="C:\\Users\\tom"', { a: { A: "C:\\Users\\tom" } }],
  ["a.properties", "u=a\\:b\nh[0]=\xfc", { a: { u: "a:b", "h[0]": "ü" } }],
  ["a.properties", 'p="x"\ndb.user app', { a: { p: '"x"', "db.user": "app" } }, "1 literal,2 separator"],
  ["a.properties", "export A=1\nexport B='x'", { a: { A: "1", B: "x" } }],
  ["a.properties", "  export db.user = app", { a: { "db.user": "app" } }],
  ["a.properties", "; login\\\nu=a\\\n  ;b\n  ;;", { a: { u: "a;b" } }],
  ["a.json", '// a\n{"M": {"u": "//,}", /* " */},}', { M: { u: "//,}" } }],
  ["a.json", '{"a": "1",\n"\\u0061": "2"}', { a: { a: "2" } }, "2 repeated"],
  ["a.yaml", "p: #later\nu: &user app", { a: { p: "", u: "app" } }, "1 comment,2 anchor"],
  ["a.yaml", secret("one") + secret("two"), { one: { p: "x" }, two: { p: "x" } }],
  [
    "a.yaml",
    "db: {p: a}\n---\nspring.profiles: prod\ndb: {p: b}\n---\ndb: {p: c}",
    {
      db: { p: "a" },
      "prod/db": { p: "b" },
      "prod/a": { "spring.profiles": "prod" },
      "document 3/db": { p: "c" },
    },
  ],
  ["a.csv", "key, value\nA, b", { a: { A: "b" } }, "1 padding"],
  ["a.csv", "Key,Dev,Prod\nDB_HOST,a,b", { DB_HOST: { Dev: "a", Prod: "b" } }],
  ["a.csv", '"Name","Site","Notes"\n"m","s","","a;b"', { m: { Site: "s", "column 4": "a;b" } }],
];

for (const [name, text, secrets, warnings = ""] of FILES)
  test(`import reads ${name}: ${JSON.stringify(text)}`, async () => {
    const file = await readSecretFile({ name, bytes: new Uint8Array(Buffer.from(text, "latin1")) });
    assert.deepEqual(Object.fromEntries(file.secrets.map(({ path, data }) => [path, data])), secrets);
    assert.equal(file.warnings?.map(({ line, about }) => `${line} ${about}`).join(), warnings);
    assert.deepEqual(file.leftOut, []);
  });

for (const [text, header, secrets] of [
  ["nom;identifiant;mdp\nmail;u;p", true, { mail: { identifiant: "u", mdp: "p" } }],
  ["Eintrag;Wert\nA;b", true, { a: { A: "b" } }],
  ["mail,ann,Made4up", false, { mail: { "column 2": "ann", "column 3": "Made4up" } }],
  ["Name,Pwd,Rf_fields\nm,p,a,b", true, { m: { Pwd: "p", Rf_fields: "a", "column 4": "b" } }],
] as const)
  test(`import reads ${JSON.stringify(text)} with header = ${header}`, async () => {
    const file = await readSecretFile({ name: "a.csv", header, bytes: new TextEncoder().encode(text) });
    assert.deepEqual(Object.fromEntries(file.secrets.map(({ path, data }) => [path, data])), secrets);
  });

test("a property after a semicolon is left out by name, unless Java's rules are requested", async () => {
  const given = { name: "a.properties", bytes: new TextEncoder().encode("new=2\n;old=1") };
  const { secrets, leftOut } = await readSecretFile(given);
  assert.deepEqual([secrets[0]?.data, leftOut], [{ new: "2" }, [{ name: "line 2", why: "not supported" }]]);
  const java = await readSecretFile({ ...given, format: "properties" });
  assert.deepEqual(java.secrets[0]?.data, { new: "2", ";old": "1" });
});

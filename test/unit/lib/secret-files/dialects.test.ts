// Programs write the same format in different ways. An import reads the value that was meant, warns or stops.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readSecretFile } from "#lib/secret-files/read-secret-file.ts";
import type { ReadOptions } from "#lib/secret-files/secret-file.ts";
import { zip } from "#test/zip-archive.ts";

async function dataOf(name: string, content: string | Buffer, options: ReadOptions = {}): Promise<unknown> {
  const bytes = new Uint8Array(Buffer.from(content as string));
  return (await readSecretFile({ ...options, name, bytes })).secrets[0]?.data;
}

async function warningsOf(name: string, text: string): Promise<string | undefined> {
  const { warnings } = await readSecretFile({ name, bytes: new TextEncoder().encode(text) });
  return warnings?.map(({ about }) => about).join();
}

for (const [written, decoded, literal] of [
  ["'CORP\\\\bob'", "CORP\\bob", "CORP\\\\bob"],
  ["'a\\' #b'", "a' #b", "a\\"],
  ['"a\\!"', "a!", "a\\!"],
  ["'it\\'s'", "it's", undefined],
]) {
  test(`an option decides the escape in the .env value ${written}`, async () => {
    const text = `A=1\nB=${written}`;
    if (literal === undefined)
      await assert.rejects(dataOf("a.env", text), { option: "escapes", place: "line 2" });
    else assert.equal(await warningsOf("a.env", text), "backslash");
    assert.deepEqual(await dataOf("a.env", text, { escapes: true }), { A: "1", B: decoded });
    const kept = dataOf("a.env", text, { escapes: false });
    if (literal === undefined) await assert.rejects(kept, { fault: "needs quotes" });
    else assert.deepEqual(await kept, { A: "1", B: literal });
  });
}

test("other backslashes in single quotes need no option", async () => {
  assert.deepEqual(await dataOf("a.env", "A='C:\\a\\'\nB='b\\n'"), { A: "C:\\a\\", B: "b\\n" });
});

test("Java properties can be read by Java's rules", async () => {
  const text = "! note\nurl=jdbc\\:x\\\n  \\u00e9 #1\nb\\ c : 'd' ";
  assert.deepEqual(await dataOf("a.properties", text, { format: "properties" }), {
    url: "jdbc:xé #1",
    "b c": "'d' ",
  });
});

for (const [text, data] of [
  ["keys[0]=Made4up,rest", { "keys[0]": "Made4up,rest" }],
  ["url=x\nusers[0].name=a", { url: "x", "users[0].name": "a" }],
  ["key=Made4up= ", { key: "Made4up= " }],
  ["password: Made4up", { password: "Made4up" }],
] as const) {
  test(`the Java properties ${JSON.stringify(text)} are not taken for another format`, async () => {
    assert.deepEqual(await dataOf("a.properties", text), data);
  });
}

test("an assignment whose value has a comma is not taken for a table", async () => {
  for (const text of ["keys[0]=Made4up,rest", "set PASS=Made4up;rest"])
    await assert.rejects(dataOf("a.txt", text), { choices: ["properties", "csv"] });
});

test("a single line is a table only if the file name or an option says so", async () => {
  for (const text of ["Made4up,rest\n", "# note\nmachine a login b password Made4up;rest"])
    await assert.rejects(dataOf("a.txt", text), { choices: ["csv"] });
  assert.deepEqual(await dataOf("a.txt", "DB_PASS,Made4up", { format: "csv" }), { DB_PASS: "Made4up" });
});

test("the rest of a multiline Java property does not become a key", async () => {
  for (const rest of ["AAAA", "bWFkZS11cC1wYXNzd29yZA=="])
    await assert.rejects(dataOf("a.properties", `key=a\n${rest}`, { format: "properties" }), /line 2 must/);
});

test("a YAML file can start with a brace", async () => {
  assert.deepEqual(await dataOf("a.yaml", "{db: {pin: 0123}}"), { pin: "0123" });
  assert.deepEqual(await dataOf("a.yaml", '{"db": {"tls": true}}'), { tls: true });
});

test("a line break of YAML 1.1 causes a warning", async () => {
  assert.equal(await warningsOf("a.yaml", "p: 'a\u2028  b'"), "disputed");
  assert.deepEqual(await dataOf("a.yaml", 'p: "a\\u2028b"'), { p: "a\u2028b" });
});

test("YAML whitespace that parsers read differently causes a warning", async () => {
  for (const block of ["|2\n   \n", ">2-\n    a\n   \nq: b\n", "|-2\r\n   \r\n\r\n"])
    assert.equal(await warningsOf("a.yaml", `p: ${block}`), "disputed");
  assert.equal(await warningsOf("a.yaml", 'p: "a\\\n\n  b"'), "disputed");
  for (const [written, p] of [
    ["|2\n   a\n  \n", " a\n"],
    ["|2\n  a\n   \n", "a\n \n"],
    ['"a\\\n  b"', "ab"],
    ['"a\\\\\n\n  b"', "a\\\nb"],
  ])
    assert.deepEqual(await dataOf("a.yaml", `p: ${written}`), { p });
});

test("an unquoted .env value with an outer U+FEFF causes a warning", async () => {
  for (const value of ["\ufeffa", "a\ufeff", "a\ufeff # b", "a\ufeff#b", "\ufeff"])
    assert.match(String(await warningsOf("a.env", `P=${value}\n`)), /whitespace/);
  assert.deepEqual(await dataOf("a.env", "\ufeffP='\ufeffa'\nQ=a\ufeffb\n"), { P: "\ufeffa", Q: "a\ufeffb" });
});

test("an unquoted .env value with outer non-ASCII whitespace causes a warning", async () => {
  for (const space of ["\u00a0", "\u3000", "\u2003"]) {
    for (const value of [`${space}a`, `a${space}`, `a${space} # b`, `a${space}#b`, space])
      assert.match(String(await warningsOf("a.env", `P=${value}\n`)), /whitespace/);
    const data = await dataOf("a.env", `P='${space}a'\nQ= é${space}b\t\nR=c # d${space}\n`);
    assert.deepEqual(data, { P: `${space}a`, Q: `é${space}b`, R: "c" });
  }
});

test("malformed parts of Kubernetes objects are rejected", async () => {
  const secret = "apiVersion: v1\nkind: Secret\n";
  for (const part of ["data", "stringData"])
    await assert.rejects(dataOf("a.yaml", `${secret}${part}:\n- p: aGk=`), /must map keys to values/);
  await assert.rejects(dataOf("a.yaml", "apiVersion: v1\nkind: List\nitems: [a]"), /list of objects/);
  assert.deepEqual(await dataOf("a.yaml", `${secret}data:\nstringData: {p: x}`), { p: "x" });
});

test("an archive with the data.json of another application is rejected", async () => {
  await assert.rejects(dataOf("a.zip", zip("data.json", '{"p":"x"}', ["a.txt"])), { fault: "unknown" });
});

test("a malformed Unicode escape in properties is rejected, as in Java", async () => {
  const read = (text: string) => dataOf("a.properties", text, { format: "properties" });
  await assert.rejects(read("dir=C:\\users"), /line 1 has \\u without four/);
  assert.deepEqual(await read("dir=C:\\\\users"), { dir: "C:\\users" });
});

test("a properties file is recognized with a suffix, unless that names another format", async () => {
  assert.deepEqual(await dataOf("a.properties.prod", "p=a\\:b"), { p: "a:b" });
  await assert.doesNotReject(dataOf("a.properties.yaml", "p: a"));
});

test("padded base64 is not read as a key without a value", async () => {
  for (const text of ["MTIzNDU2Nzg=\n", "MTIzNDU2Nw==\n"])
    await assert.rejects(dataOf("password.txt", text), { choices: ["env"] });
  await assert.doesNotReject(dataOf("settings.txt", "optional_id=\nA=1\n"));
});

test("a Terraform or INI file is recognized with a suffix", async () => {
  for (const name of ["terraform.tfvars.prod", "my.cnf.bak"])
    await assert.rejects(dataOf(name, "p = abc ; note"), { choices: ["env"] });
});

test("YAML without its extension is not read as .env or CSV", async () => {
  for (const text of ["p: |\n  MTIzNDU2Nzg=\n", "---\np: a\n", "p: Made4up,rest\nq: Made5up,rest\n"])
    await assert.rejects(dataOf("63", text), { choices: ["yaml", "properties", "env", "csv"] });
});

test("a word of several megabytes does not overflow the stack", async () => {
  const word = "A1a1".repeat(2_000_000);
  assert.deepEqual(await dataOf("a.env", `A=b\n${word}`), { A: "b" });
  await assert.doesNotReject(dataOf("a.csv", `name,url,username,password\na,https://${word},${word},b\n`));
});

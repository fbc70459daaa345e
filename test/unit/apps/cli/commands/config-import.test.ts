// `config import` changes no value without a warning, and prints none.
import assert from "node:assert/strict";
import { mkdir, mkdtempDisposable, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { readApolloExport } from "#apps/cli/commands/config/apollo-export.ts";
import { fileFormatOf, readSettings } from "#apps/cli/commands/config/settings-file.ts";

async function read(name: string, text: string, as?: string) {
  const warnings: string[] = [];
  const { items } = await readSettings(text, fileFormatOf(name, as), (one) => warnings.push(one), name);
  return { items, warnings };
}

for (const [name, format] of [
  ["deploy/.env.production", "env"],
  ["APP.ENV", "env"],
  ["App.YML", "yaml"],
  [".env.json", "json"],
  ["application.properties.prod", "properties"],
  ["app.properties.env", "env"],
] as const)
  test(`${name} has the format ${format}`, () => assert.equal(fileFormatOf(name, undefined), format));

test("a directory name does not decide the format", () =>
  assert.throws(() => fileFormatOf("a.env.d/settings", undefined), /is unknown/));

for (const [name, text, message] of [
  ["a.json", '{"a": "Made4up\\app"}', /not valid: line 1$/],
  ["a.json", '{"a": "Made4up\n b"}', /not valid: line 1$/],
  ["a.yaml", '{a:"Made4up: b"}', /needs quotes: line 1$/],
  ["a.properties", "a=1\nb=Made4up\\uploads", /line 2 has \\u without four/],
] as const)
  test(`${name} is rejected: ${JSON.stringify(text)}`, () =>
    assert.rejects(
      read(name, text),
      (error: Error) => message.test(error.message) && !/Made4up/.test(error.message),
    ));

for (const [name, text, items] of [
  ["a.json", '{"a": "http://b/*", "c": [1.10,],}', { a: "http://b/*", "c[0]": "1.10" }],
  ["a.json", '/* x */ {\n// "y\n"a": true // z\n}', { a: "true" }],
  ["a.json", "{a: 'http://b'}", { a: "http://b" }],
  ["a.json", "{a: 'b c'}", { a: "b c" }],
  ["a.json", '{"a": "b\u2028c"}', { a: "b\u2028c" }],
  ["a.json", '{msg:"Note: hi",a:{b:1}}', { msg: "Note: hi", "a.b": "1" }],
  ["a.json", "{a:12:30,b:[1:2,3:4]}", { a: "12:30", "b[0]": "1:2", "b[1]": "3:4" }],
  ["a.json", '{"l":[null,"null"]}', { "l[0]": "", "l[1]": "null" }],
  ["a.yaml", "x: &n ~\ny: *n\nnull: 1", { x: "", y: "", null: "1" }],
  ["a.env", "A=1\rB=2\r", { A: "1", B: "2" }],
  ["a.yaml", "a: 1\rb: 2\r", { a: "1", b: "2" }],
  ["a.properties", "a=C\\:\\\\tmp\\\\\rb=\\u00fc,\\\r  c", { a: "C:\\tmp\\", b: "ü,c" }],
] as const)
  test(`${name} is read without a warning: ${JSON.stringify(text)}`, async () =>
    assert.deepEqual(await read(name, text), { items, warnings: [] }));

for (const [name, text, warning] of [
  ["a.properties", "a=ab\\cd", /backslash on line 1/],
  ["a.properties", "a=D:\\tmp", /backslash on line 1/],
  ["a.properties", "a=D:\\\nb=1", /backslash on line 1/],
  ["a.properties", "a=D:\\", /backslash on line 1/],
  ["a.properties", "a=first\nsecond line", /line 2 does not have the form/],
  ["a.yaml", "a: &Xy7 9q", /anchor on line 1/],
  ["a.yaml", "a: abc #123", /comment on line 1/],
  ["a.yaml", "a: b\u2028c", /parsers disagree.*line 1/],
] as const)
  test(`${name} causes a warning: ${JSON.stringify(text)}`, async () =>
    assert.match((await read(name, text)).warnings.join(), warning));

test("an INI comment that becomes part of a value causes a warning", async () =>
  assert.match((await read("a.ini", "a=b ; c", "env")).warnings.join(), /line 1 has INI/));

test("names that aliases multiply are limited in total", async () => {
  const list = (item: string) => `[${Array(200).fill(item).join(",")}]`;
  const text = `a: &a ${list("1")}\nb: {${"k".repeat(1000)}: {${"k".repeat(1000)}: ${list("*a")}}}`;
  await assert.rejects(read("a.yaml", text), /64 MiB of paths and keys/);
});

async function readExport(content: string | Uint8Array, environment = "PRO") {
  await using folder = await mkdtempDisposable(join(tmpdir(), "apollo-export-"));
  for (const name of ["PRO", "QA 2"]) {
    await mkdir(join(folder.path, name));
    await writeFile(join(folder.path, name, "shop+default+application.properties"), content);
  }
  return await readApolloExport(folder.path, environment);
}

test("an unknown Apollo environment is rejected with quoted choices", () =>
  assert.rejects(readExport("[]", "PROD"), /no environment PROD: specify -env=PRO or -env='QA 2'$/));

test("a number in an Apollo export keeps its notation", async () =>
  assert.deepEqual((await readExport('[{"key": "a", "value": 1.10}]'))[0]?.items, { a: "1.10" }));

for (const [what, content, message] of [
  ["a long key", JSON.stringify([{ key: "k".repeat(4097) }]), /4,096 characters/],
  ["a malformed escape", "a=D:\\uploads", /line 1 has \\u/],
  ["Latin-1 text", Buffer.from("a=\xfc\n", "latin1"), /not UTF-8/],
  ["an item that is not an object", "[null]", /item 1 must have/],
] as const)
  test(`an Apollo export with ${what} is rejected`, () => assert.rejects(readExport(content), message));

test("dense YAML is rejected by its token count", () =>
  assert.rejects(read("a.yaml", `a: [${"1,".repeat(700_000)}]`), /2,000,000 YAML tokens/));

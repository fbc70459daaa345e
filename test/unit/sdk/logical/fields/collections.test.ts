import assert from "node:assert/strict";
import { test } from "node:test";
import { readFields } from "#core/model/read-fields.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { integerList, object, pemList, textList, textMap, urlList } from "#sdk/logical/fields/collections.ts";

const list = integerList("Numbers.");
const parsed = (text: string) => list.parse(new RawJson(utf8(text)));

const good: [string, number[]][] = [
  ["[1,2]", [1, 2]],
  ['"1, 2,,3"', [1, 2, 3]],
  ['"1\\r\\n2\\n"', [1, 2]],
  ['["4"," 5 "]', [4, 5]],
  ["6", [6]],
  ["-1", [-1]],
  ['""', []],
  ["[]", []],
  ["null", []],
];
for (const [text, numbers] of good) {
  test(`${text} is the list ${JSON.stringify(numbers)}`, () => assert.deepEqual(parsed(text), numbers));
}

for (const text of [
  "[1.5]",
  "[1e400]",
  "9007199254740993",
  '["x"]',
  '"0x1"',
  "[true]",
  "[null]",
  "{}",
  "[[1]]",
  "true",
]) {
  test(`${text} is no list of integers`, () => assert.equal(parsed(text), undefined));
}

test("a map of texts may be one pair, whose value may hold commas and equals signs, or a list of pairs", () => {
  const map = textMap("Options.");
  assert.deepEqual({ ...map.parse("team=a,b=c") }, { team: "a,b=c" });
  assert.deepEqual({ ...map.parse(new RawJson(utf8('["a=1","b=2"]'))) }, { a: "1", b: "2" });
  assert.equal(map.parse("a"), undefined);
});

test("a command line may send an object as text", () => {
  const text = new RawJson(utf8(JSON.stringify('{"permit-pty": "", "a": "b"}')));
  assert.deepEqual({ ...textMap("Options.").parse(text) }, { "permit-pty": "", a: "b" });
  assert.deepEqual({ ...object("Data.").parse('{"rsa": [3072]}') }, { rsa: [3072] });
  assert.equal(object("Data.").parse('{"rsa": '), undefined);
  assert.equal(object("Data.").parse("[1]"), undefined);
});

test("PHP's empty list is an empty object, any other list is none", () => {
  assert.deepEqual(object("Data.").parse(new RawJson(utf8("[]"))), {});
  assert.equal(object("Data.").parse(new RawJson(utf8("[1]"))), undefined);
});

test("a list may come from a file that has one text on each line", () => {
  const names = textList("Names.");
  const file = "a.example\r\n b.example,c.example\n\n";
  assert.deepEqual(names.parse(file), ["a.example", "b.example", "c.example"]);
  assert.deepEqual(names.parse(new RawJson(utf8(JSON.stringify([file])))), [
    "a.example",
    "b.example,c.example",
  ]);
  assert.deepEqual({ ...textMap("Options.").parse("a=1\r\nb = 2\n") }, { a: "1", b: "2" });
  assert.deepEqual({ ...textMap("Options.").parse("note=1\ntwo") }, { note: "1\ntwo" });
});

test("a PEM text stays whole in a list, with the description before it", () => {
  const pem = "Subject: C=DE, CN=a\n-----BEGIN X-----\nMIIB\n-----END X-----";
  const list = pemList("Keys.");
  assert.deepEqual(list.parse(pem), [pem]);
  assert.deepEqual(list.parse(`${pem},\n-----BEGIN Y-----`), [pem, "-----BEGIN Y-----"]);
  assert.deepEqual(list.parse("mQEN\nBF==,mQEN"), ["mQEN\nBF==", "mQEN"]);
});

test("a list that would split into too many items is rejected by naming the limit", () => {
  assert.equal(textList("").parse("a,".repeat(20_000))?.length, 20_000);
  assert.throws(
    () => textList("").parse(["a,".repeat(20_000), "a\nb"]),
    /limit of 20000 commas and line breaks/,
  );
});

test("a map in one string cannot have more entries than the limit", () => {
  const pairs = Array.from({ length: 20_001 }, (_, at) => [`k${at}`, ""]);
  for (const text of [
    pairs.map((pair) => pair.join("=")).join("\n"),
    JSON.stringify(Object.fromEntries(pairs)),
  ])
    assert.throws(() => textMap("").parse(text), /limit of 20000 entries/);
  assert.equal(textMap("").parse(`a=${"b,\n".repeat(30_000)}`)?.a?.length, 89_999);
});

test("the lists and maps of one request share a size limit", () => {
  const fields = { ou: textList(""), meta: textMap("") };
  const parameters = new Map(Object.keys(fields).map((name) => [name, "a".repeat(3 * 2 ** 20)]));
  assert.throws(
    () => readFields({ fields, parameters, captured: new Map() }),
    /meta: list and map parameters exceed the limit of 4 MiB/,
  );
});

test("a list of URLs limits non-ASCII hosts", () => {
  const host = "中".repeat(600);
  for (const urls of [
    `https://${host}`,
    `https:\\\\${encodeURIComponent(host)}`,
    `${host}:443`,
    "https://中文.example,".repeat(2000),
  ])
    assert.throws(() => urlList("").parse(urls), /non-ASCII hosts in URLs exceed the limit/);
});

test("a list of URLs accepts international hosts with long paths", () => {
  const url = `https://中文.example/${"%E4%B8%AD".repeat(600)}`;
  assert.deepEqual(urlList("").parse(url), [url]);
});

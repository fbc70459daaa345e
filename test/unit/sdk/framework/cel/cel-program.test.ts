import assert from "node:assert/strict";
import { test } from "node:test";
import { checkedProgram, runProgram } from "#sdk/framework/cel/cel-program.ts";

const types = {
  package: "shop",
  result: "Order",
  messages: {
    "Parts.Box": { label: "string", weight: "int", tags: "map" },
    Order: {
      box: "Parts.Box",
      boxes: "Parts.Box[]",
      at: "timestamp",
      colour: "Colour",
      digest: "bytes",
      count: "uint",
    },
  },
  enums: { Colour: { None: 0, Red: 4 } },
};
const now = new Date("2030-01-02T03:04:05Z");

async function verdict(expression: string, variables: [string, string][] = [], request: object = {}) {
  const program = await checkedProgram({
    expression,
    variables: variables.map(([name, text]) => ({ name, expression: text })),
  });
  const identity = (asked: string) => (asked === "identity.entity.name" ? "ann" : undefined);
  return runProgram(program, { types, variables: { request, now }, identity });
}

test("a program makes a message of its variables", async () => {
  const made = await verdict(
    "request.ok ? order : 'no'",
    [
      ["box", 'Parts.Box{label: request.name.upperAscii(), weight: int(request.weight), tags: {"a": "b"}}'],
      [
        "order",
        "Order{box: box, boxes: [box], at: now + duration('1h'), colour: Colour.Red, digest: b'x', count: 3u}",
      ],
    ],
    { ok: true, name: "tea", weight: 7 },
  );
  const box = { label: "TEA", weight: 7, tags: { a: "b" } };
  assert.deepEqual(made, {
    message: {
      box,
      boxes: [box],
      at: new Date("2030-01-02T04:04:05Z"),
      colour: 4,
      digest: new Uint8Array([0x78]),
      count: 3,
    },
  });
});

const rejections: [string, string, string][] = [
  ["a text", "'too heavy: ' + string(request.weight)", "too heavy: 7"],
  ["false", "request.weight == 8", ""],
  ["the caller's name", 'identity("identity.entity.name")', "ann"],
  ["a text from JSON", `decode_json('{"a":["b"]}').a[0]`, "b"],
];
for (const [what, expression, rejection] of rejections) {
  test(`a program rejects with ${what}`, async () => {
    assert.deepEqual(await verdict(expression, [], { weight: 7 }), { rejection });
  });
}

const faults: [string, string, [string, string][], RegExp][] = [
  ["syntax", "1 +", [], /invalid CEL syntax in the main expression: 1:3/],
  ["a field that the message lacks", "Order{size: 1}", [], /main expression: .*size/],
  ["a variable that fails", "a", [["a", "request.none"]], /variable a: .*none/],
  ["a function's input", "base64.decode('*')", [], /main expression: .*not in base64/],
  ["a result of another kind", "[1]", [], /neither Order nor a rejection/],
  ["a message of another type", "Parts.Box{}", [], /neither Order/],
  ["a time as its result", "now", [], /neither Order/],
  ["a variable in has()", "has(other.a.b)", [], /main expression: unresolved/],
  ["the name of a variable", "a", [["a-b", "1"]], /variables\[0\] must have a name/],
];
for (const [what, expression, variables, reason] of faults) {
  test(`a program that is wrong in ${what} is rejected by name`, async () => {
    await assert.rejects(verdict(expression, variables), reason);
  });
}

const input = { none: null, wrapped: { $typeName: "google.protobuf.StringValue", value: "a" } };

for (const expression of [
  "timestamp(1700000000) == timestamp('2023-11-14T22:13:20Z')",
  "'a,b,c'.split(',', 2) == ['a', 'b,c'] && 'a,b'.split(',', 0) == [] && 'a,b'.split(',', -1) == ['a', 'b']",
  "'aaa'.replace('a', 'b', -1) == 'bbb' && 'aaa'.replace('a', 'b', 1) == 'baa'",
  "has(request.none) && 'none' in request && !has(request.other)",
  "request.wrapped != 'a' && request.wrapped.value == 'a'",
  "int(duration('1h')) == 3600000000000 && duration('1.5s').getMilliseconds() == 1500",
  "matches('ab', '^a') && !'ab'.matches('^b')",
  "int('-1') == -1 && uint('1') == 1u && double('1.5e1') == 15.0",
  "check_valid_email('a.b@c.d') && !['a..b@c', '.a@c', 'a.@c', 'a@c.'].exists(a, check_valid_email(a))",
])
  test(`${expression.slice(0, 70)} is true, as in OpenBao`, async () => {
    assert.deepEqual(await verdict(`string(${expression})`, [], input), { rejection: "true" });
  });

for (const call of ["int('')", "int('0x10')", "uint(' 1')", "double('x')", "duration('')"])
  test(`${call} fails, as in OpenBao`, async () => {
    await assert.rejects(verdict(`string(${call})`), /not a valid/);
  });

test("a pattern that is slow elsewhere keeps nobody waiting", async () => {
  const text = `${"a".repeat(50_000)}b`;
  assert.deepEqual(await verdict("request.text.matches('^(a+)+$')", [], { text }), { rejection: "" });
});

function doubling(first: string, step: string): [string, string][] {
  return Array.from({ length: 41 }, (_, at) => [`v${at}`, at ? step.replaceAll("v", `v${at - 1}`) : first]);
}

const large = { text: "a".repeat(500_000), names: Array.from({ length: 1000 }, (_, at) => `n${at}`) };
const COSTLY: readonly (readonly [string, RegExp, [string, string][]?])[] = [
  ["size(v40.split('')) > 0", /2 MiB for one value/, doubling("'aaaaaaaa'", "v + v")],
  ["size(v40) > 0", /2 MiB for one value/, doubling("[1]", "v + v")],
  ["encode_json(v40)", /2 MiB for one value/, doubling("[request.text]", "[v, v]")],
  ["google.protobuf.ListValue{values: v40}", /2 MiB for one value/, doubling("[request.text]", "[v, v]")],
  ["l.all(a, l.all(b, l.all(c, true))) || true", /150 ms of CPU time/, [["l", "request.names"]]],
  ["request.names.map(n, request.text + n)", /128 MiB for all values/],
  ["request.names.join(request.text)", /2 MiB for one value/],
  ["request.text.replace('a', request.text)", /2 MiB for one value/],
  ["request.text.replace('a', request.text, -1)", /2 MiB for one value/],
  ["'a'.replace('', '', 1000000000000)", /steps in one call of replace/],
  [`[${"1,".repeat(5000)}1]`, /main expression exceeds the limit of 10000 tokens/],
  [`request.text.lastIndexOf('${"a".repeat(200)}b')`, /steps in one call of lastIndexOf/],
  ["request.text.matches('a{1000}b')", /1000000 steps/],
  [`'${"a".repeat(5000)}'.matches('(((a?b?){10}){10}){10}c')`, /1000000 steps/],
  [`'a'.matches('(((${"[ab]c".repeat(1600)}){10}){10}){10}')`, /4096 characters/],
  [`'a'.matches('(?i)${"[B-\u{1e942}]".repeat(10)}') || true`, /262144 case-insensitive code points/],
];

for (const [expression, limit, variables] of COSTLY) {
  test(`${expression.slice(0, 70)} stops at a limit`, async () => {
    await assert.rejects(verdict(expression, variables, large), limit);
  });
}

test("a program can filter 1,000 names and search a large text", async () => {
  const expression = "request.text.contains('b') ? '' : request.names.filter(n, n.endsWith('99')).join(' ')";
  assert.deepEqual(await verdict(expression, [], large), {
    rejection: "n99 n199 n299 n399 n499 n599 n699 n799 n899 n999",
  });
  assert.deepEqual(await verdict("request.names.map(n, n + '!')[999]", [], large), { rejection: "n999!" });
});

test("a string counts as one token, however long it is", async () => {
  const text = "a, ".repeat(15_000);
  assert.deepEqual(await verdict(`"${text}"`), { rejection: text });
});

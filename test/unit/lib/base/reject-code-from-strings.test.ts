import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { test } from "node:test";

/** In a process of its own: it is permanently. @returns what `expression` gives there, as JSON */
function afterRejection(expression: string): unknown {
  const script = `import { rejectCodeFromStrings } from "#lib/base/reject-code-from-strings.ts";
    rejectCodeFromStrings();
    try { console.log(JSON.stringify(${expression})); } catch (error) { console.log(JSON.stringify(error.name)); }`;
  const { stdout, stderr } = spawnSync(process.execPath, ["--input-type=module", "--eval", script], {
    encoding: "utf8",
  });
  assert.notEqual(stdout, "", stderr);
  return JSON.parse(stdout);
}

const WAYS = [
  'eval("1")',
  '(0, eval)("1")',
  'Function("return 1")()',
  'new Function("return 1")()',
  '(() => {}).constructor("return 1")()',
  'Reflect.construct((async () => {}).constructor, ["return 1"])',
  'new (function* () {}).constructor("yield 1")',
  'new (async function* () {}).constructor("yield 1")',
];

for (const way of WAYS) test(`refused: ${way}`, () => assert.equal(afterRejection(way), "EvalError"));

test("what was written as code goes on as before", () => {
  const kinds = "[() => {}, async () => {}, class {}, function* () {}, Array]";
  assert.deepEqual(afterRejection(`${kinds}.map((kind) => kind instanceof Function)`), Array(5).fill(true));
  assert.equal(afterRejection("Function.prototype.call.call((a) => a + 1, undefined, 1)"), 2);
});

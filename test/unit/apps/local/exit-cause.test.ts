import assert from "node:assert/strict";
import { test } from "node:test";
import { exitCause } from "#apps/local/exit-cause.ts";

const LOG = "2027-01-01T00:00:00.000Z [ERROR] core: cannot unseal automatically; will retry\n";
const CRASH =
  "main.js:1\n  throw new Error(text);\n  ^\n\nTypeError: broken\n    at run\n\nNode.js v26.15.1\n";

for (const [what, output, cause] of [
  ["an uncaught exception", LOG + CRASH, "TypeError: broken"],
  ["a failed start", `${LOG}Error starting the server: full\n${CRASH}`, "Error starting the server: full"],
  ["a failed thread", `${LOG}coffer: Error: lost\n    at run\n`, "coffer: Error: lost"],
  ["an invalid configuration", `${LOG}node.hcl:3: unknown key\n`, "node.hcl:3: unknown key"],
  ["a silent exit", "", "no output"],
] as const)
  test(`the cause of ${what}`, () => assert.equal(exitCause(output), cause));

import assert from "node:assert/strict";
import { test } from "node:test";
import { startProgram } from "#apps/agent/process/start-program.ts";

test("a variable with a NUL character is rejected without its value", () => {
  assert.throws(() => startProgram(["true"], { env: { KEY: "secret\0" } }), {
    message: "the environment variable KEY contains a NUL character",
  });
});

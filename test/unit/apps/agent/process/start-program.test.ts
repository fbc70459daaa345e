import assert from "node:assert/strict";
import { once } from "node:events";
import { test } from "node:test";
import { startProgram } from "#apps/agent/process/start-program.ts";

test("a variable with a NUL character is rejected without its value", () => {
  assert.throws(() => startProgram(["true"], { env: { KEY: "secret\0" } }), {
    message: "the environment variable KEY contains a NUL character",
  });
});

test("a command of one word runs in an image without a shell", async () => {
  const { child } = startProgram(["/nonexistent/sh", "-c", "true"], {});
  assert.deepEqual(await once(child, "exit"), [0, null]);
});

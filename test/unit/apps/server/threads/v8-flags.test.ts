// V8 only prints an error for a flag that is set at run time and that it does not know.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { COMPILE_LATE } from "#apps/server/threads/compiler-pace.ts";
import { V8_SETTINGS } from "#apps/server/threads/worker-threads.ts";

const options = execFileSync(process.execPath, ["--v8-options"], { encoding: "utf8" });

for (const flag of [...V8_SETTINGS, COMPILE_LATE])
  test(`V8 knows ${flag}`, () => {
    const name = flag.replace(/^--(no-)?|=.*/g, "");
    assert.ok(options.includes(`\n  --${name} (`));
  });

test("--expose-gc takes effect in a new context", () => {
  const script = `require("node:v8").setFlagsFromString("--expose-gc"); typeof require("node:vm").runInNewContext("gc")`;
  assert.equal(execFileSync(process.execPath, ["-p", script], { encoding: "utf8" }), "function\n");
});

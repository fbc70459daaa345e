import assert from "node:assert/strict";
import { test } from "node:test";
import { COMPILE_EARLY, COMPILE_LATE, CompilerPace } from "#apps/server/threads/compiler-pace.ts";

function flagsAfter(loginsByPeriod: number[]) {
  const flags: string[] = [];
  const timers: (() => void)[] = [];
  const pace = new CompilerPace({ setFlag: (flag) => flags.push(flag), after: (_, end) => timers.push(end) });
  for (const logins of loginsByPeriod) {
    for (let login = 0; login < logins; login++) pace.noteLogin();
    timers.shift()?.();
  }
  return flags;
}

test("occasional logins leave the compiler alone", () => {
  assert.deepEqual(flagsAfter([19, 19, 0, 19]), []);
});

test("each fleet postpones compilation until it has logged in", () => {
  assert.deepEqual(flagsAfter([500, 500, 3, 0, 500]), [COMPILE_LATE, COMPILE_EARLY, COMPILE_LATE]);
});

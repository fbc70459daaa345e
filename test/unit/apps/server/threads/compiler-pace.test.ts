import assert from "node:assert/strict";
import { test } from "node:test";
import { COMPILE_EARLY, COMPILE_LATE, CompilerPace } from "#apps/server/threads/compiler-pace.ts";

/** Each period lasts five seconds. */
function flagsAfter(loginsByPeriod: number[], cpuByPeriod: number[] = []): string[] {
  const flags: string[] = [];
  const pace = new CompilerPace((flag) => flags.push(flag));
  for (const [period, logins] of loginsByPeriod.entries())
    for (let second = 0; second < 5; second++) {
      for (let login = second; login < logins; login += 5) pace.noteLogin();
      pace.noteSecond(cpuByPeriod[period] ?? 1);
    }
  return flags;
}

test("occasional logins leave the compiler alone", () => {
  assert.deepEqual(flagsAfter([19, 19, 0, 19]), []);
});

test("each fleet postpones compilation until it has logged in", () => {
  assert.deepEqual(flagsAfter([500, 500, 3, 0, 500]), [COMPILE_LATE, COMPILE_EARLY, COMPILE_LATE]);
});

test("a quiet node postpones compilation until it is busy", () => {
  assert.deepEqual(flagsAfter([0, 0, 0], [0.1, 0.1, 0.5]), [COMPILE_LATE, COMPILE_EARLY]);
});

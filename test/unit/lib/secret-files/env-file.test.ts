// Where an unquoted .env value ends.
import assert from "node:assert/strict";
import { test } from "node:test";
import { scanEnv } from "#lib/secret-files/env-file.ts";

const JWT = "A_b.".repeat(16);

for (const text of ["A = #Made4up", "A= ##Made4up", "export A=\t#Made 4up", `A=${JWT}\nMade4.up_X`])
  test(`${JSON.stringify(text)} yields no value`, () => {
    const { values, unclear } = scanEnv(text);
    assert.deepEqual({ values, unclear }, { values: {}, unclear: [1] });
  });

test("comments are distinguished from values that start with #", () => {
  const { values } = scanEnv("A= # note\nB= ## note\nC=#c\nD = '#d'\nE=e #note");
  assert.deepEqual(values, { A: "", B: "", C: "#c", D: "#d", E: "e" });
});

test("a bare variable name does not continue a JWT", () => {
  assert.deepEqual(scanEnv(`A=${JWT}\nhttp_proxy`).values, { A: JWT });
});

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { test } from "node:test";
import { doubleQuotedWord, shellWord, singleQuotedWord } from "#lib/base/shell-word.ts";

const NAMES = [
  "plain/a-b",
  "",
  "a b",
  "o'neil",
  "x$(echo y)",
  "`echo y`",
  'a"b',
  "a\\",
  "*",
  "~",
  "a\nb",
  "a!b;c",
];

for (const quote of [shellWord, singleQuotedWord, doubleQuotedWord]) {
  test(`a shell reads each word of ${quote.name} unchanged`, () => {
    const printed = execFileSync("sh", ["-c", `printf '%s\\0' ${NAMES.map(quote).join(" ")}`]).toString();
    assert.deepEqual(printed.split("\0").slice(0, -1), NAMES);
  });
}

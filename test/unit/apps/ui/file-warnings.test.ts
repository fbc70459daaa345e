import assert from "node:assert/strict";
import { test } from "node:test";
import { fileWarnings } from "#apps/ui/screens/secrets/file-warnings.ts";

test("lines that an .env file should not have are named", () => {
  assert.deepEqual(fileWarnings('A=1\r\n\r\nkey: value\n# text\nB="two\nlines"\nnonsense'), [
    ["linesLeftOut", [3, 7]],
  ]);
});

for (const [text, ...warning] of [
  ["A=abc #123", "checkValue", [1]],
  ["A='ab\\\\cd'", "checkValue", [1]],
  ["A=abc\u00a0", "checkValue", [1]],
  ["A=1\nA=2", "fileRepeatsKey", [1]],
  ['{"A": 1,\n"A": 2}', "fileRepeatsKey", [2]],
  ["sops_mac=ENC[AES256_GCM,data:DA==,iv:YY=,tag:UQ=,type:str]", "fileSops", []],
] as const)
  test(`the editor warns about ${JSON.stringify(text)}`, () =>
    assert.deepEqual(fileWarnings(text), [warning]));

test("a mention of the SOPS format is no ciphertext", () =>
  assert.deepEqual(fileWarnings("# ENC[AES256_GCM,data:...]"), []));

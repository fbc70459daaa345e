import assert from "node:assert/strict";
import { test } from "node:test";
import { pastedKey } from "#lib/base/pasted-key.ts";

const key = "bU0vDXbUCpPSSM/5iNHnOL8Ovp5Zc6vXqmoZvO9wNHQ+";

for (const pasted of [
  key,
  `Unseal Key 1: ${key}\n`,
  `Recovery Key 12: ${key}`,
  `  "${key}",\r\n`,
  `"key": "${key}"`,
  `1. ${key}`,
  `> - ${key}`,
  `${key.slice(0, 20)}\r\n    ${key.slice(20)}`,
  `> Unseal Key 1: ${key.slice(0, 20)}\n> ${key.slice(20)}`,
]) {
  test(`the key is taken out of ${JSON.stringify(pasted)}`, () => assert.equal(pastedKey(pasted), key));
}

test("two keys are not mixed up", () => {
  const two = `Unseal Key 1: ${key}\nUnseal Key 2: ${key}`;
  assert.equal(pastedKey(two), two);
  assert.equal(pastedKey("Unseal Key 1:"), "Unseal Key 1:");
});

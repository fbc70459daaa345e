import assert from "node:assert/strict";
import { test } from "node:test";
import { scanString } from "#lib/base/json/scan-scalar.ts";

/** The end of the string counted from the given byte, or the error. */
function outcome(length: number, byte: number): number | string {
  const bytes = Buffer.concat([
    Buffer.from(`"${"a".repeat(length)}`),
    Buffer.of(byte),
    Buffer.from('"aaaaaaaa"'),
  ]);
  try {
    return scanString(bytes, 0) - length;
  } catch (error) {
    return String(error);
  }
}

test("every byte has the same effect in a long string as in a short one", () => {
  for (let byte = 0; byte < 256; byte++) {
    for (const length of [4095, 4096, 5000, 5001, 5002, 5003])
      assert.equal(outcome(length, byte), outcome(1, byte), `byte ${byte} after ${length}`);
  }
});

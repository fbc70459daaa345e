import assert from "node:assert/strict";
import { test } from "node:test";
import { RecordCache } from "#storage/state/record-cache.ts";
import { ELEMENT_BYTES } from "#storage/state/stored-value.ts";

test("long keys are evicted by size, but only once they are written", () => {
  const cache = new RecordCache({ getRaw: () => undefined });
  const keys = Array.from({ length: 500 }, (_, at) => String(at).padEnd(10_000, "x"));
  const cached = (): number => keys.filter((key) => cache.of(key).version === 7).length;
  for (const key of keys) cache.put(key, 7, new Uint8Array(ELEMENT_BYTES));
  assert.equal(cached(), 500);
  cache.written();
  assert.equal(cached(), Math.floor(2 ** 22 / 10_000));
});

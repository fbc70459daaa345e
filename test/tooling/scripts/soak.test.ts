import assert from "node:assert/strict";
import { test } from "node:test";
import { trendsOf } from "#test/soak/resource-use.ts";

test("steady growth is a leak, but a warm-up or a spike is not", () => {
  const samples = Array.from({ length: 90 }, (_, at) => ({
    memoryMiB: at === 89 ? 900 : 150,
    descriptors: 40 + at,
    diskMiB: 10 * Math.min(at, 30),
  }));
  assert.deepEqual(
    trendsOf(samples)
      .filter(({ leaks }) => leaks)
      .map(({ resource }) => resource),
    ["descriptors"],
  );
});

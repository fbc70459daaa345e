import assert from "node:assert/strict";
import { test } from "node:test";
import { objectId, timeInId } from "#engines/kmip/objects/object-id.ts";

test("identifiers of one message sort by their sequence, whatever the random bytes", () => {
  const ids = [0, 1, 255, 256, 4095].map((sequence, at) =>
    objectId(1000, sequence, new Uint8Array(10).fill(255 - at * 60)),
  );
  assert.deepEqual(ids.toSorted(), ids);
  assert.deepEqual(new Set(ids.map(timeInId)), new Set([1000]));
});

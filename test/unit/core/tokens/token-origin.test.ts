import assert from "node:assert/strict";
import { test } from "node:test";
import type { TokenEntry } from "#core/state/token-entry.ts";
import { originOf } from "#core/tokens/token-origin.ts";
import { MAX_ORIGIN } from "#sdk/logical/token-origin.ts";

test("the search for a token's creators ends even if its ancestors form a cycle", () => {
  const token = { accessor: "a", entityId: "ann", parent: "itself" } as TokenEntry;
  let reads = 0;
  const origin = originOf(token, () => {
    assert.ok(++reads <= 2 * MAX_ORIGIN, "the search does not end");
    return token;
  });
  assert.equal(origin.length, MAX_ORIGIN + 1);
});

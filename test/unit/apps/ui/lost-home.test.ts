import assert from "node:assert/strict";
import { test } from "node:test";
import { addressAfter, HOME } from "#apps/ui/api/next-address.ts";

/** The addresses that a page tries while nothing responds, and only its own ever has. */
function tried(isHomeIndirect: boolean): string[] {
  const known = { contacts: new Map([[HOME, 1]]), unreached: new Set<string>(), isHomeIndirect };
  let address = HOME;
  return Array.from({ length: 5 }, () => {
    if (address !== HOME) known.unreached.add(address);
    address = addressAfter(address, [HOME, "b", "c"], known);
    return address;
  });
}

test("behind a port forward, the page tries each member once, and then waits for its own address", () => {
  assert.deepEqual(tried(true), ["b", "c", HOME, HOME, HOME]);
});

test("a page that a node served keeps trying every address, also its own", () => {
  assert.deepEqual(tried(false), ["b", "c", HOME, "b", "c"]);
});

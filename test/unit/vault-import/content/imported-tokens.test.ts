import assert from "node:assert/strict";
import { test } from "node:test";
import type { TokenEntry } from "#core/state/token-entry.ts";
import { problemOf, withUsesOf } from "#vault-import/content/imported-tokens.ts";

const token = (usesLeft: number) => ({ usesLeft }) as TokenEntry;

test("uses on both servers count against a token", () => {
  assert.deepEqual(withUsesOf(token(8), token(7), { num_uses: 10 }), { usesLeft: 5 });
  assert.deepEqual(withUsesOf(token(1), token(1), { num_uses: 3 }), { usesLeft: 1, isLastUse: true });
  assert.deepEqual(withUsesOf(token(0), token(0), { num_uses: 0 }), { usesLeft: 0 });
});

test("a wrapping token is imported unless its request awaits a control group", () => {
  const token = { policies: ["response-wrapping"], num_uses: 1, internal_meta: null };
  const held = { ...token, internal_meta: { control_group: "{}", request: "" } };
  assert.equal(problemOf(token, {}, "root"), undefined);
  assert.match(problemOf(held, {}, "root") ?? "", /awaits a control group/);
});

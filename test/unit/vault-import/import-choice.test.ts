// A mistyped path must not leave a mount behind without a word.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { VaultMount } from "#vault-import/content/imported-mounts.ts";
import { readChoice, requireKnown } from "#vault-import/import-choice.ts";

const mounts = ["secret/", "auth/userpass/"].map((path) => ({ entry: { path } })) as unknown as VaultMount[];

test("mounts are chosen and renamed by paths with or without a slash at their end", () => {
  const choice = readChoice({ only: ["secret"], rename: ["secret=team/a", "auth/userpass/=auth/staff/"] });
  requireKnown(choice, mounts);
  assert.deepEqual(choice.only, ["secret/"]);
  assert.deepEqual([...choice.renamed.values()], ["team/a/", "auth/staff/"]);
});

for (const [given, reason] of [
  [{ only: ["secret", "sercet"] }, /^only: the old server has no mount at sercet\/ to import/],
  [{ rename: ["old=new"] }, /^rename: the old server has no mount at old\//],
  [{ rename: ["secret"] }, /^rename: expected pairs/],
  [{ rename: ["secret=auth/x"] }, /^cannot mount "auth\/x\/"/],
  [{ rename: ["secret=a/../b"] }, /invalid segment/],
  [{ rename: ["auth/userpass=staff"] }, /must begin with auth\//],
] as const)
  test(`refused: ${JSON.stringify(given)}`, () => {
    assert.throws(() => requireKnown(readChoice(given), mounts), { message: reason });
  });

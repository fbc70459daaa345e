import assert from "node:assert/strict";
import { test } from "node:test";
import { isAnnounced, isArchived } from "#storage/key-areas.ts";

test("changes of cached records are announced, so that revoked access ends on every thread", () => {
  const cached =
    "core member member-seal site namespace mount guard policy plugin managed-key audit token token-role identity job settings";
  for (const area of cached.split(" ")) assert.equal(isAnnounced(`${area}/root/a`), true, area);
  for (const area of ["logical", "lease", "token-use", "unknown"])
    assert.equal(isAnnounced(`${area}/root/a`), false, area);
});

test("an archive holds the data, but not the cluster's own records", () => {
  for (const area of ["core", "logical", "token"]) assert.equal(isArchived(`${area}/root/a`), true, area);
  for (const area of ["member", "member-seal", "site", "restore", "!id", "constructor"])
    assert.equal(isArchived(`${area}/root/a`), false, area);
});

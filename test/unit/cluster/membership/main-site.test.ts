import assert from "node:assert/strict";
import { test } from "node:test";
import { hasDrSecondary } from "#cluster/membership/main-site.ts";

test("only a site without voters is a DR secondary", () => {
  const voters = [undefined, "geneva", "geneva"].map((site, id) => ({
    incarnation: id,
    isVoter: true,
    site,
  }));
  const withNonVoterIn = (site: string) => [...voters, { incarnation: 3, isVoter: false, site }];
  assert.deepEqual([voters, withNonVoterIn("geneva"), withNonVoterIn("zurich")].map(hasDrSecondary), [
    false,
    false,
    true,
  ]);
});

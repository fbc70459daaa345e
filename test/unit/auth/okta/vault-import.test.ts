import assert from "node:assert/strict";
import { test } from "node:test";
import { oktaEngine } from "#auth/okta/okta-engine.ts";
import { imported } from "#test/imported-mount.ts";

test("entries whose names differ only in case stop the import", async () => {
  const entry = { Policies: ["admin"] };
  const { stopped } = await imported(oktaEngine, {
    "group/Ops": entry,
    "group/ops": entry,
    "user/Ops": entry,
  });
  assert.deepEqual(stopped, ["groups/ops"]);
});

test("an imported mount requires MFA at renewals", async () => {
  const { core } = await imported(oktaEngine, { config: { organization: "acme" } });
  assert.equal((await core.get("auth/old/config")).data.require_mfa_on_renewal, true);
});

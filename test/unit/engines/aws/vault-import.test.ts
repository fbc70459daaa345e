import assert from "node:assert/strict";
import { test } from "node:test";
import { awsEngine } from "#engines/aws/aws-engine.ts";
import { imported } from "#test/imported-mount.ts";

test("a legacy role works only on the path for its credential type", async () => {
  const legacy = { prohibit_flexible_cred_path: true, policy_arns: null, role_arns: null };
  const { core } = await imported(awsEngine, {
    "role/user": { ...legacy, credential_types: ["iam_user"], policy_arns: ["arn:aws:iam::1:policy/a"] },
    "role/session": { ...legacy, credential_types: ["assumed_role"], role_arns: ["arn:aws:iam::1:role/a"] },
  });
  for (const path of ["old/sts/user", "old/creds/session"])
    assert.match((await core.get(path)).errors.join(), /not allowed for legacy roles/);
});

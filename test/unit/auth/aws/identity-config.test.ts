import assert from "node:assert/strict";
import { test } from "node:test";
import { awsLoginEngine } from "#auth/aws/aws-login-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";

test("metadata that there are none of are refused in Vault's words, which hvac's users look for", async () => {
  const core = await aCore({ engines: [awsLoginEngine], mounts: [{ path: "auth/aws/", type: "aws" }] });
  for (const field of ["iam_metadata", "ec2_metadata"]) {
    const { status, errors } = await core.post("auth/aws/config/identity", { [field]: "colour" });
    assert.equal(status, 400);
    assert.match(errors.join(), /contains an unavailable field, please select from.* account_id/);
  }
});

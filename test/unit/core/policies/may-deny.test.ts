import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { policyText } from "#test/policies/acl-of.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";

const SOURCE = join(import.meta.dirname, "../../../../src");
const SCHEDULE = "sys/storage/raft/snapshot-auto/config/a";
const ROUTES = [
  ["backup/schedule/prune-path.ts", `${SCHEDULE}/prune`, SCHEDULE],
  ["engines/kv/v2/metadata-paths.ts", "kv/detailed-metadata/a", "kv/metadata/a"],
  ["engines/pki/cel/program-role.ts", "pki/cel/roles/a", "pki/roles/a"],
  ["engines/ssh/issuers/issuer-paths.ts", "ssh/issuers/import", "ssh/config/ca"],
  ["engines/ssh/issuers/issuer-paths.ts", "ssh/issuer/a", "ssh/config/ca"],
  ["engines/ssh/issuers/issuer-paths.ts", "ssh/config/issuers", "ssh/config/ca"],
  ["engines/transit/paths/derive-key-path.ts", "transit/derive-key/a", "transit/keys/a"],
  ["engines/transit/paths/rotation-paths.ts", "transit/keys/a/soft-delete", "transit/keys/a"],
] as const;

test("every route with alsoDeniedBy has an example in ROUTES", () => {
  const declaring = globSync("**/*.ts", { cwd: SOURCE }).flatMap((file) =>
    Array.from(readFileSync(join(SOURCE, file), "utf8").matchAll(/\balsoDeniedBy[:(,]/g), () => file),
  );
  assert.deepEqual(
    declaring.toSorted(),
    ROUTES.map(([file]) => file),
  );
});

for (const [, granted, denied] of ROUTES)
  test(`denying ${denied} can restrict a holder of ${granted}`, async () => {
    const harness = new PolicyHarness();
    harness.put("group", policyText({ [denied]: "deny" }));
    harness.put("own", policyText({ [granted]: "update" }));
    harness.cache.refresh();
    assert.ok(await harness.policies.mayDeny(ROOT_NAMESPACE, ["group"], ["own"], false));
  });

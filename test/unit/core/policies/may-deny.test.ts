import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { DEFAULT_POLICY_TEXT } from "#core/policies/built-in-policies.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { policyText } from "#test/policies/acl-of.ts";
import { PolicyHarness } from "#test/policies/policy-harness.ts";

const SOURCE = join(import.meta.dirname, "../../../../src");
const SCHEDULE = "sys/storage/raft/snapshot-auto/config/a";
const LAYOUT = {
  namespaces: ["", "team/"],
  mounts: [
    ...["kv", "pki", "ssh", "transit", "broker"].map((type) => ({ path: `${type}/`, type })),
    { path: "apps/KV/", type: "kv" },
    { path: "team/kv/", type: "kv" },
    { path: "name/data/", type: "ssh" },
  ],
};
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
    assert.ok(await harness.policies.mayDeny(ROOT_NAMESPACE, ["group"], ["own"], LAYOUT));
  });

for (const [denied, granted, expected] of [
  ["kv/data/ops/x/*", "kv/data/shared/*", false],
  ["kv/data/ops/x/y", "kv/data/shared/*", false],
  ["kv/metadata/ops/*", "kv/+/shared/*", false],
  ["kv/+/ops/*", "kv/metadata/", false],
  ["apps/KV/data/ops/*", "apps/KV/data/shared/*", false],
  ["team/kv/data/ops/*", "team/kv/data/shared/*", false],
  ["sys/audit", "kv/*", false],
  ["sys/policies/acl/admin", "kv/*", false],
  ["auth/token/create*", "kv/*", false],
  ["identity/group/*", "kv/*", false],
  ["pki/*", "kv/*", false],
  ["name/data/config/ca", "name/data/issuers/import", true],
  ["kv/+/ops/x/y", "kv/detailed-metadata/ops", true],
  ["kv/data/ops/*", "broker/use/*", true],
  ["absent/data/a", "absent/data/b", true],
  ["+/config/ca", "ssh/issuers/import", true],
  ["te*", "kv/*", true],
  ["team/auth/token/revoke", "auth/token/revoke", true],
  ["sys/policies/acl/admin", "sys/policies/detailed/acl", true],
  ["sys/leases/lookup/db/a/*", "sys/leases/lookup/db", true],
  ["sys/replication/dr/secondary/promote", "sys/site/take-over", true],
  ["sys/internal/ui/secrets", "kv/*", true],
  ["sys/control-group/request", "kv/*", true],
  ["identity/group/name/a", "identity/group/id", true],
] as const)
  test(`denying ${denied} ${expected ? "can" : "cannot"} restrict the default policy with ${granted}`, async () => {
    const harness = new PolicyHarness();
    harness.put("group", policyText({ [denied]: "deny" }));
    harness.put("own", DEFAULT_POLICY_TEXT + policyText({ [granted]: "list" }));
    harness.cache.refresh();
    assert.equal(await harness.policies.mayDeny(ROOT_NAMESPACE, ["group"], ["own"], LAYOUT), expected);
  });

test("SELF_SERVICE and CORE_ALIASES account for every file whose routes need no grant of their own", () => {
  const declaring = globSync("**/*.ts", { cwd: SOURCE }).filter((file) =>
    /access: "self"|tokenParameter:|alsoPermittedBy:/.test(readFileSync(join(SOURCE, file), "utf8")),
  );
  assert.deepEqual(declaring.toSorted(), [
    "cluster/membership/paths/failover-paths.ts",
    "core/control-groups/control-group-paths.ts",
    "core/identity/access/own-request-paths.ts",
    "core/identity/bookmarks-path.ts",
    "core/mounts/folder-summary-path.ts",
    "core/mounts/secret-names-path.ts",
    "core/wrapping/wrapping-paths.ts",
  ]);
});

test("a policy that only allows restricts nobody", async () => {
  const harness = new PolicyHarness();
  for (const name of ["group", "own"]) harness.put(name, policyText({ "kv/*": "read" }));
  harness.cache.refresh();
  assert.equal(await harness.policies.mayDeny(ROOT_NAMESPACE, ["group"], ["own"], LAYOUT), false);
});

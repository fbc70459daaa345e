import assert from "node:assert/strict";
import { test } from "node:test";
import { aVault } from "#test/in-process-import.ts";
import { policyText } from "#test/policies/acl-of.ts";
import { checkPolicyVerdicts } from "#vault-import/checks/policy-verdicts.ts";
import { warnOfWiderAccess } from "#vault-import/checks/wider-access.ts";
import type { ImportPart } from "#vault-import/content/import-part.ts";

async function warningsOf(entries: Record<string, object>, check: (part: ImportPart) => Promise<void>) {
  const warnings: string[] = [];
  const report = { warning: (text: string) => warnings.push(text) };
  await check({ core: { namespacePath: "" }, vault: aVault(entries), report } as never);
  return warnings;
}

test("the plan names only the objects that allow more", async () => {
  const entries = {
    "m/config/issuer/lax": { key_id: "k", not_after_behavior: 0 },
    "m/config/issuer/strict": { key_id: "k", not_after_behavior: 3 },
    "m/config/acme": { enabled: true },
    "m/role/plain": {},
    "m/role/spiffe": { allowed_uri_sans_template: true },
  };
  const mount = { old: { prefix: "m/" }, entry: { kind: "secret", type: "pki", path: "pki/" } };
  const warnings = await warningsOf(entries, (part) => warnOfWiderAccess(part, mount as never));
  assert.deepEqual(
    warnings.map((one) => one.split(" may allow")[0]),
    ["pki/issuer/lax", "pki/roles/spiffe", "pki/config/acme"],
  );
});

test("the plan names only the rules that get another verdict", async () => {
  const Raw = policyText({
    "kv/*": "list",
    "kv/+": "read",
    "kv/a/b/*": "read",
    "sys/plugins/pins": "read",
    "sys/mounts/a/": "read",
    "users/{{identity.entity.name}}": "deny",
    "other/+": "read",
    "other/a/*": "read",
  });
  const warnings = await warningsOf({ "sys/policy/p": { Raw } }, checkPolicyVerdicts);
  assert.deepEqual(
    warnings.map((one) => Number(one.split(" ")[1])),
    [2, 3, 4, 5, 6],
  );
});

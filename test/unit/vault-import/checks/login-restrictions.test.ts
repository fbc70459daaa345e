import assert from "node:assert/strict";
import { test } from "node:test";
import { DEFAULT_POLICY_TEXT } from "#core/policies/built-in-policies.ts";
import { UNRECORDED_VERSION } from "#sdk/logical/server-version.ts";
import { aGroup, anEntity, aStagedCore, aVault } from "#test/in-process-import.ts";
import { checkLoginRestrictions } from "#vault-import/checks/login-restrictions.ts";
import type { CopiedMount } from "#vault-import/content/copy-mounts.ts";
import { ImportReport } from "#vault-import/import-report.ts";

const rule = (path: string, capability: string, more = "") =>
  `path "${path}" { capabilities = ["${capability}"]\n${more} }`;
const WRITER = rule("kv/*", "update");
const DENY = rule("kv/payroll", "deny");
const METHOD = { old: { prefix: "auth/up/" }, entry: { kind: "auth", type: "userpass", accessor: "up" } };

/** Imports a user with the policies writer, which both servers have, and limits. */
async function obstaclesOf(limits: string, here: Record<string, string> = {}, entries = {}): Promise<string> {
  const vault = aVault({
    "core/mounts": { entries: [{ path: "identity/", type: "identity", uuid: "id" }] },
    "auth/up/user/bob": { token_policies: ["writer", "Limits"] },
    "sys/policy/writer": { Raw: WRITER },
    "sys/policy/limits": { Raw: limits },
    ...entries,
  });
  const report = new ImportReport();
  const core = await aStagedCore({ writer: WRITER, ...here });
  const server = { version: UNRECORDED_VERSION, formerVersion: UNRECORDED_VERSION };
  await checkLoginRestrictions({ core, vault, report }, [METHOD as CopiedMount], server);
  return String(report.describe().obstacles);
}

for (const [kind, limits] of Object.entries({
  "a deny rule": DENY,
  "a parameter constraint": rule("kv/*", "update", 'denied_parameters = { "pin" = [] }'),
  "a narrower rule that grants less": rule("kv/+/payroll", "read"),
}))
  test(`-only stops until this cluster has ${kind} of an imported user`, async () => {
    assert.match(await obstaclesOf(limits), /line 1 of the policy limits/);
    assert.match(await obstaclesOf(limits, { limits: rule("other", "read") }), /policy limits/);
    assert.equal(await obstaclesOf(limits, { limits: `# Copied.\n${limits}` }), "");
  });

test("-only stops if this cluster's policy matches allowed values less strictly", async () => {
  const limits = rule("kv/*", "update", 'allowed_parameters = { "pin" = ["1"] }');
  assert.match(await obstaclesOf(limits, { limits }), /policy limits .* exact_allowed_parameters=true/);
});

test("-only does not need policies that only grant", async () => {
  assert.equal(await obstaclesOf(`${rule("other/*", "read")}\n${rule("kv/*", "read")}`), "");
});

test("-only stops for a deny rule in the default policy", async () => {
  assert.match(await obstaclesOf("", {}, { "sys/policy/default": { Raw: DENY } }), /policy default/);
});

test("-only stops for a deny rule that depends on the entity", async () => {
  const limits = rule("kv/{{identity.entity.name}}", "deny");
  assert.match(await obstaclesOf(limits, { limits }), /policy limits .* entities and groups/);
});

test("-only stops for a deny rule of a group above a user, but not of other groups", async () => {
  const withMember = (member: string) => ({
    "sys/policy/outside": { Raw: DENY },
    ...anEntity("bob", "up"),
    ...aGroup("team", { members: [member], parents: ["contractors"] }),
    ...aGroup("contractors", { policies: ["outside"] }),
  });
  assert.match(await obstaclesOf("", { outside: DENY }, withMember("bob")), /policy outside .* full import/);
  assert.equal(await obstaclesOf("", {}, withMember("ada")), "");
});

test("-only stops for a deny rule of unregistered RADIUS users", async () => {
  const entries = {
    "auth/up/config": { unregistered_user_policies: ["outside"] },
    "sys/policy/outside": { Raw: DENY },
  };
  assert.match(await obstaclesOf("", {}, entries), /line 1 of the policy outside/);
});

test("-only stops for a narrower rule in the default policy, but not for its built-in rules", async () => {
  const admin = rule("*", "sudo");
  const withDefault = (text: string) =>
    obstaclesOf(admin, { limits: admin }, { "sys/policy/default": { Raw: text } });
  assert.match(await withDefault(rule("kv/payroll", "list")), /line 1 of the policy default/);
  assert.equal(await withDefault(DEFAULT_POLICY_TEXT + rule("sys/control-group/request", "update")), "");
});

test("-only stops for a group's rule that overrides a policy that is not copied yet", async () => {
  const entries = {
    "sys/policy/narrow": { Raw: rule("other/payroll", "list") },
    ...anEntity("bob", "up"),
    ...aGroup("team", { members: ["bob"], policies: ["narrow"] }),
  };
  assert.match(await obstaclesOf(rule("other/*", "read"), {}, entries), /policy narrow .* full import/);
});

test("-only stops for a narrower rule with fewer event types", async () => {
  const events = (path: string, type: string) =>
    rule(path, "subscribe", `subscribe_event_types = ["${type}"]`);
  const limits = `${events("other/*", "*")}\n${events("other/payroll", "kv-v1/delete")}`;
  assert.match(await obstaclesOf(limits), /of the policy limits/);
});

test("-only stops if a user's policy has more rules in this cluster, or exists only here", async () => {
  const here = { limits: rule("other/*", "read") };
  assert.match(await obstaclesOf("", here), /this cluster's policy limits/);
  assert.match(await obstaclesOf("", here, { "sys/policy/limits": {} }), /this cluster's policy limits/);
});

const withDefaults = (here: string, there: string) =>
  obstaclesOf("", { default: here }, { "sys/policy/default": { Raw: there } });

test("-only stops if this cluster's default policy grants more than the old server's", async () => {
  const wider = /default policy, which grants more/;
  assert.match(await withDefaults(DEFAULT_POLICY_TEXT + WRITER, DEFAULT_POLICY_TEXT), wider);
  const withoutRenewal = DEFAULT_POLICY_TEXT.replace("renew-self", "lookup-self");
  assert.match(await withDefaults(DEFAULT_POLICY_TEXT, withoutRenewal), wider);
});

test("-only accepts a default policy that grants less, or has built-in rules that old servers lack", async () => {
  const more = 'path "other" { capabilities = ["read", "list"] }';
  assert.equal(await withDefaults(`${rule("other", "read")}\n${DENY}`, more), "");
  const older = DEFAULT_POLICY_TEXT.replaceAll(/path "(?:identity|sys\/events|sys\/renew).*\n.*\n\}/g, "");
  assert.equal(await withDefaults(DEFAULT_POLICY_TEXT, older), "");
});

test("-only stops if a user's policy expires only on the old server", async () => {
  const entries = { "sys/policy/writer": { Raw: WRITER, Expiration: "2099-01-01T00:00:00Z" } };
  assert.match(await obstaclesOf("", {}, entries), /policy writer has a different expiration/);
});

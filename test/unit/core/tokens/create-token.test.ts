import assert from "node:assert/strict";
import { test } from "node:test";
import { aCore } from "#test/core-harness/a-core.ts";
import { CONTROL_GROUP, ruleText } from "#test/policies/acl-of.ts";
import { aCompany, done } from "../identity/stage/delegating-company.ts";

test("a new token must keep a control group, through its policies, its entity or a limit", async () => {
  const { core, user, entityOf, setPolicy } = await aCompany();
  await setPolicy("control", ruleText("secret/{{identity.entity.id}}", "read", CONTROL_GROUP));
  const [byToken, byEntity] = [await user("ann", "gives,control"), await user("bob", "gives")];
  await done(core.post(`identity/entity/id/${await entityOf(byEntity)}`, { policies: "control" }));
  await done(core.post("auth/token/roles/any", { allowed_entity_aliases: "*" }));
  await done(core.post("auth/token/roles/listed", { allowed_policies: "gives" }));
  for (const [parent, path, body, expected] of [
    [byToken, "create", { policies: "control" }, /^200/],
    [byToken, "create", {}, /add control, or set limit_identity_policies/],
    [byToken, "create", { type: "batch" }, /add control, or create a service token/],
    [byToken, "create", { limit_identity_policies: true }, /^200/],
    [byToken, "create/listed", {}, /^200/],
    [byToken, "create/any", { policies: "control", entity_alias: "other" }, /needs the entity of your token/],
    [byEntity, "create", { type: "batch" }, /^200/],
    [byEntity, "create-orphan", {}, /add control/],
    [byEntity, "create/any", { entity_alias: "other" }, /add control/],
  ] as const) {
    const { status, errors } = await core.post(`auth/token/${path}`, { policies: "gives", ...body }, parent);
    assert.match(`${status} ${errors}`, expected);
  }
});

test("invalid policies, IDs and aliases are rejected by name", async () => {
  const core = await aCore({ namespaces: ["team/"] });
  const names = (length: number) => Array.from({ length }, (_, at) => `p${at}`);
  for (const [path, body, expected] of [
    ["team/auth/token/create", { policies: "root" }, /^400 root tokens may not be created from a parent/],
    ["auth/token/create", { policies: ["a", {}] }, /^400 .*policies/],
    ["auth/token/create", { policies: names(1024), no_default_policy: true }, /^200/],
    ["auth/token/create", { policies: names(1025) }, /^400 .*policies.*1024/],
    ["auth/token/create", { id: "a b" }, /^400 custom token ID must be/],
    ["auth/token/create", { id: "a".repeat(257) }, /^400 custom token ID must be/],
    ["auth/token/roles/r", { allowed_entity_aliases: names(1024) }, /^204/],
    ["auth/token/roles/r", { allowed_entity_aliases: names(1025) }, /^400 .*allowed_entity_aliases.*1024/],
  ] as const) {
    const { status, errors } = await core.post(path, body);
    assert.match(`${status} ${errors}`, expected);
  }
});

test("a child has its parent's policies if the request names none", async () => {
  const { core, user } = await aCompany();
  const parent = await user("ann", "gives");
  await done(core.post("auth/token/roles/plain"));
  for (const [path, body] of [
    ["create", { policies: null }],
    ["create", { policies: "" }],
    ["create", { limit_identity_policies: true }],
    // As in Vault, only the role decides whether the token is an orphan.
    ["create/plain", { no_parent: true }],
  ] as const) {
    const { auth } = await done(core.post(`auth/token/${path}`, body, parent));
    assert.deepEqual([auth.policies, auth.orphan], [["default", "gives"], false]);
  }
});

test("a token for another entity can keep a control group without templates", async () => {
  const { core, user, setPolicy } = await aCompany();
  await setPolicy("control", ruleText("secret/a", "read", CONTROL_GROUP));
  await done(core.post("auth/token/roles/any", { allowed_entity_aliases: "*" }));
  const parent = await user("ann", "gives,control");
  const { auth } = await done(core.post("auth/token/create/any", { entity_alias: "other" }, parent));
  assert.deepEqual(auth.policies, ["control", "default", "gives"]);
});

test("a token in a child namespace does not inherit its parent's policies", async () => {
  const { core, user, setPolicy } = await aCompany();
  await setPolicy("admin", 'path "team/auth/token/create" { capabilities = ["update", "sudo"] }');
  for (const parent of [core.rootToken, await user("ann", "admin")]) {
    const { auth } = await done(core.post("team/auth/token/create", {}, parent));
    assert.deepEqual(auth.policies, ["default"]);
  }
});

test("a root token is rejected if the role's CIDRs would not restrict it", async () => {
  const core = await aCore();
  await done(core.post("auth/token/roles/bound", { token_bound_cidrs: "10.0.0.0/8" }));
  assert.match((await core.post("auth/token/create/bound", {})).errors.join(), /token_bound_cidrs/);
  await done(core.post("auth/token/create/bound", { ttl: "1h" }));
});

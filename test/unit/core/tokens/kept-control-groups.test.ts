// A user must not avoid an approval by creating a token.
import assert from "node:assert/strict";
import { test } from "node:test";
import { aCore } from "#test/core-harness/a-core.ts";
import { CONTROL_GROUP, policyText, ruleText } from "#test/policies/acl-of.ts";
import { childOf } from "./stage/child-of.ts";
import { loginEngine } from "./stage/login-engine.ts";
import { principalOf } from "./stage/token-state.ts";

const AVOIDS = /would avoid a control group/;

/** @param controlled the path of the user's control group */
async function aUser(controlled = "kv/a", capabilities = "update") {
  const core = await aCore({
    engines: [loginEngine({ ann: { policies: ["creator", "controlled"] } })],
    mounts: [{ path: "auth/open/", type: "open" }],
    policyTexts: {
      creator: policyText({ "auth/token/create*": capabilities }),
      controlled: ruleText(controlled, "read", CONTROL_GROUP),
    },
  });
  const token = (await core.post("auth/open/login/ann", {}, null)).auth.client_token;
  const create = async (body: object, role?: object, parent = token) => {
    if (role) await core.post("auth/token/roles/r", { ...role });
    return (
      await core.post(`auth/token/create${role ? "/r" : ""}`, { policies: ["creator"], ...body }, parent)
    ).errors.join();
  };
  return { core, token, create };
}

test("a child keeps the policy with the control group, or stays restricted by it", async () => {
  const { core, token, create } = await aUser();
  assert.match(await create({}), /add controlled, or set limit_identity_policies$/);
  const whole = await childOf(core, { policies: ["creator", "controlled"] }, token);
  const limited = await childOf(core, { policies: ["creator"], limit_identity_policies: true }, token);
  const grandchild = await childOf(core, { policies: ["creator"] }, limited);
  const restrictions = [whole, limited, grandchild].map((id) => principalOf(core, id).entry.restrictedBy);
  assert.deepEqual(restrictions, [undefined, ["controlled"], ["controlled"]]);
});

test("a batch token cannot carry a restriction, so it needs the policy itself", async () => {
  const { create } = await aUser();
  assert.match(await create({ type: "batch" }), /add controlled, or create a service token$/);
  assert.equal(await create({ type: "batch", policies: ["controlled"] }), "");
});

test("sudo, or a role that names the policies, lifts the requirement", async () => {
  assert.equal(await (await aUser("kv/a", "update sudo")).create({}), "");
  for (const role of [{ allowed_policies: ["creator"] }, { allowed_policies_glob: ["crea*"] }])
    assert.equal(await (await aUser()).create({}, role), "");
  assert.match(await (await aUser()).create({}, {}), AVOIDS);
});

test("a templated control group is not moved to another entity", async () => {
  const policies = ["creator", "controlled"];
  const asOther = [{ policies, entity_alias: "bob" }, { allowed_entity_aliases: ["bob"] }] as const;
  const { create } = await aUser("kv/{{identity.entity.id}}");
  assert.deepEqual([await create({ policies }), await create({ policies }, { orphan: true })], ["", ""]);
  assert.match(await create(...asOther), /a templated rule of controlled needs the entity of your token$/);
  assert.equal(await (await aUser()).create(...asOther), "");
});

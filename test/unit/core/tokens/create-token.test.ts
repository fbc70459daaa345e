import assert from "node:assert/strict";
import { test } from "node:test";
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

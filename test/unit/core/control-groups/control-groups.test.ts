import assert from "node:assert/strict";
import { test } from "node:test";
import { parsePolicy } from "#core/policies/document/parse-policy.ts";
import { aControlGroup, controlled, factor, PROD } from "./stage/a-control-group.ts";

test("a controlled write returns a wrapping token and changes nothing", async () => {
  const { write, version } = await aControlGroup();
  const { ttl, creation_path: path } = await write();
  assert.deepEqual([ttl, path, await version()], [3600, PROD, 1]);
});

test("the request runs once all approvals are there, and an early unwrap keeps the token", async () => {
  const { write, approve, unwrap, ben, cleo } = await aControlGroup();
  const held = await write();
  assert.deepEqual((await approve(held, ben)).data, { approved: false });
  assert.deepEqual((await unwrap(held)).errors, ["Request needs further approval"]);
  assert.deepEqual((await approve(held, cleo)).data, { approved: true });
  assert.equal((await unwrap(held)).data.version, 2);
});

test("of several unwraps, only one runs the request", async () => {
  const { approved, unwrap, version } = await aControlGroup();
  const held = await approved();
  const responses = await Promise.all([unwrap(held), unwrap(held), unwrap(held)]);
  assert.deepEqual([responses.map(({ status }) => status).sort(), await version()], [[200, 400, 400], 2]);
});

test("an approved read returns the value as of the unwrap", async () => {
  const { core, ada, approved, unwrap } = await aControlGroup();
  const held = await approved((await core.get(PROD, ada.client_token)).body.wrap_info);
  await core.post(PROD, { data: { password: "later" } });
  assert.equal((await unwrap(held)).data.data.password, "later");
});

test("a response that the requester wanted wrapped is wrapped when it runs", async () => {
  const { core, ada, approved, unwrap } = await aControlGroup();
  const { body } = await core.request({
    method: "GET",
    path: PROD,
    token: ada.client_token,
    wrapTtlSeconds: 60,
  });
  const { wrap_info: inner } = (await unwrap(await approved(body.wrap_info))).body;
  assert.equal((await unwrap(inner)).data.data.password, "old");
});

test("only the controlled capabilities need approval", async () => {
  const { core, ada, write } = await aControlGroup(factor(1, 'controlled_capabilities = ["update"]'));
  assert.equal((await core.get(PROD, ada.client_token)).data.data.password, "old");
  assert.equal((await write()).ttl, 24 * 3600);
});

test("an approver counts once", async () => {
  const { write, approve, ben } = await aControlGroup();
  const held = await write();
  await approve(held, ben);
  assert.deepEqual((await approve(held, ben)).data, { approved: false });
});

test("a user outside the group cannot approve", async () => {
  const { write, approve, dan } = await aControlGroup();
  assert.match((await approve(await write(), dan)).errors.join(), /only members/);
});

type Stage = Awaited<ReturnType<typeof aControlGroup>>;

/** A token that `creator` makes for a new member of the group. */
async function asOtherMember({ core }: Stage, creator: { client_token: string }) {
  await core.post("auth/token/roles/any", {
    orphan: true,
    allowed_entity_aliases: "*",
    allowed_policies: "control,wide",
  });
  const body = { entity_alias: "other", policies: ["control", "wide"] };
  const { auth } = await core.post("auth/token/create/any", body, creator.client_token);
  const inner = (await core.get("identity/group/name/inner")).data.member_entity_ids;
  await core.post("identity/group/name/inner", { member_entity_ids: [...inner, auth.entity_id] });
  return auth;
}

const OWN_TOKENS: Record<string, (stage: Stage) => Promise<{ client_token: string }>> = {
  "her token": async ({ ada }) => ada,
  "another login": async ({ core }) => (await core.post("auth/staff/login/ada", {}, null)).auth,
  "a child token": async ({ core, ada }) => (await core.post("auth/token/create", {}, ada.client_token)).auth,
  "an orphan with another entity": (stage) => asOtherMember(stage, stage.ada),
};

for (const [name, tokenOf] of Object.entries(OWN_TOKENS)) {
  test(`a requester cannot approve with ${name}`, async () => {
    const stage = await aControlGroup();
    const { errors } = await stage.approve(await stage.write(), await tokenOf(stage));
    assert.match(errors.join(), /their own requests/);
  });

  test(`a user cannot approve what she requested with ${name}`, async () => {
    const stage = await aControlGroup();
    const { errors } = await stage.approve(await stage.write(await tokenOf(stage)), stage.ada);
    assert.match(errors.join(), /their own requests/);
  });
}

test("a token without an entity cannot approve its child's request with a token that it created", async () => {
  const stage = await aControlGroup();
  const { auth: parent } = await stage.core.post("auth/token/create", { policies: ["control", "wide"] });
  const { auth: child } = await stage.core.post("auth/token/create", {}, parent.client_token);
  const { errors } = await stage.approve(await stage.write(child), await asOtherMember(stage, parent));
  assert.match(errors.join(), /their own requests/);
});

test("tokens that one root token created belong to different users", async () => {
  const stage = await aControlGroup();
  const { auth: root } = await stage.core.post("auth/token/create", { policies: ["root"] });
  const { auth } = await stage.core.post("auth/token/create", { policies: ["control"] }, root.client_token);
  assert.equal((await stage.approve(await stage.write(auth), await asOtherMember(stage, root))).status, 200);
});

test("an approver cannot add a second approval with a token that they created", async () => {
  const stage = await aControlGroup();
  const held = await stage.write();
  await stage.approve(held, stage.ben);
  const { errors } = await stage.approve(held, await asOtherMember(stage, stage.ben));
  assert.match(errors.join(), /already approved/);
});

const LOSSES: Record<string, (stage: Stage) => Promise<unknown>> = {
  "the requester's token is revoked": ({ core, ada }) =>
    core.post("auth/token/revoke", { token: ada.client_token }),
  "the requester is disabled": ({ core, ada }) =>
    core.post(`identity/entity/id/${ada.entity_id}`, { disabled: true }),
  "an approver is disabled": ({ core, ben }) =>
    core.post(`identity/entity/id/${ben.entity_id}`, { disabled: true }),
  "an approver leaves the group": ({ core }) =>
    core.post("identity/group/name/inner", { member_entity_ids: [] }),
  "an approver is merged into the requester": ({ core, ada, ben }) =>
    core.post("identity/entity/merge", {
      from_entity_ids: [ben.entity_id],
      to_entity_id: ada.entity_id,
      conflicting_alias_ids_to_keep: [],
      force: true,
    }),
  "the request expires": async ({ core }) => core.clock.advanceSeconds(3601),
};

for (const [name, lose] of Object.entries(LOSSES))
  test(`an approved request does not run after ${name}`, async () => {
    const stage = await aControlGroup();
    const held = await stage.approved();
    if (name.includes("merged")) {
      const [alias] = (await stage.core.get(`identity/entity/id/${stage.ben.entity_id}`)).data.aliases;
      await stage.core.delete(`identity/entity-alias/id/${alias.id}`);
    }
    await lose(stage);
    await stage.unwrap(held);
    assert.equal(await stage.version(), 1);
  });

test("approvers and the requester see the request, and other users do not", async () => {
  const { write, inbox, status, ada, cleo, dan } = await aControlGroup();
  const held = await write();
  assert.deepEqual(await Promise.all([ada, cleo, dan].map(inbox)), [
    [held.accessor],
    [held.accessor],
    undefined,
  ]);
  assert.equal((await status(held, dan)).status, 403);
});

test("the status shows the request and its approvals", async () => {
  const { write, approve, status, ben, cleo } = await aControlGroup();
  const held = await write();
  await approve(held, ben);
  const { data } = await status(held, cleo);
  assert.deepEqual(
    [data.approved, data.request_path, data.request_data, data.authorizations[0].entity_id, data.can_approve],
    [false, PROD, { data: { password: "new" } }, ben.entity_id, true],
  );
});

test("a request that has run leaves no record", async () => {
  const { core, ada, approved, unwrap } = await aControlGroup();
  const stored = () => ["factor/", "logical/"].flatMap((area) => core.store.allKeys(area));
  const before = stored();
  await unwrap(await approved((await core.get(PROD, ada.client_token)).body.wrap_info));
  assert.deepEqual(stored(), before);
});

test("an access grant does not replace the approvals", async () => {
  const { core, ada, ben } = await aControlGroup();
  const wish = { paths: [PROD], capabilities: ["read"], reason: "test" };
  const { id } = (await core.post("identity/access/own", wish, ada.client_token)).data;
  assert.equal(
    (await core.post(`identity/access/request/${id}`, { decision: "grant" }, ben.client_token)).status,
    200,
  );
  assert.equal((await core.get(PROD, ada.client_token)).data, null);
});

test("a child token cannot omit the policy with the control group", async () => {
  const { core, ada } = await aControlGroup();
  const create = (policies: string[]) => core.post("auth/token/create", { policies }, ada.client_token);
  assert.match((await create(["wide"])).errors.join(), /avoid a control group; add control/);
  assert.equal((await create(["control"])).status, 200);
});

test("a snapshot read cannot await approval", async () => {
  const { core, ada } = await aControlGroup();
  const query = { read_snapshot_id: await core.loadSnapshot() };
  assert.equal(
    (await core.request({ method: "GET", path: PROD, query, token: ada.client_token })).status,
    403,
  );
});

test("a user can have only 100 pending requests", async () => {
  const { core, ada, write } = await aControlGroup();
  for (let count = 0; count < 100; count++) await write();
  assert.equal((await core.get(PROD, ada.client_token)).status, 429);
});

test("a request whose token was revoked makes room for a new one", async () => {
  const { core, ada, write } = await aControlGroup();
  const { auth: child } = await core.post("auth/token/create", {}, ada.client_token);
  await write(child);
  for (let count = 1; count < 100; count++) await write();
  await core.post("auth/token/revoke", { token: child.client_token });
  const read = async () => (await core.get(PROD, ada.client_token)).status;
  assert.deepEqual([await read(), await read()], [200, 429]);
});

test("max_ttl caps the wait", async () => {
  const { core, write } = await aControlGroup();
  await core.post("sys/config/control-group", { max_ttl: "10m" });
  assert.equal((await write()).ttl, 600);
});

for (const [group, reason] of [
  ["", /expected 1 to 16 factor blocks/],
  [factor(0), /approvals must be 1 to 64/],
  [factor(1, 'controlled_capabilities = ["delete"]'), /"delete" is not a capability of this rule/],
  [factor(1, "quorum = 2"), /invalid key "quorum"/],
  [`self_auth_allowed = true\n${factor(1)}`, /self_auth_allowed cannot be true/],
  [`ttl = "33d"\n${factor(1)}`, /at most 32 days/],
  ['factor "a" { identity { approvals = 1 } }', /group_names or group_ids/],
] as const)
  test(`a control group is rejected: ${reason.source}`, () => {
    assert.throws(() => parsePolicy(controlled(group)), reason);
  });

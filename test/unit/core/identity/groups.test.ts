// Groups give their policies to members, directly and through groups in groups.
import assert from "node:assert/strict";
import { test } from "node:test";
import { unitedPolicies } from "#core/identity/group.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Proposal } from "#storage/consensus.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { accessorOf, identityCore, login } from "./stage/identity-core.ts";

const POLICIES = { reader: { "identity/group/name/*": ["read"] } } as const;

async function makeGroup(core: TestCore, body: Record<string, unknown>): Promise<string> {
  const { status, data, errors } = await core.post("identity/group", body);
  assert.equal(status, 200, errors.join());
  return data.id;
}

test("members have the policies of their group and of the groups above it", async () => {
  const core = await identityCore({ ada: {} }, { policies: POLICIES });
  const { auth } = await login(core, "ada");
  const read = async () => (await core.get("identity/group/name/team", auth.client_token)).status;
  const team = await makeGroup(core, { name: "team", member_entity_ids: [auth.entity_id] });
  const firm = await makeGroup(core, { name: "firm", member_group_ids: [team], policies: ["reader"] });
  assert.equal(await read(), 200);
  const { data } = await core.get(`identity/entity/id/${auth.entity_id}`);
  assert.deepEqual([data.direct_group_ids, data.inherited_group_ids], [[team], [firm]]);
  const group = (await core.get("identity/group/name/Team")).data;
  assert.deepEqual([group.member_entity_ids, group.parent_group_ids], [[auth.entity_id], [firm]]);
  await core.post("identity/group/name/team", { member_entity_ids: [] });
  assert.equal(await read(), 403);
});

test("root that a record of another server brought along is given to nobody", () => {
  assert.deepEqual(unitedPolicies(["root", "app"], { direct: [], inherited: [] }), ["app"]);
});

test("a group update with modify_index overwrites no concurrent change", async () => {
  const core = await identityCore({});
  const make = async (name: string) => (await core.post("identity/entity", { name })).data.id as string;
  const [ada, bob] = [await make("ada"), await make("bob")];
  const id = await makeGroup(core, { name: "team", cas: 0 });
  const path = `identity/group/id/${id}`;
  const { modify_index: cas } = (await core.get(path)).data;
  assert.equal((await core.post(path, { member_entity_ids: [ada], cas })).status, 204);
  const late = await core.post(path, { member_entity_ids: [bob], cas });
  assert.equal(late.status, 400);
  assert.match(late.errors.join(), /^check-and-set parameter did not match/);
  assert.deepEqual((await core.get(path)).data.member_entity_ids, [ada]);
  assert.equal((await core.post("identity/group", { name: "team", cas: 0 })).status, 400);
});

test("permission for some group names does not reach other groups by ID", async () => {
  const policies = { developer: { "identity/group/name/dev-*": ["create", "update"] } } as const;
  const core = await identityCore({ ada: { policies: ["developer"] } }, { policies });
  const { auth } = await login(core, "ada");
  const id = await makeGroup(core, { name: "chiefs", policies: "chief" });
  const body = { id, member_entity_ids: [auth.entity_id] };
  const made = await core.post("identity/group/name/dev-x", body, auth.client_token);
  assert.match(made.warnings.join(), /ignored these unrecognized parameters: \[id\]/);
  const chiefs = (await core.get(`identity/group/id/${id}`)).data;
  assert.deepEqual([chiefs.name, chiefs.member_entity_ids], ["chiefs", null]);
  assert.deepEqual((await core.get("identity/group/name/dev-x")).data.member_entity_ids, [auth.entity_id]);
});

test("a deleted group gives nothing any more", async () => {
  const core = await identityCore({ ada: {} }, { policies: POLICIES });
  const { auth } = await login(core, "ada");
  const body = { name: "team", member_entity_ids: [auth.entity_id], policies: "reader" };
  const id = await makeGroup(core, body);
  assert.equal((await core.delete(`identity/group/id/${id}`)).status, 204);
  assert.equal((await core.get("identity/group/name/team", auth.client_token)).status, 403);
  assert.deepEqual((await core.get(`identity/entity/id/${auth.entity_id}`)).data.group_ids, []);
  assert.deepEqual(core.store.allKeys("identity-index/root/member/"), []);
});

test("members of a large group leave it in a job", async () => {
  const core = await identityCore({});
  const ids = [];
  for (let n = 0; n < 120; n++) ids.push((await core.post("identity/entity", { name: `e${n}` })).data.id);
  const id = await makeGroup(core, { name: "large", member_entity_ids: ids });
  core.startLeaderTasks();
  await core.delete(`identity/group/id/${id}`);
  await core.until(() => core.store.allKeys("identity-index/root/member/").length === 0, "all have left");
  await core.stopLeaderTasks();
});

test("groups cannot contain themselves", async () => {
  const core = await identityCore({});
  const inner = await makeGroup(core, { name: "inner" });
  const outer = await makeGroup(core, { name: "outer", member_group_ids: [inner] });
  const { status, errors } = await core.post(`identity/group/id/${inner}`, { member_group_ids: [outer] });
  assert.equal(status, 400);
  assert.match(errors[0] ?? "", /^cyclic relationship detected/);
  assert.equal((await core.post(`identity/group/id/${inner}`, { member_group_ids: [inner] })).status, 400);
});

test("an external group has one alias, and another one in its place is told of", async () => {
  const core = await identityCore({}, { policies: POLICIES });
  const canonical_id = await makeGroup(core, { name: "operators", type: "external" });
  const write = (name: string) =>
    core.post("identity/group-alias", { name, mount_accessor: accessorOf(core), canonical_id });
  assert.deepEqual((await write("ops")).warnings, []);
  assert.match((await write("admins")).warnings.join(), /previous alias of this group was replaced/);
});

test("an external group has the members whose logins report it, and loses them by login and renewal", async () => {
  const users = { ada: { groups: ["ops", "unknown"], ttlSeconds: 3600 } as { groups: string[] } };
  const policies = { ...POLICIES, default: { "auth/token/renew-self": ["update"] } } as const;
  const core = await identityCore(users, { policies });
  const id = await makeGroup(core, { name: "operators", type: "external", policies: "reader" });
  const alias = { name: "ops", mount_accessor: accessorOf(core), canonical_id: id };
  assert.equal((await core.post("identity/group-alias", alias)).data.canonical_id, id);
  const { auth } = await login(core, "ada");
  const read = async () => (await core.get("identity/group/name/operators", auth.client_token)).status;
  assert.deepEqual(auth.identity_policies, ["reader"]);
  assert.equal(await read(), 200);
  users.ada.groups = [];
  const renewed = await core.post("auth/token/renew-self", {}, auth.client_token);
  assert.deepEqual([renewed.status, renewed.auth.policies], [200, ["default"]]);
  assert.equal(await read(), 403);
  users.ada.groups = ["ops"];
  await login(core, "ada");
  assert.equal(await read(), 200);
});

const ENDS: [string, (core: TestCore, alias: { id: string; name: string }) => Promise<unknown>][] = [
  ["is deleted", (core, { id }) => core.delete(`identity/group-alias/id/${id}`)],
  [
    "moves to another group",
    async (core, { id, name }) => {
      const canonical_id = await makeGroup(core, { name: "other", type: "external" });
      const body = { name, mount_accessor: accessorOf(core), canonical_id };
      return core.post(`identity/group-alias/id/${id}`, body);
    },
  ],
  [
    "moves to a mount that does not know them",
    (core, { id, name }) =>
      core.post(`identity/group-alias/id/${id}`, { name, mount_accessor: accessorOf(core, "guests") }),
  ],
];
for (const [what, end] of ENDS) {
  test(`members of an external group lose its policies when its alias ${what}`, async () => {
    const core = await identityCore({ ada: { groups: ["ops"] } }, { policies: POLICIES });
    const canonical_id = await makeGroup(core, { name: "operators", type: "external", policies: "reader" });
    const made = { name: "ops", mount_accessor: accessorOf(core), canonical_id };
    const { id } = (await core.post("identity/group-alias", made)).data;
    const { auth } = await login(core, "ada");
    const read = async () => (await core.get("identity/group/name/operators", auth.client_token)).status;
    assert.equal(await read(), 200);
    await end(core, { id, name: "ops" });
    assert.equal(await read(), 403);
    assert.equal((await login(core, "ada")).auth.identity_policies, undefined);
    assert.deepEqual((await core.get("identity/group/name/operators")).data.member_entity_ids, null);
  });
}

test("a user with aliases at two mounts gets no group that only the other mount reported", async () => {
  const core = await identityCore({ ada: { groups: ["ops"] }, ann: {} }, { policies: POLICIES });
  const canonical_id = await makeGroup(core, { name: "operators", type: "external", policies: "reader" });
  const write = (mount: string) =>
    core.post("identity/group-alias", { name: "ops", mount_accessor: accessorOf(core, mount), canonical_id });
  await write("staff");
  const { auth } = await login(core, "ada");
  const guest = (await login(core, "ann", "guests")).auth.entity_id;
  await core.post("identity/entity/merge", { to_entity_id: auth.entity_id, from_entity_ids: [guest] });
  const read = async () => (await core.get("identity/group/name/operators", auth.client_token)).status;
  assert.equal(await read(), 200);
  await write("guests");
  assert.equal(await read(), 403);
});

test("a group stays internal or external", async () => {
  const core = await identityCore({});
  await makeGroup(core, { name: "team" });
  const { errors } = await core.post("identity/group/name/team", { type: "external" });
  assert.deepEqual(errors, ["group type cannot be changed"]);
});

const REJECTED: [string, object, RegExp][] = [
  ["members of an external group", { type: "external", member_entity_ids: ["x"] }, /can't be set manually/],
  ["an unknown member", { member_entity_ids: ["x"] }, /^invalid entity ID "x"$/],
  ["an unknown member group", { member_group_ids: ["x"] }, /^invalid member group ID "x"$/],
  ["an unknown type", { type: "odd" }, /^invalid group type "odd"$/],
  ["root", { policies: "ROOT" }, /^policies cannot contain root$/],
];
for (const [what, body, message] of REJECTED) {
  test(`a group with ${what} is rejected`, async () => {
    const core = await identityCore({});
    const { status, errors } = await core.post("identity/group", { ...body });
    assert.equal(status, 400);
    assert.match(errors[0] ?? "", message);
  });
}

test("a membership change that exceeds max_entry_size says how to split it", async (t) => {
  const core = await identityCore({ ada: {} });
  const { auth } = await login(core, "ada");
  const propose = t.mock.method(core.consensus, "propose", (_: Proposal) =>
    Promise.reject(new VaultError("too_large", "too large")),
  );
  const { status, errors } = await core.post("identity/group", { member_entity_ids: [auth.entity_id] });
  assert.equal(status, 413);
  assert.match(errors.join(), /adds or removes 1 members, whose entities do not fit/);
  assert.equal(propose.mock.calls[0]?.arguments[0].extraBytes, 2048);
});

test("an external group's policies lapse with the commit that disables its auth method", async () => {
  const core = await identityCore({ ada: { groups: ["ops"] }, ann: {} }, { policies: POLICIES });
  const canonical_id = await makeGroup(core, { name: "operators", type: "external", policies: "reader" });
  await core.post("identity/group-alias", { name: "ops", mount_accessor: accessorOf(core), canonical_id });
  const { entity_id } = (await login(core, "ada")).auth;
  const alias = { name: "ann", mount_accessor: accessorOf(core, "guests"), canonical_id: entity_id };
  await core.post("identity/entity-alias", alias);
  const token = (await login(core, "ann", "guests")).auth.client_token;
  const threads = [core, core.anotherThread()];
  const read = () =>
    Promise.all(threads.map(async (one) => (await one.get("identity/group/name/operators", token)).status));
  assert.deepEqual(await read(), [200, 200]);
  const { mounts, removal, transactor } = core.thread;
  const staff = mounts.at("root", "auth/staff/") ?? assert.fail("not mounted");
  await core.node.turns.during(transactor.run((transaction) => removal.begin(transaction, "root", staff)));
  assert.deepEqual(await read(), [403, 403]);
  assert.equal((await login(core, "ann", "guests")).auth.identity_policies, undefined);
});

// identity/entity and identity/entity-alias as operators use them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { accessorOf, identityCore, login } from "./stage/identity-core.ts";

test("an entity is made, found by id, name and lookup, changed and deleted", async () => {
  const core = await identityCore({});
  const made = await core.post("identity/entity", {
    name: "Ada Lovelace",
    metadata: { team: "red" },
    policies: "b,a",
  });
  assert.deepEqual([made.status, made.data.name, made.data.aliases], [200, "Ada Lovelace", null]);
  const { id } = made.data;
  const { data } = await core.get("identity/entity/name/Ada Lovelace");
  assert.deepEqual(
    [data.id, data.metadata, data.policies, data.disabled],
    [id, { team: "red" }, ["a", "b"], false],
  );
  assert.equal((await core.post("identity/entity", { name: "ada lovelace", policies: "c" })).status, 204);
  const found = await core.post("identity/lookup/entity", { name: "ADA LOVELACE" });
  assert.deepEqual([found.data.id, found.data.policies, found.data.metadata], [id, ["c"], { team: "red" }]);
  assert.deepEqual((await core.list("identity/entity/id")).data.keys, [id]);
  assert.equal((await core.delete(`identity/entity/id/${id}`)).status, 204);
  assert.equal((await core.get(`identity/entity/id/${id}`)).status, 404);
  assert.equal((await core.post("identity/lookup/entity", { id })).status, 204);
  assert.equal((await core.list("identity/entity/name")).status, 404);
});

const REJECTED: [string, object, RegExp][] = [
  ["an unknown id", { id: "nobody" }, /^entity not found from id$/],
  ["root", { policies: ["root"] }, /^policies cannot contain root$/],
  ["root in capitals and blanks", { policies: [" ROOT\t"] }, /^policies cannot contain root$/],
  ["a name of another entity", { id: "OWN", name: "Taken" }, /^entity name is already in use$/],
  [
    "metadata with 65 keys",
    { metadata: Object.fromEntries([...Array(65).keys()].map((n) => [n, "x"])) },
    /64/,
  ],
  ["a name with a newline", { name: "a\nb" }, /^name contains a control character$/],
];
for (const [what, body, message] of REJECTED) {
  test(`an entity with ${what} is rejected`, async () => {
    const core = await identityCore({});
    await core.post("identity/entity", { name: "taken" });
    const { data } = await core.post("identity/entity", { name: "own" });
    const sent = JSON.parse(JSON.stringify(body).replace("OWN", data.id));
    const { status, errors } = await core.post("identity/entity", sent);
    assert.equal(status, 400);
    assert.match(errors[0] ?? "", message);
  });
}

test("an entity that is written by its name is the one of that name, whatever id is sent", async () => {
  const core = await identityCore({});
  const { id } = (await core.post("identity/entity", { name: "boss" })).data;
  const made = await core.post("identity/entity/name/dev-x", { id, policies: "dev" });
  assert.notEqual(made.data.id, id);
  const { name, policies } = (await core.get(`identity/entity/id/${id}`)).data;
  assert.deepEqual([name, policies], ["boss", []]);
});

test("a policy for a name counts for its other spellings too", async () => {
  const core = await identityCore(
    { ada: {} },
    { policies: { default: { "identity/entity/name/*": ["read"], "identity/entity/name/boss": ["deny"] } } },
  );
  await core.post("identity/entity", { name: "boss" });
  const { auth } = await login(core, "ada");
  assert.equal((await core.get("identity/entity/name/boss", auth.client_token)).status, 403);
  assert.equal((await core.get("identity/entity/name/BOSS", auth.client_token)).status, 403);
});

test("an alias that was made first decides whose login it is", async () => {
  const core = await identityCore({ ada: {} });
  const { data: entity } = await core.post("identity/entity", { name: "ada" });
  const accessor = accessorOf(core);
  const body = {
    name: "ada",
    canonical_id: entity.id,
    mount_accessor: accessor,
    custom_metadata: { desk: "4" },
  };
  const { data: alias } = await core.post("identity/entity-alias", body);
  assert.equal(alias.canonical_id, entity.id);
  assert.equal((await login(core, "ada")).auth.entity_id, entity.id);
  const read = await core.get(`identity/entity-alias/id/${alias.id}`);
  assert.deepEqual(
    [read.data.name, read.data.custom_metadata, read.data.mount_type],
    ["ada", { desk: "4" }, "open"],
  );
  const found = await core.post("identity/lookup/entity", {
    alias_name: "ada",
    alias_mount_accessor: accessor,
  });
  assert.equal(found.data.id, entity.id);
  await core.delete(`identity/entity-alias/id/${alias.id}`);
  assert.notEqual((await login(core, "ada")).auth.entity_id, entity.id);
});

test("an entity tells when it last logged in, to the day", async () => {
  const core = await identityCore({ ada: {} });
  const { auth } = await login(core, "ada");
  const lastLogin = async () =>
    (await core.list("identity/entity/id")).data.key_info[auth.entity_id].last_login_time;
  const first = await lastLogin();
  core.clock.advanceSeconds(3600);
  await login(core, "ada");
  assert.equal(await lastLogin(), first, "one write a day is enough");
  core.clock.advanceSeconds(86_400);
  await login(core, "ada");
  assert.equal(Date.parse(await lastLogin()) - Date.parse(first), 90_000_000);
});

test("CVE-2021-41802: an alias cannot take the place of another one", async () => {
  const core = await identityCore({ ada: {}, eve: {} });
  const [ada, eve] = [await login(core, "ada"), await login(core, "eve")];
  const { data } = await core.get(`identity/entity/id/${eve.auth.entity_id}`);
  const [own] = data.aliases;
  const taken = await core.post(`identity/entity-alias/id/${own.id}`, {
    name: "ada",
    mount_accessor: accessorOf(core),
  });
  assert.deepEqual(taken.errors, ["alias with combination of mount accessor and name already exists"]);
  const moved = await core.post(`identity/entity-alias/id/${own.id}`, { canonical_id: ada.auth.entity_id });
  assert.equal(moved.status, 400);
  assert.equal((await core.list("identity/entity/id")).data.keys.length, 2);
});

test("merged entities keep their logins and tokens, with the policies of the one that stays", async () => {
  const core = await identityCore(
    { ada: {} },
    { policies: { reader: { "identity/entity/id/*": ["read"] } } },
  );
  const [staff, guest] = [(await login(core, "ada")).auth, (await login(core, "ada", "guests")).auth];
  const path = `identity/entity/id/${staff.entity_id}`;
  await core.post(path, { policies: "reader" });
  assert.equal((await core.get(path, guest.client_token)).status, 403);
  const merge = { from_entity_ids: [guest.entity_id], to_entity_id: staff.entity_id };
  assert.equal((await core.post("identity/entity/merge", merge)).status, 204);
  const { status, data } = await core.get(path, guest.client_token);
  assert.deepEqual([status, data.merged_entity_ids, data.aliases.length], [200, [guest.entity_id], 2]);
  assert.equal((await login(core, "ada", "guests")).auth.entity_id, staff.entity_id);
  await core.post(path, { policies: [] });
  assert.equal((await core.get(path, guest.client_token)).status, 403);
});

test("a disabled entity is not let in again by a merge", async () => {
  const core = await identityCore({ ada: {}, ben: {} });
  const { entity_id: from_entity_ids } = (await login(core, "ada")).auth;
  const { entity_id: to_entity_id } = (await login(core, "ben", "guests")).auth;
  await core.post(`identity/entity/id/${from_entity_ids}`, { disabled: true });
  const merge = () => core.post("identity/entity/merge", { from_entity_ids, to_entity_id });
  assert.match((await merge()).errors.join(), /is disabled: enable it first/);
  assert.equal((await login(core, "ada")).status, 403);
  await core.post(`identity/entity/id/${to_entity_id}`, { disabled: true });
  assert.equal((await merge()).status, 204);
  assert.equal((await login(core, "ada")).status, 403);
});

test("of two aliases of one mount, a merge keeps the one that the request names", async () => {
  const core = await identityCore({ ada: {}, eva: {} });
  const [ada, eva] = [(await login(core, "ada")).auth, (await login(core, "eva")).auth];
  const merge = { from_entity_ids: [eva.entity_id], to_entity_id: ada.entity_id };
  const { status, errors } = await core.post("identity/entity/merge", merge);
  assert.equal(status, 400);
  assert.match(errors[0] ?? "", /conflicting_alias_ids_to_keep/);
  const { data } = await core.get(`identity/entity/id/${eva.entity_id}`);
  const kept = { ...merge, conflicting_alias_ids_to_keep: [data.aliases[0].id] };
  assert.equal((await core.post("identity/entity/merge", kept)).status, 204);
  assert.equal((await login(core, "eva")).auth.entity_id, ada.entity_id);
  assert.notEqual((await login(core, "ada")).auth.entity_id, ada.entity_id);
});

test("several entities are deleted at once", async () => {
  const core = await identityCore({});
  const ids = [];
  for (const name of ["a", "b", "c"]) ids.push((await core.post("identity/entity", { name })).data.id);
  assert.equal(
    (await core.post("identity/entity/batch-delete", { entity_ids: ids.slice(0, 2) })).status,
    204,
  );
  assert.deepEqual((await core.list("identity/entity/name")).data.keys, ["c"]);
});

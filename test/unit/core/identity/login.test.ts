// A user's logins belong to the same entity every time, and their tokens have its policies.
import assert from "node:assert/strict";
import { test } from "node:test";
import { newEntity } from "#core/identity/entity.ts";
import { newGroup } from "#core/identity/group.ts";
import { accessorOf, identityCore, login } from "./stage/identity-core.ts";

const READS = { "identity/entity/id/*": ["read"] } as const;

test("the first login makes an entity, and later ones find it", async () => {
  const core = await identityCore({ ada: {}, bob: {} });
  const first = await login(core, "ada");
  const second = await login(core, "ada");
  const bob = await login(core, "bob");
  const { entity_id: id } = first.auth;
  assert.equal(second.auth.entity_id, id);
  assert.notEqual(bob.auth.entity_id, id);
  const { data } = await core.get(`identity/entity/id/${id}`);
  assert.match(data.name, /^entity_[0-9a-f]{16}$/);
  assert.deepEqual(
    data.aliases.map((alias: Record<string, unknown>) => [
      alias.name,
      alias.mount_accessor,
      alias.mount_path,
    ]),
    [["ada", accessorOf(core), "auth/staff/"]],
  );
  const { data: token } = await core.post("auth/token/lookup", { token: first.auth.client_token });
  assert.equal(token.entity_id, id);
});

test("users of one name in two auth mounts are two entities", async () => {
  const core = await identityCore({ ada: {} });
  const [staff, guest] = [await login(core, "ada"), await login(core, "ada", "guests")];
  assert.notEqual(staff.auth.entity_id, guest.auth.entity_id);
});

test("logins at the same time make one entity", async () => {
  const core = await identityCore({ ada: {} });
  const responses = await Promise.all(Array.from({ length: 10 }, () => login(core, "ada")));
  assert.equal(new Set(responses.map(({ auth }) => auth.entity_id)).size, 1);
  assert.equal((await core.list("identity/entity/id")).data.keys.length, 1);
});

test("policies of the entity count for tokens that exist already, until they are taken away", async () => {
  const core = await identityCore({ ada: {} }, { policies: { reader: READS } });
  const { auth } = await login(core, "ada");
  const path = `identity/entity/id/${auth.entity_id}`;
  const read = async () => (await core.get(path, auth.client_token)).status;
  assert.equal(await read(), 403);
  await core.post(path, { policies: ["Reader"] });
  assert.equal(await read(), 200);
  const { data } = await core.post("auth/token/lookup", { token: auth.client_token });
  assert.deepEqual([data.identity_policies, data.external_namespace_policies], [["reader"], {}]);
  const again = await login(core, "ada");
  assert.deepEqual(
    [again.auth.policies, again.auth.token_policies, again.auth.identity_policies],
    [["default", "reader"], ["default"], ["reader"]],
  );
  await core.post(path, { policies: [] });
  assert.equal(await read(), 403);
});

test("another request thread sees the change at once", async () => {
  const core = await identityCore({ ada: {} }, { policies: { reader: READS } });
  const { auth } = await login(core, "ada");
  const path = `identity/entity/id/${auth.entity_id}`;
  const other = core.anotherThread();
  assert.equal((await other.get(path, auth.client_token)).status, 403);
  await core.post(path, { policies: ["reader"] });
  assert.equal((await other.get(path, auth.client_token)).status, 200);
});

test("a disabled entity cannot log in and its tokens are rejected; enabled again they go on", async () => {
  const core = await identityCore({ ada: {} }, { policies: { default: READS } });
  const { auth } = await login(core, "ada");
  const path = `identity/entity/id/${auth.entity_id}`;
  await core.post(path, { disabled: true });
  assert.equal((await core.get(path, auth.client_token)).status, 403);
  assert.equal((await login(core, "ada")).status, 403);
  await core.post(path, { disabled: false });
  assert.equal((await core.get(path, auth.client_token)).status, 200);
});

test("tokens of a deleted entity are rejected, and the next login makes a new one", async () => {
  const core = await identityCore({ ada: {} }, { policies: { default: READS } });
  const { auth } = await login(core, "ada");
  const path = `identity/entity/id/${auth.entity_id}`;
  await core.delete(path);
  assert.equal((await core.get(path, auth.client_token)).status, 403);
  assert.notEqual((await login(core, "ada")).auth.entity_id, auth.entity_id);
});

test("a write that an entity's policy allowed fails when the policy is taken away meanwhile", async () => {
  const core = await identityCore({ ada: {} }, { policies: { writer: { "identity/group": ["update"] } } });
  const { auth } = await login(core, "ada");
  await core.post(`identity/entity/id/${auth.entity_id}`, { policies: ["writer"] });
  core.consensus.hold();
  const taken = core.post(`identity/entity/id/${auth.entity_id}`, { policies: [] });
  const written = core.post("identity/group", { name: "late" }, auth.client_token);
  core.consensus.release();
  assert.equal((await taken).status, 204);
  assert.equal((await written).status, 403);
});

test("child tokens belong to the entity of their parent, orphans to none", async () => {
  const core = await identityCore(
    { ada: {} },
    { policies: { default: { "auth/token/*": ["update", "sudo"] } } },
  );
  const { auth } = await login(core, "ada");
  const child = await core.post("auth/token/create", {}, auth.client_token);
  const orphan = await core.post("auth/token/create-orphan", {}, auth.client_token);
  assert.deepEqual([child.auth.entity_id, orphan.auth.entity_id], [auth.entity_id, ""]);
});

test("entities and what they allow outlive a restart", async () => {
  const core = await identityCore({ ada: {} }, { policies: { reader: READS } });
  const { auth } = await login(core, "ada");
  const path = `identity/entity/id/${auth.entity_id}`;
  await core.post(path, { policies: ["reader"] });
  const later = await core.restarted();
  assert.equal((await later.get(path, auth.client_token)).status, 200);
  assert.equal((await login(later, "ada")).auth.entity_id, auth.entity_id);
});

test("names of entities and groups that nobody names are too long to meet by chance", () => {
  assert.match(newEntity(0).name, /^entity_[0-9a-f]{16}$/);
  assert.match(newGroup(0).name, /^group_[0-9a-f]{16}$/);
});

test("a name with surrounding whitespace does not get another user's entity", async () => {
  const core = await identityCore({});
  await core.post("auth/token/roles/any", { allowed_entity_aliases: "*" });
  const statuses = [];
  for (const name of ["ada", "ada ", " bob", " bob", "bob"])
    statuses.push((await core.post("auth/token/create/any", { entity_alias: name })).status);
  assert.deepEqual(statuses, [200, 403, 200, 200, 403]);
});

test("a reported group with surrounding whitespace is another group", async () => {
  const core = await identityCore({ ada: { groups: ["Ops"] }, bob: { groups: [" ops"] } });
  const { data } = await core.post("identity/group", { type: "external", policies: ["ops"] });
  const alias = { name: "ops", mount_accessor: accessorOf(core), canonical_id: data.id };
  await core.post("identity/group-alias", alias);
  assert.ok((await login(core, "ada")).auth.policies.includes("ops"));
  assert.ok(!(await login(core, "bob")).auth.policies.includes("ops"));
});

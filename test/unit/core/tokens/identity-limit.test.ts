// `limit_identity_policies`, as `broker run` uses it.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TokenEntry } from "#core/state/token-entry.ts";
import { Delegations } from "#core/tokens/delegations.ts";
import { aBroker, done } from "../../engines/broker/broker-stage.ts";

const USE = { host: "api.github.com", method: "GET", path: "/user" };

/** A user who has `parent` from the auth method and `groupPolicies` from a group. */
async function aUser(...groupPolicies: string[]) {
  const { core, logIn } = await aBroker();
  const user = await logIn("anna", "parent");
  const { entity_id: entity } = (await done(core.post("auth/token/lookup", { token: user }))).data;
  const setGroup = (policies: readonly string[]) =>
    done(core.post("identity/group/name/finance", { policies, member_entity_ids: [entity] }));
  await setGroup(groupPolicies);
  const create = (policies: string[], more: object = {}, parent = user) =>
    core.post("auth/token/create", { policies, limit_identity_policies: true, ...more }, parent);
  const child = async (...asked: Parameters<typeof create>): Promise<string> =>
    (await done(create(...asked))).auth.client_token;
  const use = async (token: string) => (await core.post("broker/use/github", USE, token)).status;
  return { core, entity, setGroup, create, child, use };
}

test("a limited token and its children do not inherit unlisted group policies", async () => {
  const { core, child, create, use } = await aUser("program");
  const unlimited = { limit_identity_policies: false };
  assert.equal(await use(await child(["parent"], unlimited)), 200);
  const token = await child(["parent"]);
  assert.equal(await use(token), 403);
  assert.equal(await use(await child(["parent"], unlimited, token)), 403);
  assert.equal((await create(["program"], {}, token)).status, 400);
  assert.equal((await create(["parent"], { ...unlimited, type: "batch" }, token)).status, 400);
  assert.equal((await done(core.post("auth/token/lookup", { token }))).data.identity_policies, undefined);
});

test("a listed group policy applies only while the group has it", async () => {
  const { child, setGroup, use } = await aUser("program");
  const token = await child(["program"]);
  assert.equal(await use(token), 200);
  await setGroup([]);
  assert.equal(await use(token), 403);
});

test("restrictions of unlisted group policies still apply", async () => {
  const { core, child, setGroup } = await aUser("program");
  const token = await child(["program"]);
  await setGroup(["program", "reader"]);
  assert.equal((await core.post("broker/use/github", { ...USE, method: "POST" }, token)).status, 403);
});

test("a limited token stops working when its entity is disabled", async () => {
  const { core, child, entity, use } = await aUser("program");
  const token = await child(["program"]);
  await done(core.post(`identity/entity/id/${entity}`, { disabled: true }));
  assert.equal(await use(token), 403);
});

test("a policy that the caller does not have cannot be listed", async () => {
  const { create } = await aUser("program");
  assert.match(String((await create(["admin"])).errors), /must be subset of parent/);
});

for (const [limit, entityId] of [
  [{}, "anna"],
  [{ identityLimit: [] }, "limited-token"],
  [{ restrictedBy: ["control"] }, "limited-token"],
] as const)
  test(`version 0.1.0 reads the delegator of a token with ${JSON.stringify(limit)} as ${entityId}`, () => {
    const services = { identities: { find() {} }, logins: { loginOf() {} }, read() {} };
    const token = { entityId: "anna", type: "service", ...limit } as Partial<TokenEntry> as TokenEntry;
    assert.equal(new Delegations(services as never).describe(token).entityId, entityId);
  });

import assert from "node:assert/strict";
import { test } from "node:test";
import { aCore } from "#test/core-harness/a-core.ts";
import { aCompany, done } from "../identity/stage/delegating-company.ts";
import { childOf } from "./stage/child-of.ts";
import { presented, principalOf, rewrite } from "./stage/token-state.ts";

const DENIED = { code: "permission_denied" };

test("a client credential has its policies, but never root", async () => {
  const { tokens } = (await aCore({ policies: { app: { a: ["read"] } } })).thread;
  const identify = (...policies: string[]) => {
    const credential = { name: "client", policies, current: () => credential };
    return tokens.identifyCredential(credential, { namespace: "root" }, 0);
  };
  assert.deepEqual(identify("app").acl.capabilities("a"), ["read"]);
  assert.throws(() => identify("app", "root"), DENIED);
});

test("only a known token with num_uses counts uses, and none on a sealed node", async () => {
  const core = await aCore();
  const limited = await childOf(core, { num_uses: 2 });
  const { tokens, cache } = core.thread;
  const counts = (id?: string) => tokens.countsUses(id === undefined ? id : presented(id).token);
  cache.refresh();
  assert.deepEqual([limited, core.rootToken, "unknown", undefined].map(counts), [true, false, false, false]);
  core.node.seal();
  assert.equal(counts(limited), false);
});

test("a token still counts uses after its last use has removed it", async () => {
  const core = await aCore();
  const token = await childOf(core, { num_uses: 1 });
  const { tokens, cache } = core.thread;
  await tokens.retire(await tokens.spendUse(principalOf(core, token)));
  cache.refresh();
  assert.equal(tokens.countsUses(presented(token).token), true);
});

test("a request in progress loses its token as soon as the revocation begins", async () => {
  const core = await aCore();
  const token = await childOf(core, { num_uses: 5 });
  const principal = principalOf(core, token);
  const refresh = () => core.thread.tokens.refresh(principal, presented(token), core.clock.logTimeMs());
  assert.deepEqual(refresh().entry, principal.entry);
  await rewrite(core, token, { revoking: "tree" });
  assert.throws(refresh, DENIED);
});

test("only a root token that never expires is exempt from its bound CIDRs", async () => {
  const core = await aCore({ policies: { app: { "auth/token/*": ["read"] } } });
  const token = await childOf(core);
  for (const [policy, expiresAtMs, status] of [
    ["root", 0, 200],
    ["app", 0, 403],
    ["root", core.clock.logTimeMs() + 60_000, 403],
  ] as const) {
    await rewrite(core, token, { boundCidrs: ["10.0.0.0/8"], policies: [policy], expiresAtMs });
    assert.equal((await core.get("auth/token/lookup-self", token)).status, status);
  }
});

test("a batch token has the entity of its login, for quotas and templates", async () => {
  const { core, role, entityOf } = await aCompany();
  const token = await role("batch");
  const entity = await entityOf(token);
  const template = (id: string, text: string) => principalOf(core, id).caller.identityValue(text);
  assert.equal(core.thread.tokens.entityOf(presented(token), core.clock.logTimeMs()), entity);
  assert.equal(template(token, "identity.entity.id"), entity);
  assert.equal(template(token, "unknown"), undefined);
  assert.equal(template(core.rootToken, "identity.entity.id"), undefined);
});

test("a token in a child namespace stops when the entity of any ancestor is deleted", async () => {
  const { core, user, setPolicy, entityOf } = await aCompany();
  const create = async (path: string, body: object, parent: string): Promise<string> =>
    (await done(core.post(path, { ...body }, parent))).auth.client_token;
  await setPolicy("admin", 'path "*" { capabilities = ["create", "update", "sudo"] }');
  await done(core.post("auth/token/roles/any", { allowed_entity_aliases: "*" }));
  const parent = await create("auth/token/create/any", { entity_alias: "bob" }, await user("ann", "admin"));
  const token = await create("team/auth/token/create", {}, parent);
  assert.equal(principalOf(core, token).entry.namespace, "team");
  await done(core.delete(`identity/entity/id/${await entityOf(parent)}`));
  assert.throws(() => principalOf(core, token), DENIED);
});

test("a batch token authorizes its held request until its parent is revoked", async () => {
  const core = await aCore();
  const parent = await childOf(core);
  const token = await childOf(core, { type: "batch", policies: ["app"] }, parent);
  const { entry } = principalOf(core, token);
  const identify = () =>
    core.thread.tokens.identifyRequester(entry, presented(token), core.clock.logTimeMs());
  assert.deepEqual(identify().caller.policies, ["app", "default"]);
  await rewrite(core, parent, { revoking: "tree" });
  assert.throws(identify, DENIED);
});

test("engines are told whether the caller's token has a use limit", async () => {
  const core = await aCore();
  const tokens = [await childOf(core, { num_uses: 2 }), await childOf(core)];
  assert.deepEqual(
    tokens.map((token) => principalOf(core, token).caller.hasCountedUses),
    [true, false],
  );
});

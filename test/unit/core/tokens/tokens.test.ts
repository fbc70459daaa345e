import assert from "node:assert/strict";
import { test } from "node:test";
import { Secret } from "#lib/base/secret.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { aCompany, done } from "../identity/stage/delegating-company.ts";
import { principalOf, transact } from "./stage/token-state.ts";

test("a token's reported permissions follow its entity and its limit", async () => {
  const { core, user, child, entityOf, ask, decide } = await aCompany();
  const { tokens, transactor } = core.thread;
  const report = async (token: string) => {
    core.thread.cache.refresh();
    const { result } = await core.node.turns.during(
      transactor.run((transaction) => tokens.rightsById(Secret.ofText(token), transaction)),
    );
    return (
      result && [
        result.policies.toSorted().join(),
        result.restrictingPolicies?.toSorted().join(),
        result.grants?.length,
      ]
    );
  };
  const login = await user("mona", "gives");
  const entity = `identity/entity/id/${await entityOf(login)}`;
  await done(core.post(entity, { policies: "uses,writer" }));
  await done(decide(core.rootToken, await ask({}, login)));
  const limited = await child({ policies: ["uses"], limit_identity_policies: true }, login);

  assert.deepEqual(await report(core.rootToken), ["root", undefined, undefined]);
  assert.deepEqual(await report(login), ["default,gives,uses,writer", undefined, 1]);
  assert.deepEqual(await report(limited), ["default,uses", "default,uses,writer", 0]);
  await done(core.post(entity, { disabled: true }));
  for (const token of [login, limited, "unknown"]) assert.equal(await report(token), undefined);
});

test("a generated root token is as long as the one-time password, and never expires", async () => {
  const core = await aCore();
  const { clientToken } = await transact(core, (transaction) => core.thread.tokens.issueRoot(transaction));
  assert.match(clientToken, /^hvs\.[A-Za-z0-9]{24}$/);
  const { policies, expiresAtMs, parent } = principalOf(core, clientToken).entry;
  assert.deepEqual([policies, expiresAtMs, parent], [["root"], 0, undefined]);
});

test("an unknown entity has no permissions", async () => {
  const { tokens } = (await aCore()).thread;
  assert.equal(tokens.rightsOfEntity({ namespace: "root" }, "unknown", ["app"]), undefined);
});

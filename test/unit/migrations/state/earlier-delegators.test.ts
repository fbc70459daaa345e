import assert from "node:assert/strict";
import { test } from "node:test";
import { aCore } from "#test/core-harness/a-core.ts";
import { childOf } from "../../core/tokens/stage/child-of.ts";
import { nameOf, rewrite } from "../../core/tokens/stage/token-state.ts";

/** Version 0.1.0 stored delegators without a token, and tokens without a revocation stamp. */
async function afterUpgrade() {
  const core = await aCore();
  const stored = {
    name: "token-ci",
    policies: ["a", "default"],
    entityId: "",
    namespace: "root",
    namespacePath: "",
  };
  const oldToken = async (changes: object = {}) => {
    const id = await childOf(core, { display_name: "ci", policies: ["a"] });
    await rewrite(core, id, { revocationStamp: undefined, ...changes });
    return nameOf(core, id);
  };
  const standIn = async (delegator = { ...stored }) => {
    const { token } = await core.thread.tokens.delegations.complete(delegator);
    return token && "name" in token ? token.name : undefined;
  };
  return { core, stored, oldToken, standIn };
}

test("only a valid, matching token from before the upgrade stands in for a 0.1.0 delegator", async () => {
  const { oldToken, standIn } = await afterUpgrade();
  for (const changes of [
    { revocationStamp: 0 },
    { displayName: "token-other" },
    { policies: ["a", "admin", "default"] },
    { entityId: "ann" },
    { namespace: "team" },
    { expiresAtMs: 1 },
    { revoking: "tree" },
  ]) {
    await oldToken(changes);
    assert.equal(await standIn(), undefined, JSON.stringify(changes));
  }
  const name = await oldToken();
  assert.equal(await standIn(), name);
});

test("the oldest matching token stands in", async () => {
  const { oldToken, standIn } = await afterUpgrade();
  for (let createdAtMs = 6; createdAtMs > 0; createdAtMs--) {
    const name = await oldToken({ createdAtMs });
    assert.equal(await standIn(), name);
  }
});

test("the search for a token is repeated after ten minutes", async () => {
  const { core, stored, oldToken, standIn } = await afterUpgrade();
  const searchedAtMs = core.clock.logTimeMs();
  await standIn(stored);
  const name = await oldToken();
  assert.equal(await standIn(stored), undefined);
  core.clock.advanceMs(searchedAtMs + 600_000 - core.clock.logTimeMs());
  assert.equal(await standIn(stored), name);
});

test("a caller without a token cannot delegate", async () => {
  const { tokens } = (await aCore()).thread;
  const principal = tokens.importPrincipal({ namespace: "root" }, 0);
  assert.throws(() => tokens.delegations.delegatorOf(principal), { code: "permission_denied" });
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { tokenKey, tokenRecord } from "#core/state/token-entry.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { childOf } from "./stage/child-of.ts";
import { isGood } from "./stage/revoke-core.ts";
import { finishJobs, nameOf, principalOf, rewrite, transact } from "./stage/token-state.ts";

test("only expiring tokens of the namespace and prefix are listed as leases", async () => {
  const core = await aCore();
  await childOf(core, { ttl: "1h" });
  const { tokens, transactor } = core.thread;
  for (const [namespace, prefix, expected] of [
    ["root", "auth/token/", ["create/"]],
    ["root", "auth/other/", []],
    ["team", "auth/token/", []],
  ] as const) {
    const { result } = await core.node.turns.during(
      transactor.run(async (transaction) => [...(await tokens.leases.list(transaction, namespace, prefix))]),
    );
    assert.deepEqual(result, expected);
  }
});

test("a token that never expires or is being revoked has no lease", async () => {
  const core = await aCore();
  const { leases } = core.thread.tokens;
  const [live, revoked] = [await childOf(core, { ttl: "1h" }), await childOf(core, { ttl: "1h" })];
  const endless = await childOf(core);
  await rewrite(core, revoked, { revoking: "tree" });
  const leaseOf = (token: string) => `auth/token/create/${nameOf(core, token)}`;
  await transact(core, async (one) => {
    const found = [live, revoked, endless].map((token) => leases.find(one, "root", leaseOf(token))?.id);
    assert.deepEqual(found, [leaseOf(live), undefined, undefined]);
    assert.deepEqual([...(await leases.list(one, "root", "auth/token/create/"))], [nameOf(core, live)]);
    assert.deepEqual([...(await leases.list(one, "root", `${leaseOf(live)}/`))], []);
    await leases.revoke(one, "root", leaseOf(endless));
  });
  assert.equal(await isGood(core, endless), true);
});

test("revoking a prefix deletes its tokens beyond the first page, and none of another namespace", async () => {
  const core = await aCore();
  const { entry } = principalOf(core, await childOf(core, { ttl: "1h" }));
  await transact(core, (one) => {
    // These names sort before every real one.
    for (let at = 0; at < 500; at++)
      one.write(tokenRecord, tokenKey(`!${at}`), { ...entry, name: `!${at}`, namespace: "team" });
  });
  const kept = core.store.allKeys("token/").filter((key) => key !== tokenKey(entry.name));
  await transact(core, (one) =>
    core.thread.tokens.leases.revokeBelow(one, "root", { prefix: "auth/token/", isForced: false }),
  );
  await finishJobs(core);
  assert.deepEqual(core.store.allKeys("token/"), kept);
});

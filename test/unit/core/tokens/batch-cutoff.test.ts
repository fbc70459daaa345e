import assert from "node:assert/strict";
import { test } from "node:test";
import { revokeBatchTokens } from "#core/tokens/batch-cutoff.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { aCompany, SECRET } from "../identity/stage/delegating-company.ts";
import { childOf } from "./stage/child-of.ts";
import { isGood } from "./stage/revoke-core.ts";
import { transact } from "./stage/token-state.ts";

const BATCH = { type: "batch", policies: ["gives", "finance"] };

test("an import revokes only the batch tokens that were issued before it", async () => {
  const core = await aCore();
  const tokens = [await childOf(core, BATCH), await childOf(core)];
  core.clock.advanceSeconds(1);
  await transact(core, revokeBatchTokens);
  tokens.push(await childOf(core, BATCH));
  assert.deepEqual(await Promise.all(tokens.map((token) => isGood(core, token))), [false, true, true]);
});

test("a batch token that an import revoked no longer delegates", async () => {
  const { core, child, service } = await aCompany();
  const works = await service(await child(BATCH));
  core.clock.advanceSeconds(1);
  assert.equal(await works(), true);
  await transact(core, revokeBatchTokens);
  assert.equal(await works(), false);
});

test("a batch token of the imported server can still delegate", async () => {
  const { core } = await aCompany();
  const nowMs = core.clock.logTimeMs();
  const holder = { namespace: "root", namespacePath: "", entityId: "" };
  const token = { path: "auth/token/create", createdAtMs: nowMs - 60_000, expiresAtMs: nowMs + 60_000 };
  const by = { ...holder, name: "token", policies: ["finance"], token };
  await transact(core, revokeBatchTokens);
  const gives = { paths: [SECRET], capabilities: ["read"] } as const;
  assert.equal(core.thread.tokens.delegations.reachOf({ by, gives }, holder), "all");
});

// With large policies, one check takes milliseconds. Lists that check each row must yield in between.
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { folderSummaryPath } from "#core/mounts/folder-summary-path.ts";
import { secretNamesPath } from "#core/mounts/secret-names-path.ts";
import { CompiledAcl } from "#core/policies/matching/compiled-acl.ts";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { identityCore } from "../identity/stage/identity-core.ts";

const ROWS = 30;
const policyTexts = { all: 'path "*" { capabilities = ["read", "list", "update", "sudo"] }' };

/** Each check takes 20 ms of simulated time. */
async function requireTurns(t: TestContext, request: () => Promise<{ status: number }>): Promise<void> {
  let [nowMs, all, inTurn, most] = [performance.now(), 0, 0, 0];
  t.mock.method(performance, "now", () => nowMs);
  const count = (): void => {
    nowMs += 20;
    all++;
    if (inTurn === 0) setImmediate(() => (inTurn = 0));
    most = Math.max(most, ++inTurn);
  };
  const { allows, denies } = CompiledAcl.prototype;
  for (const [name, check] of [
    ["allows", allows],
    ["denies", denies],
  ] as const)
    t.mock.method(CompiledAcl.prototype, name, function (this: CompiledAcl, ...given: unknown[]) {
      count();
      return Reflect.apply(check, this, given);
    });
  assert.equal((await request()).status, 200);
  assert.ok(all >= ROWS && most < 10, `${most} of ${all} checks ran in one turn`);
}

test("identity/entity/id yields between rows", async (t) => {
  const core = await identityCore({}, { policyTexts });
  for (let at = 0; at < ROWS; at++) await core.post("identity/entity", { name: `e${at}` });
  const { auth } = await core.post("auth/token/create", { policies: ["all"] });
  await requireTurns(t, () => core.list("identity/entity/id", auth.client_token));
});

for (const [method, path, query] of [
  ["LIST", "kv/detailed-metadata", {}],
  ["GET", "sys/internal/ui/secrets", {}],
  ["GET", "sys/internal/ui/folder", { path: "kv/" }],
  ["LIST", "auth/token/accessors", { detailed: "true" }],
] as const)
  test(`${path} yields between rows`, async (t) => {
    const paths: AnyPath<unknown>[] = [];
    const core = await aCore({
      engines: [{ type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined }, kvEngine],
      mounts: [
        { path: "sys/", type: "system" },
        { path: "kv/", type: "kv", options: { version: "2" } },
      ],
      policyTexts,
    });
    paths.push(
      secretNamesPath(core.thread.mounts, core.thread.barrier),
      folderSummaryPath(core.thread.mounts),
    );
    let token = "";
    for (let at = 0; at < ROWS; at++) {
      await core.post(`kv/data/${at}`, { data: {} });
      token = (await core.post("auth/token/create", { policies: ["all"] })).auth.client_token;
    }
    await requireTurns(t, () => core.request({ method, path, query, token }));
  });

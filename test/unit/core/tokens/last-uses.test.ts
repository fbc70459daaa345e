import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate as nextTurn } from "node:timers/promises";
import { LAST_USES, LastUses, lastUsesPath, writeLastUses } from "#core/tokens/last-uses.ts";
import { SILENT_LOGGER } from "#lib/base/logger.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const MINUTE_SECONDS = 60;

/** A core with the token of its root, and what notes its uses. */
async function noted() {
  const core = await aCore({
    engines: [
      { type: "system", kind: "secret", isBuiltIn: true, paths: [lastUsesPath], open: () => undefined },
    ],
    mounts: [{ path: "sys/", type: "system" }],
  });
  const { transactor } = core.thread;
  let writes = 0;
  const uses = new LastUses({
    pause: core.clock.pause,
    logger: core.logger,
    logTimeMs: () => core.clock.logTimeMs(),
  });
  uses.begin(async (some) => {
    writes++;
    await transactor.run((transaction) => writeLastUses(transaction, some));
  });
  const [key = ""] = core.store.allKeys("token/");
  const name = key.slice("token/root/".length);
  const lastUse = async (): Promise<string | null> => {
    const path = "auth/token/accessors";
    const { data } = await core.request({ method: "LIST", path, body: { detailed: true } });
    const [accessor] = data.keys;
    return data.key_info[accessor].last_use_time;
  };
  return { core, uses, name, lastUse, writes: () => writes };
}

test("a thousand uses are one write, five minutes after the first", async () => {
  const { core, uses, name, lastUse, writes } = await noted();
  assert.equal(await lastUse(), null);
  for (let use = 0; use < 1000; use++) uses.note({ name, type: "service" });
  core.clock.advanceSeconds(4 * MINUTE_SECONDS);
  const usedAtMs = core.clock.logTimeMs();
  uses.note({ name, type: "service" });
  assert.equal(writes(), 0);
  core.clock.advanceSeconds(MINUTE_SECONDS);
  await core.until(() => writes() === 1 && core.store.allKeys("token-use/").length === 1, "it is written");
  assert.equal(Date.parse((await lastUse()) ?? ""), usedAtMs);
  uses.close();
});

test("a standby's earlier use changes nothing, and expired tokens are omitted", async () => {
  const { core, uses, name, lastUse } = await noted();
  const post = (uses: object) =>
    core.request({ method: "POST", path: `sys/${LAST_USES}`, body: { uses }, token: null, isFromNode: true });
  assert.equal((await post({ [name]: 2000, gone: 3000 })).status, 200);
  assert.equal((await post({ [name]: 1000 })).status, 200);
  assert.equal(Date.parse((await lastUse()) ?? ""), 2000);
  assert.equal(core.store.allKeys("token-use/").length, 1);
  assert.equal((await post({ [name]: "now" })).status, 400);
  uses.close();
});

test("each interval writes only its own service tokens, in pages, even after a failed write", async () => {
  const { core, uses } = await noted();
  const pages: number[] = [];
  uses.begin(async (some) => {
    if (pages.push(Object.keys(some).length) === 1) throw new Error("no leader");
  });
  for (const [count, expected] of [
    [201, [200, 1]],
    [2, [200, 1, 2]],
  ] as const) {
    for (let at = 0; at < count; at++) uses.note({ name: `t${at}`, type: "service" });
    uses.note({ name: "", type: "batch" });
    core.clock.advanceSeconds(5 * MINUTE_SECONDS);
    await core.until(() => pages.length >= expected.length, "the uses are written");
    assert.deepEqual(pages, expected);
  }
  uses.close();
});

test("a standby's report must be an object of at most 200 times", async () => {
  const { core, uses } = await noted();
  const times = (length: number) => Object.fromEntries(Array.from({ length }, (_, at) => [`t${at}`, 1000]));
  const request = { method: "POST", path: `sys/${LAST_USES}`, token: null, isFromNode: true } as const;
  const statuses: number[] = [];
  for (const sent of [times(200), times(201), [1000], 1000, null])
    statuses.push((await core.request({ ...request, body: { uses: sent } })).status);
  assert.deepEqual(statuses, [200, 400, 400, 400, 400]);
  uses.close();
});

test("uses are kept until they can be written", async () => {
  const uses = new LastUses({ pause: async () => {}, logger: SILENT_LOGGER, logTimeMs: () => 1 });
  uses.note({ name: "early", type: "service" });
  await nextTurn();
  const written = await new Promise((resolve) => {
    uses.begin(async (some) => resolve(some));
    uses.note({ name: "late", type: "service" });
  });
  assert.deepEqual(written, { early: 1, late: 1 });
});

import assert from "node:assert/strict";
import { test } from "node:test";
import type { TokenEntry } from "#core/state/token-entry.ts";
import { activityPaths } from "#core/telemetry/activity-paths.ts";
import { ClientActivity } from "#core/telemetry/client-activity.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";

const DAY_SECONDS = 86_400;

/** The clock of tests begins in January 2026. @param leads whether the node can write now */
async function counted(leads = () => true) {
  const paths: AnyPath<unknown>[] = activityPaths();
  const core = await aCore({
    engines: [{ type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined }],
    mounts: [{ path: "sys/", type: "system" }],
  });
  const { transactor } = core.thread;
  const activity = new ClientActivity({
    transactor: {
      run: (work) => (leads() ? transactor.run(work) : Promise.reject(new Error("another node leads"))),
    } as typeof transactor,
    pause: core.clock.pause,
    logger: core.logger,
    logTimeMs: () => core.clock.logTimeMs(),
  });
  const come = async (...clients: readonly Partial<TokenEntry>[]): Promise<void> => {
    for (const client of clients) activity.note({ entityId: "", policies: [], ...client } as TokenEntry);
    core.clock.advanceSeconds(11);
    await core.node.turns.during(new Promise((resolve) => setImmediate(resolve)));
  };
  return { core, activity, come };
}

const counts = (entities: number, tokens: number) => ({
  distinct_entities: entities,
  entity_clients: entities,
  non_entity_tokens: tokens,
  non_entity_clients: tokens,
  clients: entities + tokens,
});

test("each client counts once a month and once in the total; root and wrapping tokens do not", async () => {
  const { core, activity, come } = await counted();
  const [ann, bob] = [{ entityId: "ann" }, { entityId: "bob" }];
  const program = { policies: ["default", "ci"] };
  await come(ann, bob, ann, program, { policies: ["ci", "default"] });
  await come({ ...program, policies: ["default", "ci"], namespace: "team" });
  await come({ policies: ["root"] }, { policies: ["response-wrapping"] });
  core.clock.advanceSeconds(31 * DAY_SECONDS);
  await come(ann, { entityId: "carol" });
  const count = () => core.store.allKeys("client/").length;
  await core.until(() => count() === 6, "all are written");
  const { data } = await core.get("sys/internal/counters/activity");
  assert.deepEqual(data.total, counts(3, 2));
  const [first, second] = data.months.slice(-2);
  assert.deepEqual([first.timestamp, first.counts], ["2026-01-01T00:00:00Z", counts(2, 2)]);
  assert.deepEqual([second.counts, second.new_clients.counts], [counts(2, 0), counts(1, 0)]);
  assert.deepEqual((await core.get("sys/internal/counters/activity/monthly")).data.clients, 2);
  activity.close();
});

test("a client of a month's last seconds counts in that month", async () => {
  const { core, activity, come } = await counted();
  const toFebruaryMs = Date.parse("2026-02-01T00:00:00Z") - core.clock.logTimeMs();
  core.clock.advanceSeconds(toFebruaryMs / 1000 - 5);
  activity.note({ entityId: "ann", policies: [] });
  core.clock.advanceSeconds(6);
  await come({ entityId: "bob" });
  await core.until(() => core.store.allKeys("client/").length === 2, "both are written");
  const { data } = await core.get("sys/internal/counters/activity");
  assert.deepEqual(
    data.months.slice(-2).map(({ counts }: { counts: unknown }) => counts),
    [counts(1, 0), counts(1, 0)],
  );
  activity.close();
});

test("a node that begins to lead counts the clients that it saw in this month and the one before", async () => {
  let leads = false;
  const { core, activity, come } = await counted(() => leads);
  for (const entityId of ["ann", "bob", "carol"]) {
    await come({ entityId });
    core.clock.advanceSeconds(31 * DAY_SECONDS);
  }
  await come({ entityId: "dan" });
  leads = true;
  core.clock.advanceSeconds(600);
  await core.until(() => core.store.allKeys("client/").length > 0, "the clients are written");
  const written = core.store.allKeys("client/").map((key) => key.split("/").slice(-2).join(" "));
  assert.deepEqual(written, ["2026-03 entity-carol", "2026-04 entity-dan"]);
  activity.close();
});

test("a cluster that nobody has used has no numbers, and a time that is none is named", async () => {
  const { core, activity } = await counted();
  assert.equal((await core.get("sys/internal/counters/activity")).status, 204);
  const asked = {
    method: "GET",
    path: "sys/internal/counters/activity",
    query: { start_time: "May" },
  } as const;
  assert.match((await core.request(asked)).errors[0] ?? "", /^start_time: expected a time/);
  activity.close();
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { type AnyEngine, defineEngine } from "#sdk/logical/engine.ts";
import { definePath, writes } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

const ROUND_MS = 60_000;
const countRecord = jsonRecord<{ count: number }>("test-count", 1);

/** An engine whose task counts its runs, takes two steps each, and fails or waits on demand. */
function counter({
  failAt = "",
  waitAt = "",
  isDeferrable = false,
  until = Promise.resolve<undefined>(undefined),
} = {}) {
  const steps: string[] = [];
  const engine = defineEngine<string>({
    type: "counter",
    kind: "secret",
    paths: [
      definePath<string>()({
        pattern: "any",
        summary: "Stores a record.",
        operations: {
          update: writes((_path, { storage }) => void storage.write(countRecord, "any", { count: 0 })),
        },
      }),
    ],
    open: ({ path }) => path,
    periodicTask: {
      ...(isDeferrable && { isDeferrable }),
      step(path, { cachedStorage }, after) {
        steps.push(`${path} ${after ?? "begin"}`);
        if (path === failAt) throw new Error("damaged");
        if (path === waitAt) return until;
        if (after === undefined) return "half";
        const count = cachedStorage.read(countRecord, "count")?.count ?? 0;
        cachedStorage.write(countRecord, "count", { count: count + 1 });
        return undefined;
      },
    },
  });
  return { engine, steps };
}

/** A core with a record in each of these mounts, and the mount `empty/`. */
async function withData(engine: AnyEngine, paths: readonly string[]): Promise<TestCore> {
  const mounts = [...paths, "empty/"].map((path) => ({ path, type: "counter" }));
  const core = await aCore({ engines: [engine], mounts });
  for (const path of paths) await core.post(`${path}any`);
  return core;
}

/** Each turn moves the time by another 100 ms, so a minute passes between two runs. */
function untilLater(core: TestCore, condition: () => boolean, what: string): Promise<void> {
  const passes = (): boolean => {
    core.clock.tick(100);
    return condition();
  };
  return core.until(passes, what);
}

const nextRound = (core: TestCore, steps: readonly string[], expected: number): Promise<void> =>
  untilLater(core, () => steps.length === expected, `${expected} steps`);

const counts = (core: TestCore) => core.store.allKeys("settings/").filter((key) => key.endsWith("/count"));

test("each mount's duty is done step by step, and again a minute later", async () => {
  const { engine, steps } = counter();
  const core = await withData(engine, ["a/", "b/"]);
  core.startLeaderTasks();
  await core.until(() => steps.length === 4, "a first round");
  assert.deepEqual(steps.toSorted(), ["a/ begin", "a/ half", "b/ begin", "b/ half"]);
  await nextRound(core, steps, 8);
  await core.stopLeaderTasks();
  assert.equal(counts(core).length, 2);
});

test("a mount whose duty fails is told of, and keeps no other from its own", async () => {
  const { engine, steps } = counter({ failAt: "a/" });
  const core = await withData(engine, ["a/", "b/"]);
  core.startLeaderTasks();
  await core.until(() => steps.length === 3, "a first round");
  assert.deepEqual(steps.toSorted(), ["a/ begin", "b/ begin", "b/ half"]);
  assert.ok(core.logger.messages("warn").includes("a mount's periodic task failed; will retry"));
  await nextRound(core, steps, 6);
  await core.stopLeaderTasks();
});

test("a mount that waits for another server keeps no other from its duty", async () => {
  const waiting = Promise.withResolvers<undefined>();
  const { engine, steps } = counter({ waitAt: "a/", until: waiting.promise });
  const core = await withData(engine, ["a/", "b/"]);
  core.startLeaderTasks();
  const ofOther = () => steps.filter((step) => step === "b/ half").length;
  await untilLater(core, () => ofOther() === 3, "three rounds of the other mount");
  assert.equal(steps.filter((step) => step === "a/ begin").length, 1);
  waiting.resolve(undefined);
  await core.stopLeaderTasks();
});

test("only the leader runs steps, and a step that conflicts with a write runs again", async () => {
  const { engine, steps } = counter();
  const core = await withData(engine, ["a/"]);
  const endMs = core.clock.monotonicMs() + 3 * ROUND_MS;
  await untilLater(core, () => core.clock.monotonicMs() > endMs, "three rounds' time is over");
  assert.deepEqual(steps, []);
  let isFirst = true;
  core.consensus.intercept((proposal) => {
    const key = proposal.writes.find((write) => write.key.endsWith("/count"))?.key;
    if (!isFirst || key === undefined) return undefined;
    isFirst = false;
    return { kind: "conflict", key };
  });
  core.startLeaderTasks();
  await core.until(() => counts(core).length === 1, "it was done");
  assert.deepEqual(steps, ["a/ begin", "a/ half", "a/ half"]);
  await core.stopLeaderTasks();
});

test("a mount is skipped until it stores something", async () => {
  const { engine, steps } = counter();
  const core = await withData(engine, ["a/"]);
  core.startLeaderTasks();
  await nextRound(core, steps, 4);
  assert.ok(steps.every((step) => step.startsWith("a/")));
  await core.post("empty/any");
  await untilLater(core, () => steps.includes("empty/ half"), "the mount's first run");
  await core.stopLeaderTasks();
});

const SIXTY_MOUNTS = Array.from({ length: 60 }, (_, at) => `m${at}/`);
const begun = (steps: readonly string[]) => steps.filter((step) => step.endsWith(" begin"));

test("among many mounts, deferrable tasks take turns", async () => {
  const { engine, steps } = counter({ isDeferrable: true });
  const core = await withData(engine, SIXTY_MOUNTS);
  await core.post("empty/any");
  const startMs = core.clock.monotonicMs();
  core.startLeaderTasks();
  await untilLater(core, () => core.clock.monotonicMs() > startMs + ROUND_MS - 1000, "the first round");
  assert.equal(begun(steps).length, 50);
  await untilLater(core, () => begun(steps).length === 100, "the second round");
  assert.equal(new Set(begun(steps)).size, 61);
  await core.stopLeaderTasks();
});

test("other tasks run in every round, however many mounts there are", async () => {
  const { engine, steps } = counter();
  const core = await withData(engine, SIXTY_MOUNTS);
  core.startLeaderTasks();
  await core.until(() => begun(steps).length === 60, "the first round");
  assert.equal(new Set(begun(steps)).size, 60);
  await core.stopLeaderTasks();
});

test("a mount that is enabled after a round runs in the next one", async () => {
  const { engine, steps } = counter();
  const core = await withData(engine, ["a/"]);
  core.startLeaderTasks();
  await nextRound(core, steps, 2);
  const { transactor, mounts } = core.thread;
  const later = { path: "later/", kind: "secret", type: "counter" } as const;
  await core.node.turns.during(transactor.run((one) => mounts.add(one, ROOT_NAMESPACE, later)));
  await core.post("later/any");
  await untilLater(core, () => steps.includes("later/ half"), "the new mount's run");
  await core.stopLeaderTasks();
});

test("among many empty mounts, one that gets settings runs in the next round", async (t) => {
  const { engine, steps } = counter();
  const paths = Array.from({ length: 200 }, (_, at) => `m${at}/`);
  const core = await aCore({ engines: [engine], mounts: paths.map((path) => ({ path, type: "counter" })) });
  const listings = t.mock.method(core.store, "keys");
  const ofMounts = () =>
    listings.mock.calls.filter(({ arguments: [range] }) => range.prefix.startsWith("logical/"));
  core.startLeaderTasks();
  await untilLater(core, () => ofMounts().length >= 200, "a check of every mount");
  const uuid = core.thread.mounts.at(ROOT_NAMESPACE, "m7/")?.uuid;
  const key = `settings/${ROOT_NAMESPACE}/${uuid}/count`;
  await core.node.turns.during(
    core.thread.transactor.run((one) => one.write(countRecord, key, { count: 0 })),
  );
  const endMs = core.clock.monotonicMs() + 1.5 * ROUND_MS;
  await untilLater(core, () => core.clock.monotonicMs() > endMs, "the second round");
  assert.deepEqual(begun(steps), ["m7/ begin"]);
  assert.equal(ofMounts().length, 200 + 50);
  await core.stopLeaderTasks();
});

test("a returning leader runs the task of a mount that was empty in its last term", async (t) => {
  const { engine, steps } = counter();
  const paths = Array.from({ length: 200 }, (_, at) => `m${at}/`);
  const core = await aCore({ engines: [engine], mounts: paths.map((path) => ({ path, type: "counter" })) });
  const listings = t.mock.method(core.store, "keys");
  const checked = () =>
    listings.mock.calls.filter(({ arguments: [range] }) => range.prefix.startsWith("logical/")).length;
  core.startLeaderTasks();
  await untilLater(core, () => checked() >= 200, "a check of every mount");
  await core.stopLeaderTasks();
  for (const path of paths.slice(0, 60)) await core.post(`${path}any`);
  const endMs = core.clock.monotonicMs() + ROUND_MS - 1000;
  core.startLeaderTasks();
  await untilLater(core, () => core.clock.monotonicMs() > endMs, "the first round of the new term");
  assert.equal(begun(steps).length, 60);
  await core.stopLeaderTasks();
});

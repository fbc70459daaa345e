import assert from "node:assert/strict";
import { test } from "node:test";
import { cacheBytesOf, logPlan, planResources } from "#apps/server/main/resource-plan.ts";

const GIB = 2 ** 30;
const MIB = 2 ** 20;
const DEMANDS = { hasPeers: true, maxBodyBytes: 32 * MIB };

test("threads that serve requests leave a processor to Raft where there are peers, and fit into memory", () => {
  const cases: readonly [processors: number, memoryBytes: number, hasPeers: boolean, threads: number][] = [
    [1, 8 * GIB, false, 1],
    [2, 8 * GIB, false, 2],
    [8, 8 * GIB, false, 8],
    [64, 64 * GIB, false, 16],
    [1, 8 * GIB, true, 1],
    [2, 8 * GIB, true, 1],
    [8, 8 * GIB, true, 7],
    [8, GIB / 2, false, 2],
    [8, GIB / 8, true, 1],
  ];
  for (const [processors, memoryBytes, hasPeers, threads] of cases) {
    assert.equal(
      planResources({ processors, memoryBytes }, { ...DEMANDS, hasPeers }).requestThreads,
      threads,
      `${processors}, ${hasPeers}`,
    );
  }
});

test("clients leave descriptors for the Raft log and the state", () => {
  const limit = (descriptors: number | undefined, threads: number): number =>
    planResources({ processors: 2, memoryBytes: GIB, descriptors }, { ...DEMANDS, requestThreads: threads })
      .maxConnections;
  assert.deepEqual(
    [limit(1024, 1), limit(1024, 2), limit(65_536, 8), limit(128, 1), limit(undefined, 2)],
    [691, 345, 7931, 32, 16_384],
  );
});

test("from 512 MiB to 8 GiB and 1 to 16 cores, the allowances fit beside the measured use", () => {
  for (let memoryBytes = 512 * MIB; memoryBytes <= 8 * GIB; memoryBytes += 32 * MIB) {
    for (let processors = 1; processors <= 16; processors++) {
      const plan = planResources({ processors, memoryBytes }, { ...DEMANDS, hasPeers: false });
      const { requestThreads, cacheBytes, cryptoSlots, clientBytes, bodyBytes } = plan;
      // A node uses 186 MiB after load with one request thread, and 38 MiB more for each further one.
      const measured = (148 + 38 * requestThreads + 32 * cryptoSlots) * MIB;
      const machine = `${memoryBytes / MIB} MiB, ${processors} cores`;
      assert.ok(measured + requestThreads * cacheBytes + clientBytes <= memoryBytes, machine);
      assert.ok(
        bodyBytes.bodies + bodyBytes.anonymousBodies + bodyBytes.forwardedBodies < 0.75 * clientBytes,
        machine,
      );
      assert.ok(bodyBytes.forwardedBodies >= 2 * DEMANDS.maxBodyBytes, machine);
    }
  }
});

test("request_threads is honored, with a warning if the threads do not fit", () => {
  for (const [requestThreads, expected] of [
    [5, ["info"]],
    [32, ["info", "warn"]],
  ] as const) {
    const plan = planResources({ processors: 2, memoryBytes: GIB }, { ...DEMANDS, requestThreads });
    const levels: string[] = [];
    logPlan(plan, { info: () => levels.push("info"), warn: () => levels.push("warn") });
    assert.deepEqual([plan.requestThreads, levels], [requestThreads, expected]);
  }
});

test("a low open file limit still allows 64 outbound calls per thread", () => {
  const machine = { processors: 8, memoryBytes: 2 ** 30, descriptors: 1024 };
  assert.ok(planResources(machine, { hasPeers: true, maxBodyBytes: 1 }).outboundCalls >= 64);
});

test("a large host starts one thread, which gets the caches and key threads of all", () => {
  const plan = planResources({ processors: 16, memoryBytes: GIB }, DEMANDS);
  assert.deepEqual([plan.initialThreads, plan.firstKeyThreads], [1, plan.keyGenerationSlots]);
  assert.deepEqual([cacheBytesOf(plan, 1), cacheBytesOf(plan, 5)], [5 * plan.cacheBytes, plan.cacheBytes]);
});

test("an explicit number of threads runs from the start", () => {
  const plan = planResources({ processors: 16, memoryBytes: GIB }, { ...DEMANDS, requestThreads: 3 });
  assert.equal(plan.initialThreads, 3);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { maxConnectionsFor, requestThreadsFor } from "#apps/server/main/node-settings.ts";

const GIB = 2 ** 30;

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
      requestThreadsFor({ processors, memoryBytes }, hasPeers),
      threads,
      `${processors}, ${hasPeers}`,
    );
  }
});

test("clients leave descriptors for the Raft log and the state", () => {
  const limit = (descriptors: number | undefined, threads: number): number =>
    maxConnectionsFor({ processors: 2, memoryBytes: GIB, descriptors }, threads);
  assert.deepEqual(
    [limit(1024, 1), limit(1024, 2), limit(65_536, 8), limit(128, 1), limit(undefined, 2)],
    [691, 345, 8051, 32, Number.POSITIVE_INFINITY],
  );
});

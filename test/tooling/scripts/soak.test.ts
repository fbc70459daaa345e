import assert from "node:assert/strict";
import { test } from "node:test";
import { type Sample, trendsOf } from "#test/soak/resource-use.ts";

const FLAT = { heapMiB: 60, codeMiB: 20, nativeMiB: 80, descriptors: 40, series: 500, diskMiB: 100 };

/** Of a node that receives a million requests. */
function leaksOf(change: (requests: number, at: number) => Partial<Sample>): string[] {
  const samples = Array.from({ length: 60 }, (_, at) => {
    const requests = (at * 1_000_000) / 60;
    return { ...FLAT, requests, ...change(requests, at) };
  });
  return trendsOf(samples).flatMap(({ resource, leaks }) => (leaks ? [resource] : []));
}

const sawtooth = (at: number): number => 4 * (at % 7);

for (const resource of ["heapMiB", "codeMiB", "nativeMiB"] as const)
  test(`20 bytes per request in ${resource} are a leak, even below a larger sawtooth`, () => {
    const leaks = leaksOf((requests, at) => ({ [resource]: 50 + sawtooth(at) + (20 * requests) / 2 ** 20 }));
    assert.deepEqual(leaks, [resource]);
  });

test("a sawtooth or a spike is no leak", () => {
  const leaks = leaksOf((_, at) => ({ heapMiB: 60 + sawtooth(at), nativeMiB: at === 59 ? 900 : 80 }));
  assert.deepEqual(leaks, []);
});

/** Of a node that receives 100,000 requests. */
function leaksOfShortRun(resource: keyof Sample, values: readonly number[]): string[] {
  const samples = values.map((value, at) => ({ ...FLAT, requests: (at * 100_000) / 6, [resource]: value }));
  return trendsOf(samples).flatMap((trend) => (trend.leaks ? [trend.resource] : []));
}

test("in a short run, one low sample is no leak", () => {
  assert.deepEqual(leaksOfShortRun("heapMiB", [92.6, 92.9, 90.5, 92.7, 92.7, 92.6]), []);
});

test("in a short run, the code of a node's first term as the leader is no leak", () => {
  assert.deepEqual(leaksOfShortRun("codeMiB", [22.4, 22.1, 25, 25.4, 25.9, 26]), []);
});

test("a short run finds 150 bytes per request in a heap", () => {
  assert.deepEqual(leaksOfShortRun("heapMiB", [90, 92.4, 94.8, 97.2, 99.5, 101.9]), ["heapMiB"]);
});

test("steadily growing descriptors are a leak", () => {
  assert.deepEqual(
    leaksOf((_, at) => ({ descriptors: 40 + at })),
    ["descriptors"],
  );
});

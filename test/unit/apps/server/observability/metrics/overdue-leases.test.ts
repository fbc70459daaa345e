import assert from "node:assert/strict";
import { test } from "node:test";
import { OverdueLeases } from "#apps/server/observability/metrics/overdue-leases.ts";
import { workKey } from "#core/model/external-work.ts";
import { expiryKey } from "#core/state/expiry.ts";
import { MemoryStore } from "#test/core-harness/memory-store.ts";

function work(connection: string, atMs: number, kind: "lease" | "credential" = "lease"): string[] {
  return Array.from({ length: 150 }, (_, id) =>
    workKey({ namespace: "root", accessor: "db", connection, atMs, kind, id: String(id) }),
  );
}

for (const [what, keys, seconds] of [
  ["nothing is due", [expiryKey(200_000, "lease", "root", "a"), ...work("a", 200_000)], 0],
  ["the sweeper is behind", [expiryKey(40_000, "token", "root", "a")], 60],
  ["the second of two databases is further behind", [...work("a", 90_000), ...work("b", 30_000)], 70],
  [
    "forced revocations and rotations come first",
    [...work("a", 0), ...work("a", 1, "credential"), ...work("a", 95_000)],
    5,
  ],
] as const) {
  test(`the oldest overdue lease when ${what}`, async () => {
    const store = new MemoryStore(new Map(keys.map((key) => [key, new Uint8Array()])));
    const overdue = new OverdueLeases({ store, status: { openLeaderTerm: 1 }, logTimeMs: () => 100_000 });
    await overdue.refresh();
    assert.equal(overdue.gauges[0]?.value, seconds);
  });
}

// A repeated import stops without the last import's entries, and names the way forward.
import assert from "node:assert/strict";
import { test } from "node:test";
import { CLUSTER_KEY } from "#core/state/cluster-record.ts";
import { OWNER_KEY } from "#core/state/effects-owner-record.ts";
import type { StateCache } from "#core/state/state-cache.ts";
import { KeptSource } from "#vault-import/source/kept-source.ts";
import { IMPORTED_KEY } from "#vault-import/staged/earlier-import.ts";

function reject({ node = "n1", owner = "old", clusterVersion = 1, server = "old" }): never {
  const records: Record<string, object> = {
    [IMPORTED_KEY]: { version: 9, value: { clusterId: "old", node } },
    [OWNER_KEY]: { value: { clusterId: owner } },
    [CLUSTER_KEY]: { version: clusterVersion },
  };
  const cache = { read: (_record: unknown, key: string) => records[key] } as unknown as StateCache;
  return new KeptSource("data", "n1").rejectRepetition(cache, server);
}

test("the error names the node that has the entries", () => {
  assert.throws(() => reject({ node: "n2" }), /step-down -to=n2/);
});

test("a step-down is not suggested where it cannot help", () => {
  for (const state of [{ owner: "new" }, { clusterVersion: 9 }, { server: "earlier" }])
    assert.throws(() => reject({ node: "n2", ...state }), /^(?!.*step-down).*restore a snapshot from before/);
});

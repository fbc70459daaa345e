import assert from "node:assert/strict";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { strayDamageIn } from "#apps/chaos/local/faults/state-faults.ts";
import { warningsOf } from "#apps/chaos/report/warnings.ts";
import { DAMAGED } from "#apps/chaos/requester.ts";

test("damage counts against a local run unless the run corrupted that node", () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-damage-"));
  const nodeWith = (name: string, log: string) => {
    writeFileSync(join(directory.path, name), log);
    return { name, node: { logPath: join(directory.path, name) } } as never;
  };
  const found = "[ERROR] the state is damaged: this node stops serving";
  const [corrupted, stray] = [nodeWith("a", found), nodeWith("b", found)];
  const nodes = [corrupted, stray, nodeWith("c", "")];
  assert.deepEqual(strayDamageIn({ nodes, corrupted: new Set([corrupted]) }), [stray]);
});

test("damage in an operator's cluster is reported, even right after a fault", () => {
  const calls = [{ outcome: "unknown", status: 500, reason: DAMAGED, atMs: 1500, tookMs: 1 }];
  const observations = { calls, faults: [{ startMs: 1000, endMs: 2000 }], leaders: [] };
  assert.deepEqual(warningsOf(observations as never, false), [
    `1 response was unexpected, most often "500 ${DAMAGED}".`,
  ]);
});

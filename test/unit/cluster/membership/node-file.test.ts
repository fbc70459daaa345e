import assert from "node:assert/strict";
import { test } from "node:test";
import { NodeFile } from "#cluster/membership/node-file.ts";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { SimulatedDisk } from "#test/simulated-disk/simulated-disk.ts";

test("a node is still pledged if the disk rejects the cancellation", () => {
  const disk = new SimulatedDisk();
  disk.makeDirectory("/data");
  const file = NodeFile.open(disk, "/data", { nodeId: "node1", random: new SeededRandom(1) });
  file.update({ halt: { kind: "pledged", pledge: "p" } });
  disk.hooks = { before: ({ kind }) => (kind === "write" ? { errno: "ENOSPC" } : undefined) };
  assert.throws(() => file.update({ halt: undefined }), /ENOSPC/);
  assert.equal(file.record.halt?.kind, "pledged");
});

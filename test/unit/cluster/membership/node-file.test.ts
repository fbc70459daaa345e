import assert from "node:assert/strict";
import { test } from "node:test";
import { NodeFile } from "#cluster/membership/node-file.ts";
import { SeededRandom } from "#lib/base/seeded-random.ts";
import { loseAll } from "#test/simulated-disk/crash-policy.ts";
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

function aDisk(): SimulatedDisk {
  const disk = new SimulatedDisk();
  disk.makeDirectory("/data");
  disk.syncDirectory("/");
  return disk;
}

const open = (disk: SimulatedDisk, seed: number) =>
  NodeFile.open(disk, "/data", { nodeId: undefined, random: new SeededRandom(seed) });

test("a new node keeps its identity through a power loss", () => {
  const disk = aDisk();
  const { record } = open(disk, 1);
  assert.deepEqual(open(disk.crash(loseAll), 2).record, record);
});

test("only a halted node's file has the format that versions without halts reject", () => {
  const disk = aDisk();
  const file = open(disk, 1);
  const format = () =>
    JSON.parse(new TextDecoder().decode(disk.content(`/data/${disk.list("/data")[0]}`))).format;
  file.update({ halt: { kind: "pledged", pledge: "p" } });
  assert.equal(format(), 3);
  file.update({ halt: undefined });
  assert.equal(format(), 2);
});

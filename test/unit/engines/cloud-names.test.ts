// Names that engines derive from a role or caller must satisfy the cloud's constraints.
import assert from "node:assert/strict";
import { test } from "node:test";
import { below } from "#test/clouds/strict-cloud.ts";
import { CLOUDS, inCloud, strictRow, strictWorld } from "#test/clouds/strict-worlds.ts";

const NAMES = ["first.last", "read_only", "r".repeat(150)];

for (const cloud of CLOUDS)
  test(`${cloud}: roles with any name issue users, and their revocation leaves nothing`, async () => {
    await using world = (await strictWorld(cloud)).world;
    const [[path = "", role] = []] = Object.entries(strictRow(cloud).setup).slice(1);
    const before = await inCloud(world, (things) => below(things, ""));
    for (const name of NAMES) {
      await world.must(world.core.post(`m/${path.replace("main", name)}`, { ...role }));
      const { body } = await world.must(world.core.get(`m/creds/${name}`));
      await world.must(world.core.post("sys/leases/revoke", { lease_id: body.lease_id, sync: true }));
    }
    assert.deepEqual(await inCloud(world, (things) => below(things, "")), before);
  });

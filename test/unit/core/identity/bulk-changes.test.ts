// Requests that change many entities or groups must not block their thread.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { turnsDuring } from "#test/event-loop-turns.ts";
import { identityCore } from "./stage/identity-core.ts";

const COUNT = 200;
const LARGE = Object.fromEntries(Array.from({ length: 60 }, (_, at) => [`key${at}`, "v".repeat(500)]));

async function createMany(core: TestCore, kind: string, metadata = {}): Promise<string[]> {
  const ids: string[] = [];
  while (ids.length < COUNT) ids.push((await core.post(`identity/${kind}`, { metadata })).data.id);
  return ids;
}

for (const kind of ["entity", "group"])
  test(`member_${kind}_ids that exceed a log entry are rejected before all are read`, async () => {
    const core = await identityCore({});
    const ids = [...(await createMany(core, kind, LARGE)), "unknown"];
    const { status, errors } = await core.post("identity/group", { [`member_${kind}_ids`]: ids });
    assert.equal(status, 413);
    assert.match(errors.join(), /max_entry_size/);
  });

test("subgroups are added, and entities merged and deleted, in slices", async (t) => {
  const core = await identityCore({});
  const [into, ...from] = await createMany(core, "entity");
  const requests = {
    group: { member_group_ids: await createMany(core, "group") },
    "entity/merge": { to_entity_id: into, from_entity_ids: from },
    "entity/batch-delete": { entity_ids: await createMany(core, "entity") },
  };
  // Each record takes a millisecond on this clock, however fast the machine is.
  let nowMs = performance.now();
  t.mock.method(performance, "now", () => nowMs++);
  for (const [path, body] of Object.entries(requests)) {
    const turns = await turnsDuring(async () =>
      assert.ok((await core.post(`identity/${path}`, body)).status < 300),
    );
    assert.ok(turns >= COUNT / 20, `${path} took ${turns} turns`);
  }
});

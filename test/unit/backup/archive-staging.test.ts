import assert from "node:assert/strict";
import { test } from "node:test";
import { ArchiveStaging } from "#backup/archive-staging.ts";
import type { Proposal } from "#storage/consensus.ts";
import { NEXT_STATE } from "#storage/shared/node-status.ts";
import { PLAN_KEY } from "#storage/snapshot/restore-progress.ts";

const [AMPLE, SHORT, NONE] = [0, 1, 2];
const COMMITTED = { kind: "committed", version: 1 };

function stagingWith(
  propose: (proposal: Proposal) => Promise<object>,
  room = (_name: string) => AMPLE,
  more = {},
) {
  return ArchiveStaging.begin(
    {
      barrier: { epoch: 1 },
      store: { keys: async () => [], get: () => undefined },
      status: { get: (name: string) => (name.endsWith("Room") ? room(name) : 0) },
      maxEntryBytes: 1024 * 1024,
      consensus: { propose },
      nextId: () => 1,
      monotonicMs: () => 0,
      pause: async () => {},
      delivery: { isPossible: false, allReadPlans: true },
      ...more,
    } as never,
    "replaced",
  );
}

test("a state goes through the log in pieces that do not keep a leader from its heartbeats", async () => {
  const sizes: number[] = [];
  const staging = await stagingWith(async ({ writes }) => {
    sizes.push(...writes.map(({ value }) => value?.length ?? 0));
    return COMMITTED;
  });
  await staging.add(new Uint8Array(3_000_000));
  await staging.putInPlace([]);
  assert.ok(Math.max(...sizes) <= 256 * 1024);
  assert.ok(sizes.reduce((sum, size) => sum + size) >= 3_000_000);
});

test("only a small state may use the disk reserve", async () => {
  const staging = await stagingWith(
    async () => COMMITTED,
    () => SHORT,
  );
  await staging.add(new Uint8Array(500_000));
  await assert.rejects(staging.add(new Uint8Array(3_000_000)), { code: "disk_full" });
});

test("staging and discarding do not wait for pieces that full disks cannot commit", async () => {
  let proposals = 0;
  const staging = await stagingWith(
    () => (++proposals === 1 ? Promise.resolve(COMMITTED) : new Promise(() => {})),
    () => (proposals > 4 ? NONE : AMPLE),
  );
  await assert.rejects(staging.add(new Uint8Array(3_000_000)), { code: "disk_full" });
  await staging.discard();
});

test("a leader that hands over because its disk is short reports the disk", async () => {
  let proposals = 0;
  const staging = await stagingWith(
    async () => (++proposals === 1 ? COMMITTED : { kind: "not-leader" }),
    (name) => (name === "diskRoom" ? SHORT : AMPLE),
  );
  await assert.rejects(staging.add(new Uint8Array(3_000_000)), { code: "disk_full" });
});

test("the switch waits until the leader has built its next state", async () => {
  let checks = 0;
  const get = (name: string) => (name === "nextState" && checks++ < 3 ? NEXT_STATE.building : 0);
  const staging = await stagingWith(async () => COMMITTED, undefined, { status: { get } });
  await staging.putInPlace([]);
  assert.ok(checks > 3);
});

for (const isCurrent of [true, false])
  test(`the switch ${isCurrent ? "keeps" : "drops"} the plan if members ${isCurrent ? "all" : "do not all"} read it`, async () => {
    let plan: Uint8Array | undefined;
    const propose = async ({ writes }: Proposal) => {
      for (const { key, value } of writes) if (key === PLAN_KEY) plan = value;
      return COMMITTED;
    };
    const staging = await stagingWith(propose, undefined, { delivery: { allReadPlans: isCurrent } });
    await staging.putInPlace([]);
    assert.equal(plan !== undefined, isCurrent);
  });

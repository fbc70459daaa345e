import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { ArchiveDelivery } from "#backup/archive-delivery.ts";
import { ArchiveStaging } from "#backup/archive-staging.ts";
import { ClusterMembers } from "#cluster/membership/cluster-view.ts";
import { utf8Text } from "#lib/base/bytes.ts";
import { FEATURE_LEVEL } from "#lib/base/feature-levels.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import type { Proposal } from "#storage/consensus.ts";
import { appendToCopy, type CopyPart } from "#storage/snapshot/archive-copy.ts";
import { HASH_KEY, PIECES_PREFIX, PLAN_KEY } from "#storage/snapshot/restore-progress.ts";

const PART_BYTES = 10;
const CONTENT = Buffer.from(Array.from({ length: 45 }, (_, at) => at));
const member = (incarnation: number, more = {}) => ({
  ...{ incarnation, isConnected: true, isSealed: false, featureLevel: FEATURE_LEVEL },
  ...more,
});

interface Setting {
  readonly standby?: object;
  readonly sharesStore?: boolean;
  readonly isUnrecorded?: boolean;
  readonly status?: Record<string, number>;
  /** Runs before the standby stores a part, and may throw. */
  readonly receive?: (part: CopyPart, ownCopy: string) => void;
}

/** Member 1 leads, and has begun a restore. */
async function aLeader(
  t: TestContext,
  { standby, sharesStore = false, status = {}, isUnrecorded, receive }: Setting = {},
) {
  const folder = mkdtempSync(join(tmpdir(), "coffer-delivery-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const [own, other] = [join(folder, "1"), join(folder, "2")];
  for (const directory of [own, other]) mkdirSync(directory);
  const members = new ClusterMembers();
  const setMembers = (...others: object[]) => members.set({ members: [member(1), ...others] } as never);
  if (!isUnrecorded) setMembers(member(2, standby));
  const thread = { status: { get: (name: string) => status[name] ?? 0 }, logger: { warn: () => {} } };
  const call = async (_member: number, _name: string, part: CopyPart) => {
    receive?.(part, join(own, part.file));
    await appendToCopy(other, part);
  };
  const data = { dataDirectory: own, sharesStore, record: { incarnation: 1 } };
  const records = new Map<string, Uint8Array | undefined>();
  const propose = async ({ writes }: Proposal) => {
    for (const { key, value } of writes) records.set(key, value);
    return { kind: "committed", version: 1 };
  };
  const needs = {
    ...thread,
    delivery: new ArchiveDelivery({ data, thread, members, calls: { call } } as never),
    barrier: { epoch: 1 },
    store: { keys: async () => [], get: () => undefined },
    maxEntryBytes: 512 + PART_BYTES,
    consensus: { propose },
    nextId: () => 1,
    monotonicMs: () => 0,
    pause: async () => {},
  };
  const staging = await ArchiveStaging.begin(needs as never, "replaced");
  const logged = () =>
    Buffer.concat([...records].flatMap(([key, value]) => (key.startsWith(PIECES_PREFIX) && value) || []));
  const textOf = (key: string) => utf8Text(records.get(key) ?? new Uint8Array());
  const copies = () =>
    [own, other].flatMap((one) => readdirSync(one).map((file) => readFileSync(join(one, file))));
  const restore = async () => {
    await staging.add(CONTENT);
    await staging.putInPlace([]);
  };
  return { staging, restore, setMembers, logged, textOf, copies };
}

test("every member gets a copy, and the log only its hash", async (t) => {
  const { restore, logged, textOf, copies } = await aLeader(t);
  await restore();
  assert.deepEqual(copies(), [CONTENT, CONTENT]);
  assert.deepEqual([logged().length, textOf(HASH_KEY)], [0, sha256(CONTENT).toHex()]);
});

for (const [name, setting] of Object.entries<Setting>({
  "a member is down": { standby: { isConnected: false } },
  "a member is sealed": { standby: { isSealed: true } },
  "a member runs the previous release": { standby: { featureLevel: FEATURE_LEVEL - 1 } },
  "a member has not reported its version": { standby: { featureLevel: undefined } },
  "the leader has no member record yet": { isUnrecorded: true },
  "the storage is shared": { sharesStore: true },
  "the cluster has a DR site": { status: { otherSites: 1 } },
}))
  test(`the log carries the state if ${name}`, async (t) => {
    const { restore, logged, copies } = await aLeader(t, setting);
    await restore();
    assert.deepEqual([logged(), copies()], [CONTENT, []]);
  });

// The last offset is that of the empty part, which syncs the copy.
for (const offset of [0, 10, 30, 40, 45])
  test(`the log carries the whole state if a member fails at offset ${offset}`, async (t) => {
    const receive = (part: CopyPart) => assert.notEqual(part.offset, offset);
    const { restore, logged, textOf } = await aLeader(t, { receive });
    await restore();
    assert.deepEqual([logged(), JSON.parse(textOf(PLAN_KEY)).isCopied], [CONTENT, false]);
  });

test("a switch that is tried again, as after a conflict, has the same hash", async (t) => {
  const { staging, restore, textOf } = await aLeader(t);
  await restore();
  await staging.putInPlace([]);
  assert.equal(textOf(HASH_KEY), sha256(CONTENT).toHex());
});

test("the log carries the whole state if a member has joined meanwhile", async (t) => {
  const { staging, setMembers, logged } = await aLeader(t);
  await staging.add(CONTENT);
  await staging.flush();
  setMembers(member(2), member(3));
  await staging.putInPlace([]);
  assert.deepEqual(logged(), CONTENT);
});

test("a copy that has changed on the leader's disk does not reach a switch through the log", async (t) => {
  const receive = (part: CopyPart, ownCopy: string) => {
    if (part.offset < 20) return;
    writeFileSync(ownCopy, new Uint8Array(20));
    throw new Error("down");
  };
  const { restore } = await aLeader(t, { receive });
  await assert.rejects(restore(), /has changed on this node's disk/);
});

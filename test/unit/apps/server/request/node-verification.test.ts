// Only the leader checks the snapshots in buckets, so a step-down during a check must not skip them.
import assert from "node:assert/strict";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { NodeVerification, type NodeVerificationOptions } from "#apps/server/request/node-verification.ts";
import { VERIFICATION_KEY } from "#core/verification/verification-record.ts";
import { stateDirectory } from "#storage/disk/state-directory.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { APPLIED_STATE_KEY, encodeAppliedState, INITIAL_STATE } from "#storage/state/applied-state.ts";
import { ELEMENT_BYTES, encodeStored } from "#storage/state/stored-value.ts";
import { recordingLogger } from "#test/recording-logger.ts";

/** Runs a check on a node whose role may change after it starts. */
async function checksBuckets({
  leadsAtStart = false,
  leadsAtEnd = false,
  replayPolls = 0,
  onDamage = (_isReplaying: boolean) => {},
}): Promise<boolean> {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-verification-"));
  const dataDirectory = directory.path;
  await using store = await LevelStore.open({
    directory: stateDirectory(dataDirectory),
    cacheBytes: 1 << 20,
    mustExist: false,
  });
  await store.write([
    {
      key: APPLIED_STATE_KEY,
      value: encodeAppliedState({ ...INITIAL_STATE, setHash: new Uint8Array(ELEMENT_BYTES).fill(1) }),
    },
    { key: "core/a", value: encodeStored(1, new Uint8Array(ELEMENT_BYTES), new Uint8Array(1)) },
  ]);
  let pauses = 0;
  store.onDamage = () => onDamage(pauses < replayPolls);
  const status = {
    isOpenLeader: leadsAtStart,
    get: (cell: string) => Number(cell === "replaying" && pauses < replayPolls),
  };
  const listeners: ((key: string) => void)[] = [];
  const checked = Promise.withResolvers<boolean>();
  const thread = {
    status,
    logger: recordingLogger(),
    barrier: { isSealed: false },
    monotonicMs: () => 0,
    pause: async () => pauses++,
    cache: {
      read: () => ({ value: { id: "check", reports: {} } }),
      onChange: (_area: string, changed: (key: string) => void) => listeners.push(changed),
    },
  };
  const verification = new NodeVerification({
    thread,
    data: { dataDirectory, record: { nodeId: "n1" } },
    peers: {
      state: store,
      consensus: { call: async (method: string) => (method === "stateMarks" ? [] : undefined) },
      members: { members: [], onChange: () => {} },
    },
    node: { sealCondition: async () => ({ backends: [] }) },
    telemetry: { instruments: { meter: { gauges: () => {} } } },
    checkSnapshots: async (isLeader: boolean) => checked.resolve(isLeader),
  } as unknown as NodeVerificationOptions);
  for (const changed of listeners) changed(VERIFICATION_KEY);
  status.isOpenLeader = leadsAtEnd;
  return await checked.promise.finally(() => verification.close());
}

test("a leader that steps down during a check still checks the buckets", async () => {
  assert.equal(await checksBuckets({ leadsAtStart: true }), true);
});

test("a node that is elected during a check also checks the buckets", async () => {
  assert.equal(await checksBuckets({ leadsAtEnd: true }), true);
});

test("a standby does not check the buckets", async () => {
  assert.equal(await checksBuckets({}), false);
});

test("a state is compared with its hash only after the replay", async () => {
  const reports: boolean[] = [];
  await checksBuckets({ replayPolls: 100, onDamage: (isReplaying) => void reports.push(isReplaying) });
  assert.deepEqual(reports, [false]);
});

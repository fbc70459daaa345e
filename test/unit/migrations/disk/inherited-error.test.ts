import assert from "node:assert/strict";
import { mkdtempDisposableSync, utimesSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { inheritedErrorMs, stateWrittenAtMs } from "#migrations/disk/inherited-error.ts";
import { encodePayload, stampLogTime } from "#storage/entry-payload.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { storeOf } from "#test/simulation/node/simulated-state-port.ts";
import { SimulatedStateStore } from "#test/simulation/node/simulated-state-store.ts";

const HOUR = 3_600_000;
const ISSUED = 100 * HOUR;

for (const [name, writtenAfterMs, endsWithElection, expected] of [
  ["an entry that was written long after its log time shows an error", 2 * HOUR, false, -2 * HOUR],
  ["a checkpoint's delay is no error", 60_000, false, undefined],
  ["the time for which a cluster was sealed counts", 2 * HOUR, true, undefined],
] as const) {
  test(name, async () => {
    const store = storeOf(new SimulatedStateStore());
    const machine = await StateMachine.open(store);
    const token = { key: "token/root/a", value: new Uint8Array(1) };
    const data = encodePayload({ origin: 1, sequence: 1, sentAtMs: ISSUED }, [token]);
    stampLogTime(data, ISSUED);
    await machine.apply([{ index: 1, term: 1, data }]);
    if (endsWithElection) await machine.apply([{ index: 2, term: 2, data: undefined }]);
    assert.equal(await inheritedErrorMs(store, ISSUED + writtenAfterMs), expected);
  });
}

test("LevelDB's files show the time of the last write, unless they are a later copy", async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-state-"));
  const startedMs = Date.now();
  const store = await LevelStore.open({ directory: directory.path, cacheBytes: 1 << 20, mustExist: false });
  await store.write([{ key: "token/root/a", value: new Uint8Array(1) }]);
  await store.flush();
  await store.close();
  assert.ok((stateWrittenAtMs(directory.path, false) ?? 0) >= startedMs);
  utimesSync(join(directory.path, "LOG"), new Date(), new Date(Date.now() + HOUR));
  assert.equal(stateWrittenAtMs(directory.path, false), undefined);
});

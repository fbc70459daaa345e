import assert from "node:assert/strict";
import { test } from "node:test";
import { inheritedErrorMs } from "#apps/server/consensus/time/inherited-error.ts";
import { expiryKey } from "#core/state/expiry.ts";
import { encodePayload, stampLogTime } from "#storage/entry-payload.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { storeOf } from "#test/simulation/node/simulated-state-port.ts";
import { SimulatedStateStore } from "#test/simulation/node/simulated-state-store.ts";

const HOUR = 3_600_000;
const ISSUED = 100 * HOUR;

for (const [name, ttlMs, writtenAfterMs, endsWithElection, expected] of [
  ["a token that was overdue when it was written shows an error", HOUR, 2 * HOUR, false, -2 * HOUR],
  ["a checkpoint's delay is no error", 1000, 60_000, false, undefined],
  ["a difference that expires nothing counts as an outage", 3 * HOUR, 2 * HOUR, false, undefined],
  ["the time for which a cluster was sealed counts", HOUR, 2 * HOUR, true, undefined],
] as const) {
  test(name, async () => {
    const store = storeOf(new SimulatedStateStore());
    const machine = await StateMachine.open(store);
    const token = { key: expiryKey(ISSUED + ttlMs, "token", "root", "a"), value: new Uint8Array(1) };
    const data = encodePayload({ origin: 1, sequence: 1, sentAtMs: ISSUED }, [token]);
    stampLogTime(data, ISSUED);
    await machine.apply([{ index: 1, term: 1, data }]);
    if (endsWithElection) await machine.apply([{ index: 2, term: 2, data: undefined }]);
    assert.equal(await inheritedErrorMs(store, ISSUED + writtenAfterMs), expected);
  });
}

import assert from "node:assert/strict";
import { test } from "node:test";
import { CONFIG, STATUS, scheduleFixture } from "#test/snapshot-schedules.ts";

const { scheduling, leading, inFolder } = scheduleFixture();

for (const outcome of ["fails", "hangs"])
  test(`a timeout while a snapshot loads does not blame the storage if the load ${outcome}`, async () => {
    const core = await scheduling();
    await core.post(`${CONFIG}/hourly`, inFolder(outcome, { autoload_enabled: true }));
    const limit = new AbortController();
    const load = (): Promise<never> => {
      limit.abort();
      return outcome === "fails" ? Promise.reject(new Error("socket closed")) : new Promise(() => {});
    };
    const { look } = leading(core, {
      loaded: { present: undefined, ageMsOf: () => 0, load },
      timeout: () => (limit.signal.aborted ? AbortSignal.timeout(1) : limit.signal),
    });
    await look();
    const { data } = await core.get(`${STATUS}/hourly`);
    assert.equal(
      data.loading_error,
      "the snapshot was stored, but loading it timed out",
      JSON.stringify(data),
    );
  });

import assert from "node:assert/strict";
import { buffer } from "node:stream/consumers";
import { test } from "node:test";
import { serverCloudAccess } from "#apps/server/request/own-cloud-identity.ts";
import { scheduledSnapshots } from "#backup/schedule/open-storage.ts";
import { SnapshotFolder } from "#backup/schedule/snapshot-storage.ts";
import { CONFIG, STATUS, scheduleFixture } from "#test/snapshot-schedules.ts";

const { folder, scheduling, leading, inFolder } = scheduleFixture();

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
      loaded: { present: undefined, ageMsOf: () => 0, problemOf: () => "", load },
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

test("reading a schedule's snapshot has a deadline", async (t) => {
  const core = await scheduling();
  await core.post(`${CONFIG}/slow`, inFolder("slow"));
  await leading(core).look();
  const schedule = (await core.get(`${CONFIG}/slow`)).data;
  const url = (await core.get(`${STATUS}/slow`)).data.last_snapshot_url;
  const call = { transaction: { read: () => schedule } } as never;
  const archive = await scheduledSnapshots(folder, serverCloudAccess()).open(call, "slow", url);
  t.mock.method(AbortSignal, "timeout", () => AbortSignal.abort());
  await assert.rejects(buffer(archive), /timed out after 6 hours/);
});

test("reading a snapshot from a directory that hangs times out", { timeout: 20_000 }, async (t) => {
  const core = await scheduling();
  await core.post(`${CONFIG}/stuck`, inFolder("stuck"));
  await leading(core).look();
  const schedule = (await core.get(`${CONFIG}/stuck`)).data;
  const url = (await core.get(`${STATUS}/stuck`)).data.last_snapshot_url;
  const call = { transaction: { read: () => schedule } } as never;
  const archive = await scheduledSnapshots(folder, serverCloudAccess()).open(call, "stuck", url);
  const [entered, resumed] = [Promise.withResolvers<void>(), Promise.withResolvers<Uint8Array>()];
  t.after(() => resumed.resolve(new Uint8Array()));
  t.mock.method(SnapshotFolder.prototype, "open", async function* () {
    entered.resolve();
    yield await resumed.promise;
  });
  t.mock.timers.enable({ apis: ["setTimeout"] });
  const reading = buffer(archive);
  await entered.promise;
  t.mock.timers.tick(10_000);
  await assert.rejects(reading, /timed out waiting for/);
});

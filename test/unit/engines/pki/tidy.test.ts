import assert from "node:assert/strict";
import { test } from "node:test";
import { pkiEngine } from "#engines/pki/pki-engine.ts";
import type { PkiMount } from "#engines/pki/pki-mount.ts";
import { ended, newTidy, tidyStatus, tidyStep, writeTidyStatus } from "#engines/pki/tidy/tidy.ts";
import { autoTidyOf, DEFAULT_OPTIONS, writeAutoTidy } from "#engines/pki/tidy/tidy-config.ts";
import { readRevocationList } from "#lib/crypto/x509/read-revocation-list.ts";
import type { StorageView } from "#sdk/logical/storage-view.ts";
import { ACME_BASE, AcmeClient } from "#test/acme/acme-client.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { withEarlierRecords } from "#test/core-harness/with-earlier-records.ts";
import { done, withRole } from "./pki-stage.ts";

const DAY = 86_400;

async function issue(core: TestCore, ttl: string, isRevoked = false): Promise<string> {
  const { serial_number: serial } = await done(
    core.post("pki/issue/web", { common_name: "a.example.org", ttl }),
  );
  if (isRevoked) await done(core.post("pki/revoke", { serial_number: serial }));
  return serial;
}

test("a tidy removes what has long expired, and nothing else", async () => {
  const core = await withRole();
  await issue(core, "1h");
  await issue(core, "1h", true);
  const valid = await issue(core, "720h");
  core.clock.advanceSeconds(5 * DAY);
  const recent = await issue(core, "1h", true);
  core.clock.advanceSeconds(3600);
  assert.match((await core.post("pki/tidy")).warnings[0] ?? "", /Nothing to tidy/);
  const begun = await core.post("pki/tidy", { tidy_cert_store: true, tidy_revoked_certs: true });
  assert.equal(begun.status, 202);
  const late = await core.post("pki/tidy-cancel");
  assert.deepEqual([late.status, late.warnings], [200, ["There is no tidy to cancel"]]);
  const { data } = await core.get("pki/tidy-status");
  assert.deepEqual(
    [data.state, data.cert_store_deleted_count, data.revoked_cert_deleted_count],
    ["Finished", 2, 1],
  );
  assert.deepEqual((await core.list("pki/certs/revoked")).data.keys, [recent]);
  assert.equal((await core.get(`pki/cert/${valid}`)).status, 200);
  const list = readRevocationList((await core.get("pki/crl")).body);
  assert.equal(Array.from(list?.entries() ?? []).length, 1);
});

test("the status has the same fields before the first tidy", async () => {
  const core = await withRole();
  const before = (await core.get("pki/tidy-status")).data;
  assert.deepEqual([before.state, before.tidy_cert_store], ["Inactive", null]);
  await core.post("pki/tidy", { tidy_cert_store: true });
  const { data } = await core.get("pki/tidy-status");
  assert.deepEqual(Object.keys(before).sort(), Object.keys(data).sort());
});

test("a tidy runs automatically, and goes on where the leader before has stopped", async () => {
  const core = await withRole();
  for (let at = 0; at < 3; at++) await issue(core, "1h", true);
  await done(
    core.post("pki/config/auto-tidy", { enabled: true, tidy_cert_store: true, tidy_revoked_certs: true }),
  );
  core.clock.advanceSeconds(5 * DAY);
  const next = await core.restarted();
  next.startLeaderTasks();
  const isDone = () => next.store.allKeys("logical/").every((key) => !key.includes("/revoked/"));
  await next.until(isDone, "the tidy has ended");
  await next.stopLeaderTasks();
  const { data } = await next.get("pki/tidy-status");
  assert.equal(data.cert_store_deleted_count, 3);
  assert.notEqual(data.last_auto_tidy_finished, null);
  assert.equal("interval_duration" in data, false);
});

test("a tidy that began automatically and was cancelled waits for the next interval", async () => {
  const records = new Map<string, unknown>();
  const view = {
    read: (_kind: unknown, key: string) => records.get(key),
    write: (_kind: unknown, key: string, value: unknown) => void records.set(key, value),
    list: async () => [],
  } as unknown as StorageView;
  writeAutoTidy(view, { enabled: true, tidy_cert_store: true, interval_duration: 3600 });
  const running = newTidy(view, autoTidyOf(view), 5 * DAY * 1000, true);
  const cancelledMs = running.startedMs + 1000;
  writeTidyStatus(view, ended(running, "Cancelled", cancelledMs));
  const stateAfter = async (seconds: number) => {
    const nowMs = cancelledMs + seconds * 1000;
    const views = {
      storage: view,
      cachedStorage: view,
      nowMs,
      beginJob: () => true,
      memory: new Map(),
      noteRotation: () => {},
      emitEvent() {},
    };
    await tidyStep({ wallMs: () => nowMs } as PkiMount, views);
    return tidyStatus(view)?.state;
  };
  assert.equal(await stateAfter(60), "Cancelled");
  assert.equal(await stateAfter(3600), "Running");
});

test("a tidy removes all old orders of an ACME account, then the account", async () => {
  const core = await withRole();
  await done(core.post("pki/config/cluster", { path: ACME_BASE }));
  await done(core.post("pki/config/acme", { enabled: true }));
  const [busy, idle] = [new AcmeClient(core), new AcmeClient(core)];
  for (const client of [busy, idle]) assert.equal((await client.register()).status, 201);
  for (let at = 0; at < 60; at++) assert.equal((await busy.order(`host${at}.example.org`)).status, 201);
  const tidied = async () => {
    core.clock.advanceSeconds(40 * DAY);
    await core.post("pki/tidy", { tidy_acme: true });
    core.startLeaderTasks();
    await core.until(() => core.store.allKeys("job/").length === 0, "the tidy has ended");
    await core.stopLeaderTasks();
    const { data } = await core.get("pki/tidy-status");
    return [data.state, data.acme_orders_deleted_count, data.acme_account_deleted_count];
  };
  assert.deepEqual(await tidied(), ["Finished", 60, 1]);
  assert.deepEqual(await tidied(), ["Finished", 0, 1]);
});

test("a tidy that an earlier release has begun goes on to its end", async () => {
  const core = await withRole({}, { engines: [withEarlierRecords(pkiEngine)] });
  await issue(core, "1h");
  await issue(core, "1h", true);
  core.clock.advanceSeconds(5 * DAY);
  const { options, ...status } = newTidy(
    { read: () => undefined } as unknown as StorageView,
    { ...DEFAULT_OPTIONS, tidy_cert_store: true, tidy_revoked_certs: true },
    core.clock.logTimeMs(),
    false,
  );
  const record = `pki-tidy/1\n${JSON.stringify({ ...status, options, certificates: 7 })}`;
  await core.post("pki/earlier-record/storage/tidy", { record });
  core.startLeaderTasks();
  await core.until(() => core.store.allKeys("job/").length > 0, "the job has begun");
  await core.until(() => core.store.allKeys("job/").length === 0, "the job has ended");
  await core.stopLeaderTasks();
  const { data } = await core.get("pki/tidy-status");
  assert.deepEqual([data.state, data.cert_store_deleted_count], ["Finished", 9]);
});

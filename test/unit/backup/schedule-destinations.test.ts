// Where a schedule may write, who gets the server's own cloud credentials, and buckets that behave unusually.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, rmSync, symlinkSync } from "node:fs";
import { createServer, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { buffer } from "node:stream/consumers";
import { type TestContext, test } from "node:test";
import { serverCloudAccess } from "#apps/server/request/own-cloud-identity.ts";
import { bucketOf } from "#backup/schedule/destination.ts";
import { openStorage } from "#backup/schedule/open-storage.ts";
import type { Schedule } from "#backup/schedule/schedule-record.ts";
import { cloudContext } from "#test/cloud-context.ts";
import { CONFIG, HOUR, STATUS, scheduleFixture } from "#test/snapshot-schedules.ts";

const { folder, scheduling, leading, inFolder, filesIn } = scheduleFixture();
mkdirSync(join(folder, "data"));
const S3 = { storage_type: "aws-s3", aws_s3_bucket: "b", aws_s3_region: "eu-central-1" } as const;
const GCS = { storage_type: "google-gcs", google_gcs_bucket: "b" } as const;
const AZURE = {
  storage_type: "azure-blob",
  azure_container_name: "c",
  azure_account_name: "a",
  azure_auth_mode: "environment",
} as const;
const KEYS = { aws_access_key_id: "AKID", aws_secret_access_key: "secret" };

test("unsafe and contradictory settings are rejected by name", async () => {
  const core = await scheduling();
  symlinkSync(join(folder, "data"), join(folder, "link"));
  await core.post(`${CONFIG}/first`, inFolder("taken"));
  const cases: [object, RegExp][] = [
    [inFolder("link/new"), /path_prefix: expected a directory outside/],
    [inFolder("data/..x"), /path_prefix: expected a directory outside/],
    [inFolder("taken/"), /file_prefix: the schedule first already uses/],
    [{ ...GCS, google_endpoint: "http://storage.googleapis.com" }, /google_endpoint: the server's own/],
    [{ ...GCS, google_endpoint: "storage.googleapis.com.example" }, /google_endpoint: the server's own/],
    [{ ...AZURE, azure_endpoint: "https://blobs.example" }, /azure_endpoint: the server's own/],
    [{ ...AZURE, azure_account_name: "host.example/" }, /azure_account_name: expected letters/],
    [{ ...AZURE, azure_blob_environment: "AzureUSGovernment" }, /azure_blob_environment: expected/],
    [{ ...S3, aws_s3_endpoint: "minio.example" }, /aws_s3_endpoint: the server's own/],
    [{ ...S3, aws_s3_region: "host.example/" }, /aws_s3_region: expected letters/],
    [{ ...S3, ...KEYS, aws_s3_endpoint: "ftp://minio.example" }, /aws_s3_endpoint: expected a host/],
    [{ ...S3, aws_s3_enable_kms: true, aws_s3_server_side_encryption: true }, /at most one/],
    [{ ...S3, aws_s3_kms_key: "alias/k" }, /requires aws_s3_enable_kms/],
    [{ ...S3, path_prefix: "a/../b" }, /path_prefix: must not contain/],
  ];
  for (const [settings, reason] of cases)
    assert.match(
      (await core.post(`${CONFIG}/second`, { interval: "1h", ...settings })).errors.join(),
      reason,
    );
});

test("the server's credentials go to the cloud's own hosts and to those that the operator lists", () => {
  const addressOf = ({ storage_type, ...storage }: Pick<Schedule, "storage_type"> & Schedule["storage"]) =>
    bucketOf({ storage_type, storage }, { COFFER_SNAPSHOT_ENDPOINTS: "https://x.example, http://minio:9000" })
      .address;
  const vpce = "bucket.vpce-1a.s3.eu-central-1.vpce.amazonaws.com";
  assert.equal(addressOf(S3), "https://b.s3.eu-central-1.amazonaws.com");
  assert.equal(addressOf({ ...S3, aws_s3_endpoint: vpce }), `https://b.${vpce}`);
  assert.equal(addressOf(GCS), "https://storage.googleapis.com/b");
  assert.equal(addressOf(AZURE), "https://a.blob.core.windows.net/c");
  const minio = { aws_s3_endpoint: "http://minio:9000/gateway/", aws_s3_force_path_style: true };
  assert.equal(addressOf({ ...S3, ...minio }), "http://minio:9000/gateway/b");
});

const COMMON = { interval: HOUR, retain: 1, max_age: 0, path_prefix: "", file_prefix: "vault" };

test("a stored schedule cannot use the server's credentials at another host either", async () => {
  const storage = { google_gcs_bucket: "b", google_endpoint: "http://127.0.0.1:1" };
  const opening = openStorage(
    { ...COMMON, storage_type: "google-gcs", storage },
    folder,
    serverCloudAccess(cloudContext()),
  );
  await assert.rejects(opening, /the server's own cloud credentials are not sent/);
});

test("a directory that later becomes a link into the data directory is not written", async () => {
  const core = await scheduling();
  await core.post(`${CONFIG}/daily`, inFolder("later"));
  symlinkSync(join(folder, "data"), join(folder, "later"));
  await leading(core).look();
  assert.match((await core.get(`${STATUS}/daily`)).data.last_snapshot_error, /outside the server's data/);
  assert.deepEqual(filesIn("data"), []);
  rmSync(join(folder, "later"));
});

/** A bucket that denies deletions. `page` returns the XML of a listing for its continuation token. */
async function aBucket(t: TestContext, page?: (token: string | null) => string) {
  const objects = new Map<string, Buffer>();
  const targets: string[] = [];
  /** Each runs before its kind of request, and may return the status of the response. */
  const faults: Partial<Record<string, (response: ServerResponse) => unknown>> = {};
  const server = createServer(async (request, response) => {
    targets.push(request.url ?? "");
    const { pathname, searchParams: query } = new URL(request.url ?? "", "http://bucket");
    const key = pathname.slice("/b/".length);
    const body = await buffer(request);
    const status = await faults[key === "" ? "LIST" : (request.method ?? "")]?.(response);
    if (response.headersSent) return;
    if (typeof status === "number") return void response.writeHead(status).end();
    if (request.method === "DELETE") return void response.writeHead(403).end();
    if (request.method === "PUT") objects.set(key, body);
    if (key !== "") return void response.end(request.method === "GET" ? objects.get(key) : "");
    const keys = [...objects.keys()].filter((name) => name.startsWith(query.get("prefix") ?? ""));
    response.end(page?.(query.get("continuation-token")) ?? keys.map((one) => `<Key>${one}</Key>`).join(""));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.after(() => void server.close());
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const storage = { ...S3, ...KEYS, aws_s3_endpoint: address, aws_s3_force_path_style: true };
  const names = async (changes = {}) => {
    const schedule = { ...COMMON, storage_type: S3.storage_type, storage: { ...storage, ...changes } };
    const bucket = await openStorage(schedule, folder, serverCloudAccess(cloudContext()));
    return bucket.names().finally(() => bucket.close());
  };
  return { address, objects, faults, targets, storage, names };
}

const more = (token: string) =>
  `<IsTruncated>true</IsTruncated><NextContinuationToken>${token}</NextContinuationToken>`;

test("a listing follows the token of an empty page, and skips other directories", async (t) => {
  const keys = "<Key>vault-1.snap</Key><Key>vault-hourly/vault-2.snap</Key>";
  const { names } = await aBucket(t, (token) => (token === "a&b" ? keys : more("a&amp;b")));
  assert.deepEqual(await names(), ["vault-1.snap"]);
});

test("a listing that makes no progress fails", async (t) => {
  await assert.rejects((await aBucket(t, () => more("same"))).names(), /same page/);
  await assert.rejects((await aBucket(t, (token) => more(`${Number(token) + 1}`))).names(), /empty pages/);
});

test("requests to a bucket go through the environment's proxy", async (t) => {
  const { address, targets, names } = await aBucket(t);
  t.mock.property(process, "env", { HTTP_PROXY: address });
  await names({ aws_s3_endpoint: "http://bucket.invalid" });
  assert.match(targets.join(), /^http:\/\/bucket\.invalid\/b\//);
});

test("a denied deletion is a warning and keeps the interval; a lost object is reported", async (t) => {
  const { storage, objects } = await aBucket(t);
  const core = await scheduling();
  await core.post(`${CONFIG}/offsite`, { interval: "6h", ...storage });
  const { look, schedules } = leading(core);
  await look();
  core.clock.advanceSeconds(6 * HOUR);
  await look();
  const { data } = await core.get(`${STATUS}/offsite`);
  assert.deepEqual([data.last_snapshot_error, data.consecutive_errors], ["", 0]);
  assert.match(data.last_snapshot_warning, /cannot delete the old snapshot .*403/);
  assert.equal(Date.parse(data.next_snapshot_start) - Date.parse(data.snapshot_start), 6 * HOUR * 1000);
  assert.deepEqual(await schedules.checkNewest(true, () => true), {});
  for (const name of objects.keys()) objects.set(name, Buffer.alloc(0));
  assert.match((await schedules.checkNewest(true, () => true)).offsite ?? "", /is truncated/);
  objects.clear();
  assert.match((await schedules.checkNewest(true, () => true)).offsite ?? "", /is missing/);
});

async function afterFirstUpload(t: TestContext) {
  const bucket = await aBucket(t);
  const core = await scheduling();
  await core.post(`${CONFIG}/offsite`, { interval: "1h", ...bucket.storage });
  const { look, schedules } = leading(core);
  const run = async () => {
    core.clock.advanceSeconds(HOUR);
    await look();
    return (await core.get(`${STATUS}/offsite`)).data;
  };
  await run();
  const check = async (closing?: AbortSignal) =>
    (await schedules.checkNewest(true, () => true, closing)).offsite ?? "";
  return { ...bucket, run, check };
}

test("with a write-only account, a lost upload fails the run before retention", async (t) => {
  const { faults, run } = await afterFirstUpload(t);
  Object.assign(faults, { PUT: () => 200, GET: () => 403 });
  assert.match((await run()).last_snapshot_error, /is missing after the upload/);
});

test("a write-only account passes the run and the check", async (t) => {
  const { faults, run, check } = await afterFirstUpload(t);
  faults.GET = () => 403;
  assert.deepEqual([(await run()).last_snapshot_error, await check()], ["", ""]);
});

test("a partly stored object is reported", async (t) => {
  const { objects, check } = await afterFirstUpload(t);
  for (const [name, content] of objects) objects.set(name, content.subarray(0, -100));
  assert.match(await check(), /is truncated or damaged/);
});

test("an object that the bucket fails to serve is reported", async (t) => {
  const { faults, check } = await afterFirstUpload(t);
  faults.GET = () => 500;
  assert.match(await check(), /cannot check .* 500/);
});

test("a snapshot that a run replaces during the check is not reported as missing", async (t) => {
  const { objects, faults, run, check } = await afterFirstUpload(t);
  faults.LIST = async () => {
    delete faults.LIST;
    objects.clear();
    await run();
  };
  assert.equal(await check(), "");
});

test("a node that stops aborts its check", async (t) => {
  const { faults, check } = await afterFirstUpload(t);
  const closing = new AbortController();
  faults.GET = () => closing.abort();
  assert.match(await check(closing.signal), /cannot check/);
});

test("a download that is cut off is reported with its URL", async (t) => {
  const { faults, run, check } = await afterFirstUpload(t);
  faults.GET = (response) =>
    response.writeHead(200, { "content-length": 100 }).write("\x1f", () => response.socket?.end());
  const expected = /the connection closed during the download of http.*\.snap/;
  assert.match(await check(), expected);
  assert.match((await run()).last_snapshot_error, expected);
});

// When a resource is read again, with the times that users write into it.
import assert from "node:assert/strict";
import { test } from "node:test";
import { readDynamicSecret } from "#apps/kubernetes/operator/sources/dynamic-secret.ts";
import { readCertificate } from "#apps/kubernetes/operator/sources/pki-secret.ts";
import type { SourceCall, SourceResponse } from "#apps/kubernetes/operator/sources/source.ts";
import { readStaticSecret } from "#apps/kubernetes/operator/sources/static-secret.ts";

const HOUR_MS = 3_600_000;

const followed: string[] = [];

async function resyncAfterMs(
  read: (call: SourceCall) => Promise<SourceResponse>,
  spec: object,
  data: object,
): Promise<number | undefined> {
  const envelope = { data, leaseId: "", leaseDurationSeconds: 0, renewable: false, requestId: "" };
  const client = { read: async () => envelope, write: async () => envelope };
  const call = {
    owner: {
      metadata: { name: "db", namespace: "shop", uid: "1", generation: 1 },
      spec: { mount: "m", path: "p", role: "r", destination: {}, ...spec },
    },
    follow: (path: string) => followed.push(path),
    kvRefreshMs: 60_000,
    withClient: (task: (one: unknown) => unknown) => task(client),
    cache: { read: async () => ({ envelope, dueAtMs: undefined }) },
  };
  return (await read(call as unknown as SourceCall)).resyncAfterMs;
}

test("a refreshAfter of zero means the default, not always", async () => {
  const secret = { data: { a: "b" } };
  assert.equal(await resyncAfterMs(readStaticSecret, { refreshAfter: "0s" }, secret), 60_000);
  assert.equal(await resyncAfterMs(readStaticSecret, { refreshAfter: "1h" }, secret), HOUR_MS);
  assert.equal(await resyncAfterMs(readDynamicSecret, { refreshAfter: "0s" }, secret), undefined);
});

test("a rotated password is read again when it is due, or after refreshAfter if that is sooner", async () => {
  const account = { username: "app", password: "p", rotation_period: 86_400, ttl: 3599 };
  assert.equal(await resyncAfterMs(readDynamicSecret, {}, account), HOUR_MS);
  assert.equal(followed.at(-1), "m/p", "events of it start another sync");
  assert.equal(await resyncAfterMs(readDynamicSecret, { refreshAfter: "5s" }, account), 5000);
  assert.equal(await resyncAfterMs(readDynamicSecret, { refreshAfter: "48h" }, account), HOUR_MS);
});

const KEY = { access_key: "id", secret_key: "s", expiration: new Date(HOUR_MS).toISOString() };

test("a static role's access key is read again after its rotation", async (t) => {
  t.mock.method(Date, "now", () => 0);
  assert.equal(await resyncAfterMs(readDynamicSecret, { refreshAfter: "48h" }, KEY), HOUR_MS + 5000);
});

test("a static role's access key is also read meanwhile, because its period may be shortened", async (t) => {
  t.mock.method(Date, "now", () => 0);
  assert.equal(await resyncAfterMs(readDynamicSecret, {}, KEY), 60_000);
});

test("a write that creates an access key is not repeated", async () => {
  assert.equal(await resyncAfterMs(readDynamicSecret, { requestHTTPMethod: "POST" }, KEY), undefined);
});

test("an expiryOffset that is longer than the validity does not replace the certificate forever", async () => {
  const expiration = Math.floor(Date.now() / 1000) + 3600;
  const dueMs = (expiryOffset: string) => resyncAfterMs(readCertificate, { expiryOffset }, { expiration });
  const minutes = async (offset: string) => Math.round(((await dueMs(offset)) ?? 0) / 60_000);
  assert.deepEqual([await minutes("10m"), await minutes("1h"), await minutes("720h")], [50, 40, 40]);
});

// Snapshots of a schedule in buckets of a real S3.
import assert from "node:assert/strict";
import { createHash, randomBytes } from "node:crypto";
import dns from "node:dns";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import { serverCloudAccess } from "#apps/server/request/own-cloud-identity.ts";
import { openStorage } from "#backup/schedule/open-storage.ts";
import type { StorageValues } from "#backup/schedule/schedule-record.ts";
import { SnapshotBucket } from "#backup/schedule/snapshot-storage.ts";
import { S3Bucket } from "#physical/objects/s3-bucket.ts";
import { cloudContext } from "#test/cloud-context.ts";
import type { KeyValueServer } from "#test/databases/key-value-stores.ts";
import {
  askMinio,
  DOMAIN,
  KEYS,
  makeBucket,
  minioMissing,
  REGION,
  startMinio,
} from "#test/object-stores/minio.ts";

const MIB = 1024 * 1024;
const SCHEDULE = { interval: 3600, retain: 1, max_age: 0, path_prefix: "of/coffer/", file_prefix: "nightly" };

describe("snapshots in buckets of Amazon", { skip: minioMissing() }, () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-s3-"));
  const file = join(folder, "sent");
  let server: KeyValueServer;
  before(async () => {
    server = await startMinio();
    await makeBucket(server, "backups");
    writeFileSync(file, randomBytes(100_000));
  });
  after(async () => {
    await server[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });

  const opened = (changes: StorageValues<"aws-s3"> = {}) => {
    const storage = {
      aws_s3_bucket: "backups",
      aws_s3_region: REGION,
      aws_s3_endpoint: server.address,
      aws_s3_force_path_style: true,
      aws_access_key_id: KEYS.accessKeyId,
      aws_secret_access_key: KEYS.secretAccessKey,
      ...changes,
    };
    return openStorage(
      { ...SCHEDULE, storage_type: "aws-s3", storage },
      folder,
      serverCloudAccess(cloudContext()),
    );
  };

  async function requireRoundTrip(changes?: StorageValues<"aws-s3">): Promise<void> {
    const storage = await opened(changes);
    for (const at of [1, 2]) assert.equal(await storage.keep(file, `nightly-${at}.snap`), "");
    assert.deepEqual(await storage.names(), ["nightly-1.snap", "nightly-2.snap"]);
    for (const name of await storage.names()) await storage.remove(name);
    assert.deepEqual(await storage.names(), []);
    storage.close();
  }

  test("they come back as they were sent, encrypted there or not", async () => {
    await requireRoundTrip();
    await requireRoundTrip({ aws_s3_server_side_encryption: true });
    await requireRoundTrip({ aws_s3_enable_kms: true, aws_s3_kms_key: "backups" });
  });

  test("the bucket may be a part of the host's name", async (t) => {
    const { lookup } = dns;
    const asked: string[] = [];
    t.mock.method(dns, "lookup", (host: string, ...more: [dns.LookupAllOptions, () => void]) => {
      asked.push(host);
      lookup("127.0.0.1", ...more);
    });
    const aws_s3_endpoint = `http://${DOMAIN}:${server.port}`;
    await requireRoundTrip({ aws_s3_endpoint, aws_s3_force_path_style: false });
    assert.deepEqual([...new Set(asked)], [`backups.${DOMAIN}`]);
  });

  test("a bucket whose objects are locked takes them", async () => {
    await makeBucket(server, "locked", { "x-amz-bucket-object-lock-enabled": "true" });
    const days = "<DefaultRetention><Mode>GOVERNANCE</Mode><Days>1</Days></DefaultRetention>";
    const rule = `<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled><Rule>${days}</Rule></ObjectLockConfiguration>`;
    await askMinio(server, "PUT", "locked?object-lock=", { body: rule });
    await requireRoundTrip({ aws_s3_bucket: "locked" });
    // That of AWS wants a sum, which MinIO only compares.
    const sums: unknown[] = [];
    const aws = createServer((request, response) => {
      sums.push(request.headers["content-md5"]);
      request.resume().on("end", () => response.writeHead(403).end());
    });
    await once(aws.listen(0, "127.0.0.1"), "listening");
    const { port } = aws.address() as AddressInfo;
    await assert.rejects((await opened({ aws_s3_endpoint: `http://127.0.0.1:${port}` })).keep(file, "x"));
    aws.close();
    assert.equal(sums[0], createHash("md5").update(readFileSync(file)).digest("base64"));
  });

  test("a large one is sent in parts, and nothing is left of one that fails", async () => {
    const large = join(folder, "large");
    writeFileSync(large, randomBytes(12 * MIB));
    const credentials = {
      obtain: async () => ({ value: KEYS, endsAtMs: undefined }),
      files: [],
      isAboutCredentials: () => false,
    };
    const address = `${server.address}/backups`;
    const account = { address, region: REGION, credentials, context: cloudContext(), kmsKeyId: undefined };
    const keep = async (partBytes: number) => {
      const calls = new S3Bucket({ ...account, tls: {}, maxConnections: 2, partBytes });
      const bucket = new SnapshotBucket({ calls, address, workFolder: folder, schedule: SCHEDULE });
      try {
        return await bucket.keep(large, "nightly-3.snap");
      } finally {
        bucket.close();
      }
    };
    assert.equal(await keep(5 * MIB), "");
    assert.match(
      await askMinio(server, "GET", "backups?list-type=2"),
      /<ETag>[^<]*-3[^<]*<.*<Size>12582912</,
    );
    await assert.rejects(keep(4 * MIB), /EntityTooSmall/);
    assert.doesNotMatch(await askMinio(server, "GET", "backups?uploads="), /<Upload>/);
  });

  test("errors quote the message from S3", async (t) => {
    const rejection = async (changes: StorageValues<"aws-s3">) => {
      const storage = await opened(changes);
      return await storage.keep(file, "nightly-9.snap").then(
        () => "none",
        (error: Error) => error.message,
      );
    };
    assert.match(await rejection({ aws_s3_bucket: "nowhere" }), /returned 404 NoSuchBucket/);
    assert.match(await rejection({ aws_secret_access_key: "wrong" }), /returned 403 SignatureDoesNotMatch/);
    assert.match(await rejection({ aws_access_key_id: "nobody" }), /returned 403 InvalidAccessKeyId/);
    assert.match(await rejection({ aws_s3_endpoint: "http://127.0.0.1:1" }), /connection refused/);
    const { now } = Date;
    t.mock.method(Date, "now", () => now() - 3_600_000);
    assert.match(await rejection({}), /returned 403 RequestTimeTooSkewed/);
  });
});

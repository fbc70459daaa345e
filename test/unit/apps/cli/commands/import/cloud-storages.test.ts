// The storages that an old server has in a cloud are read as its own backends write them, at moto and at fakes that verify requests.
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { azureEntries } from "#apps/cli/commands/import/storages/azure-storage.ts";
import { dynamodbEntries, keyOfItem } from "#apps/cli/commands/import/storages/dynamodb-storage.ts";
import { gcsEntries } from "#apps/cli/commands/import/storages/gcs-storage.ts";
import { scanMinioDirectories } from "#apps/cli/commands/import/storages/minio-directories.ts";
import { s3Entries } from "#apps/cli/commands/import/storages/s3-storage.ts";
import { signedRequest } from "#integrations/clouds/aws/aws-request.ts";
import type { EgressExchangeRequest } from "#sdk/logical/egress.ts";
import { Moto, motoMissing } from "#test/aws/moto.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { ACCOUNT, FakeBlobs } from "#test/object-stores/fake-blobs.ts";
import { BUCKET, FakeGcs } from "#test/object-stores/fake-gcs.ts";
import { access, assertAllRead, WRITTEN } from "#test/written-storage.ts";

const encoded = (key: string) => key.split("/").map(encodeURIComponent).join("/");

test("the bucket of a Vault at Google, beside the lock of the active server", async () => {
  await using server = await FakeGcs.start();
  await using tokens = await FakeVault.start(() => ({ json: { access_token: server.token } }));
  const headers = { authorization: `Bearer ${server.token}`, "content-type": "application/octet-stream" };
  for (const [name, body] of [...WRITTEN, ["core/lock", Buffer.alloc(0)] as const]) {
    const query = new URLSearchParams({ uploadType: "media", name });
    const url = `${server.address}/upload/storage/v1/b/${BUCKET}/o?${query}`;
    assert.equal((await fetch(url, { method: "POST", headers, body })).status, 200);
  }
  const user = { type: "authorized_user", client_id: "a", client_secret: "b", refresh_token: "c" };
  const folder = mkdtempSync(join(tmpdir(), "coffer-import-"));
  const credentials = join(folder, "user.json");
  writeFileSync(credentials, JSON.stringify({ ...user, token_uri: tokens.address }));
  const warnings: string[] = [];
  const settings = { bucket: BUCKET, endpoint: server.address, credentials };
  await assertAllRead(gcsEntries(access(settings, (line) => warnings.push(line))));
  assert.match(warnings.join(), /still running/);
  rmSync(folder, { recursive: true });
});

test("the container of a Vault at Azure, with the key of its account", async () => {
  await using server = await FakeBlobs.start();
  const headers = {
    authorization: `Bearer ${server.token}`,
    "x-ms-version": "2021-12-02",
    "x-ms-date": new Date().toUTCString(),
    "x-ms-blob-type": "BlockBlob",
  };
  const container = `${server.address}/vault`;
  await fetch(`${container}?restype=container`, { method: "PUT", headers });
  for (const [key, body] of WRITTEN)
    assert.equal((await fetch(`${container}/${encoded(key)}`, { method: "PUT", headers, body })).status, 201);
  const account = { accountName: ACCOUNT, accountKey: server.accountKey.toBase64() };
  await assertAllRead(azureEntries(access({ ...account, container: "vault", endpoint: server.address })));
});

const REGION = "us-east-1";

test("a DynamoDB item keeps the trailing slash of the OIDC configuration's key", () => {
  assert.equal(keyOfItem("logical/1/oidc_tokens/config", "config"), "logical/1/oidc_tokens/config/");
  assert.equal(keyOfItem("logical/1/config", "config"), "logical/1/config/config");
});

test("an import from MinIO", async (story) => {
  const root = mkdtempSync(join(tmpdir(), "coffer-import-"));
  story.after(() => rmSync(root, { recursive: true }));
  // The objects "old" and "old/gone" have only delete markers.
  const stored = ["1/v/app", "1/v/app/db", "1/v/app/db/x/y", "1/w/a", "1/w/a/b"];
  for (const path of [...stored, "2/v/z", "2/v/old", "2/v/old/deny", "2/v/old/gone"]) {
    mkdirSync(join(root, path), { recursive: true });
    writeFileSync(join(root, path, "xl.meta"), "");
  }
  await using server = createServer(({ url = "" }, response) => {
    response.statusCode = /\/(old|gone)$/.test(url) ? 404 : 200;
    response.setHeader("Server", "MinIO").end(url.includes("?") ? "<Key>v/app</Key><Key>v/z</Key>" : "data");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const bucket = access({
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    region: REGION,
    access_key: "a",
    secret_key: "b",
    bucket: "vault",
    path: "v",
    s3_force_path_style: "true",
  });
  async function keysWith(...drives: string[]): Promise<string[]> {
    const minio = await scanMinioDirectories(drives.map((drive) => join(root, drive)));
    return await Array.fromAsync(s3Entries({ ...bucket, minio }), ({ key }) => key);
  }

  await story.test("requires the bucket's directories", () =>
    assert.rejects(Array.fromAsync(s3Entries(bucket)), /on each MinIO drive with -minio-dir/),
  );
  await story.test("includes objects nested below existing and deleted objects", async () => {
    assert.deepEqual(await keysWith("1", "2"), ["app", "z", "app/db", "app/db/x/y", "old/deny"]);
  });
  await story.test("stops if a drive is omitted", () =>
    assert.rejects(keysWith("1"), /no -minio-dir contains v\/z/),
  );
  await story.test("stops if a directory does not exist", () =>
    assert.rejects(keysWith("1", "2", "3"), /Error reading -minio-dir/),
  );
});

interface FakeStore {
  readonly list: (query: URLSearchParams) => string;
  /** Content by name. */
  readonly objects: Readonly<Record<string, string>>;
  readonly product?: string;
  /** The path of the endpoint. */
  readonly base?: string;
}

async function keysInStore({ list, objects, product = "Other", base = "" }: FakeStore): Promise<string[]> {
  await using server = createServer(({ url = "" }, response) => {
    const { pathname, search, searchParams } = new URL(url, "http://localhost");
    const body = search
      ? list(searchParams)
      : objects[decodeURIComponent(pathname.slice(`${base}/vault/`.length))];
    response.writeHead(body === undefined ? 404 : 200, { Server: product }).end(body);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const bucket = access({
    endpoint: `http://127.0.0.1:${(server.address() as AddressInfo).port}${base}`,
    region: REGION,
    access_key: "a",
    secret_key: "b",
    bucket: "vault",
    s3_force_path_style: "true",
  });
  return await Array.fromAsync(s3Entries(bucket), ({ key }) => key);
}

test("an import uses the path of an S3 endpoint", async () => {
  const store = { list: () => "<Key>a</Key>", objects: { a: "data" }, base: "/storage/s3" };
  assert.deepEqual(await keysInStore(store), ["a"]);
});

test("an import keeps the names from a store that ignores encoding-type", async () => {
  const objects = { "c++": "data", "r&d": "data", "100%": "data" };
  const list = (): string => "<Key>c++</Key><Key>r&amp;d</Key><Key>100%</Key>";
  assert.deepEqual(await keysInStore({ list, objects }), Object.keys(objects));
});

test("an import continues a truncated listing that has no token", async () => {
  const list = (query: URLSearchParams): string =>
    query.get("start-after") === "a" ? "<Key>b</Key>" : "<IsTruncated>true</IsTruncated><Key>a</Key>";
  assert.deepEqual(await keysInStore({ list, objects: { a: "data", b: "data" } }), ["a", "b"]);
});

test("an import stops if a bucket repeats a page", async () => {
  const list = (): string => "<NextContinuationToken>same</NextContinuationToken>";
  await assert.rejects(keysInStore({ list, objects: {} }), /same page of a listing twice/);
});

test("an import from SeaweedFS includes objects that are also directories", async () => {
  const objects = { kv: "", "kv/app": "data", "kv/app/a": "data", "kv/app/b": "data" };
  const list = (): string => "<Key>kv/app/a</Key><Key>kv/app/b</Key>";
  const keys = await keysInStore({ list, objects, product: "SeaweedFS 30GB 4.18" });
  assert.deepEqual(keys, ["kv/app/a", "kv/app/b", "kv/app"]);
});

test("an import stops if an Azure container repeats a page", async () => {
  await using server = createServer((_, response) => response.end("<NextMarker>same</NextMarker>"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const container = access({ accountName: ACCOUNT, accountKey: "YWJj", container: "vault", endpoint });
  await assert.rejects(Array.fromAsync(azureEntries(container)), /same page of a listing twice/);
});

async function askAws(moto: Moto, service: string, request: EgressExchangeRequest): Promise<void> {
  const keys = {
    accessKeyId: moto.admin.id,
    secretAccessKey: moto.admin.secret,
    sessionToken: undefined,
  };
  const { method, url, headers, body } = await signedRequest(
    request,
    { service, region: REGION },
    keys,
    Date.now(),
  );
  const sent = { method, headers: { ...headers }, ...(body && { body: Buffer.from(body) }) };
  const response = await fetch(url, sent);
  assert.equal(response.status, 200, await response.text());
}

test("the bucket and the table of a Vault at AWS", { skip: motoMissing() }, async (story) => {
  await using moto = await Moto.start();
  const settings = {
    endpoint: moto.origin,
    region: REGION,
    access_key: moto.admin.id,
    secret_key: moto.admin.secret,
  };

  await story.test("each entry is an object of S3", async () => {
    const bucket = `${moto.origin}/vault-data`;
    // It calculates other signatures for names that are not ASCII.
    await moto.admitUnsigned(3 * WRITTEN.size);
    await askAws(moto, "s3", { method: "PUT", url: bucket });
    for (const [key, body] of WRITTEN) {
      const url = `${bucket}/team/vault/${encoded(key)}`;
      await askAws(moto, "s3", { method: "PUT", url, body: Buffer.from(body) });
    }
    await askAws(moto, "s3", { method: "PUT", url: `${bucket}/of-others`, body: Buffer.from("theirs") });
    const place = { bucket: "vault-data", path: "team/vault", s3_force_path_style: "true" };
    await assertAllRead(s3Entries(access({ ...settings, ...place })));
  });

  await story.test(
    "each entry is an item of DynamoDB, beside folders and the lock of the active server",
    async () => {
      const table = "vault-dynamodb-backend";
      const call = (action: string, input: object) =>
        askAws(moto, "dynamodb", {
          method: "POST",
          url: `${moto.origin}/`,
          headers: {
            "Content-Type": "application/x-amz-json-1.0",
            "X-Amz-Target": `DynamoDB_20120810.${action}`,
          },
          body: Buffer.from(JSON.stringify(input)),
        });
      const names = ["Path", "Key"];
      await call("CreateTable", {
        TableName: table,
        AttributeDefinitions: names.map((AttributeName) => ({ AttributeName, AttributeType: "S" })),
        KeySchema: names.map((AttributeName, at) => ({
          AttributeName,
          KeyType: at === 0 ? "HASH" : "RANGE",
        })),
        BillingMode: "PAY_PER_REQUEST",
      });
      const items: object[] = [
        { Path: { S: " " }, Key: { S: "core/" }, Value: { NULL: true } },
        {
          Path: { S: "core" },
          Key: { S: "_lock" },
          Value: { B: "AAAA" },
          Expires: { N: String((Date.now() + 60_000) * 1e6) },
        },
        ...Array.from(WRITTEN, ([key, value]) => {
          const slash = key.lastIndexOf("/");
          const Path = { S: slash < 0 ? " " : key.slice(0, slash) };
          return { Path, Key: { S: key.slice(slash + 1) }, Value: { B: value.toBase64() } };
        }),
      ];
      for (let at = 0; at < items.length; at += 25) {
        const requests = items.slice(at, at + 25).map((Item) => ({ PutRequest: { Item } }));
        await call("BatchWriteItem", { RequestItems: { [table]: requests } });
      }
      const warnings: string[] = [];
      await assertAllRead(dynamodbEntries(access(settings, (line) => warnings.push(line))));
      assert.match(warnings.join(), /still running/);
    },
  );
});

// Buckets of Google Cloud Storage and containers of Azure, at fakes that verify what they are sent.
import assert from "node:assert/strict";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { test } from "node:test";
import type { AzureProof } from "#integrations/clouds/azure/blob-service.ts";
import type { CredentialSource } from "#integrations/clouds/cloud-account.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { BlobContainer } from "#physical/objects/blob-container.ts";
import { GcsBucket } from "#physical/objects/gcs-bucket.ts";
import { ObjectStore } from "#physical/objects/object-store.ts";
import { S3Bucket } from "#physical/objects/s3-bucket.ts";
import { cloudContext } from "#test/cloud-context.ts";
import { ACCOUNT, FakeBlobs } from "#test/object-stores/fake-blobs.ts";
import { BUCKET, FakeGcs } from "#test/object-stores/fake-gcs.ts";
import { runStoreContract } from "../../conformance/shared-store-contract.ts";

const context = cloudContext();
const common = { tls: {}, maxConnections: 4, context };
const opening = { pause: context.pause, isReadOnly: false };
const LEASE = "cluster/lease";
const portOf = ({ address }: { readonly address: string }) => Number(new URL(address).port);

function credentials<C>(value: C): CredentialSource<C> {
  return { obtain: async () => ({ value, endsAtMs: undefined }), files: [], isAboutCredentials: () => false };
}

function gcsStore(
  { address: endpoint, token }: Pick<FakeGcs, "address" | "token">,
  path: string,
  bucket = BUCKET,
): Promise<ObjectStore> {
  const calls = new GcsBucket({ ...common, endpoint, bucket, credentials: credentials(token) });
  return ObjectStore.open(calls, { ...opening, path });
}

runStoreContract<FakeGcs>({
  name: "Google Cloud Storage",
  skip: false,
  start: () => FakeGcs.start(),
  portOf,
  open: ({ token }, path, port) => gcsStore({ address: `http://127.0.0.1:${port}`, token }, path),
  more: (server) => {
    test("a missing bucket and wrong credentials are told at the start", async () => {
      await assert.rejects(
        gcsStore(server(), "", "other"),
        /returned 404 404: The specified bucket does not exist/,
      );
      const calls = new GcsBucket({
        ...common,
        endpoint: server().address,
        bucket: BUCKET,
        credentials: credentials("?"),
      });
      await assert.rejects(
        ObjectStore.open(calls, { ...opening, path: "" }),
        /returned 401 .*Invalid Credentials/,
      );
    });

    test("a write that comes too soon after another one is repeated", async () => {
      const store = await gcsStore(server(), "soon");
      server().tooSoon = 2;
      assert.equal(await store.create(LEASE, utf8("a")), true);
      assert.equal(await store.replace(LEASE, utf8("a"), utf8("b")), true);
      await store.close();
    });
  },
});

function azureStore(
  { address: endpoint, accountKey }: Pick<FakeBlobs, "address" | "accountKey">,
  container: string,
  proof: AzureProof = { accountKey },
): Promise<ObjectStore> {
  const account = { endpoint, accountName: ACCOUNT, container, credentials: credentials(proof) };
  return ObjectStore.open(new BlobContainer({ ...common, ...account }), { ...opening, path: "a b/ü" });
}

runStoreContract<FakeBlobs>({
  name: "Azure Blob Storage",
  skip: false,
  start: () => FakeBlobs.start(),
  portOf,
  open: ({ address, accountKey }, container, port) =>
    azureStore({ address: address.replace(/:\d+/, `:${port}`), accountKey }, container),
  more: (server) => {
    test("a token does as well as the account's key, and a wrong one is told", async () => {
      const { token } = server();
      const store = await azureStore(server(), "by-token", { token });
      assert.equal(await store.create(LEASE, utf8("a")), true);
      await store.close();
      await assert.rejects(
        azureStore(server(), "by-token", { accountKey: utf8("wrong") }),
        /returned 403 AuthenticationFailed: Server failed to authenticate the request/,
      );
    });

    test("a long folder is read part by part without a look at its beginning each time", async () => {
      const store = await azureStore(server(), "long");
      const keys = Array.from({ length: 30 }, (_, at) => `log/${String(at).padStart(2, "0")}`);
      for (const key of keys) await store.put(key, utf8(key));
      server().pages = 0;
      const listed: string[] = [];
      const listNext = async () => {
        const found = await store.list({ after: listed.at(-1) ?? "log/", before: "log/~" }, 2);
        listed.push(...found.map(({ key }) => key));
        return found.length;
      };
      while ((await listNext()) > 0);
      assert.deepEqual(listed, keys);
      assert.ok(server().pages < 40, `${server().pages} pages of 3 names`);
      await store.put("log/30", utf8("new"));
      assert.equal(await listNext(), 1);
      await store.close();
    });

    test("a busy service is asked again; other rejections than of conditions are errors", async () => {
      const store = await azureStore(server(), "busy");
      server().busy = 2;
      assert.equal(await store.create(LEASE, utf8("a")), true);
      server().isImmutable = true;
      const failure = await store.replace(LEASE, utf8("a"), utf8("b")).catch((error: Error) => error);
      server().isImmutable = false;
      assert.match(String(failure), /returned 409 BlobImmutableDueToPolicy/);
      assert.equal(store.faultOf(failure), "refusing");
      await store.close();
    });
  },
});

test("S3 rejects a write while another one of the same object is in progress: it is repeated", async (t) => {
  let conflicts = 0;
  const server = createServer((request, response) => {
    const isConditional = request.headers["if-match"] ?? request.headers["if-none-match"];
    const isConflict = isConditional !== undefined && conflicts++ % 2 === 0;
    request.resume().on("end", () => {
      response.writeHead(isConflict ? 409 : isConditional ? 412 : 200, { etag: '"1"' });
      response.end(isConflict ? "<Error><Code>ConditionalRequestConflict</Code></Error>" : "");
    });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.after(() => server.close());
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/b`;
  const keys = { accessKeyId: "a", secretAccessKey: "s", sessionToken: undefined };
  const account = { ...common, region: "us-east-1", credentials: credentials(keys) };
  const bucket = new S3Bucket({ ...account, address, kmsKeyId: undefined });
  const store = await ObjectStore.open(bucket, { ...opening, path: "" });
  assert.equal(conflicts, 4, "each condition was tried twice");
  await store.close();
});

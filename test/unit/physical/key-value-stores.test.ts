import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import { ConsulStore } from "#physical/consul/consul-store.ts";
import { EtcdStore } from "#physical/etcd/etcd-store.ts";
import { HttpAccess } from "#physical/http-access.ts";
import { ObjectStore } from "#physical/objects/object-store.ts";
import { S3Bucket } from "#physical/objects/s3-bucket.ts";
import { cloudContext } from "#test/cloud-context.ts";
import { consulMissing, etcdMissing, KeyValueServer } from "#test/databases/key-value-stores.ts";
import { askMinio, KEYS, makeBucket, minioMissing, REGION, startMinio } from "#test/object-stores/minio.ts";
import { StoreProxy } from "#test/shared-store/servers/store-proxy.ts";
import { killAndStart, runStoreContract } from "../../conformance/shared-store-contract.ts";

const common = { tls: {}, maxConnections: 4 };
const realServer = { portOf: ({ port }: KeyValueServer) => port, restart: killAndStart };
const addressOf = (port: number) => `http://127.0.0.1:${port}`;

function etcdStore(path: string, addresses: readonly string[]): Promise<EtcdStore> {
  return EtcdStore.open({ ...common, addresses, path, username: undefined, password: undefined });
}

runStoreContract<KeyValueServer>({
  name: "etcd",
  skip: etcdMissing(),
  start: () => KeyValueServer.etcd(),
  ...realServer,
  open: (_, name, port) => etcdStore(`/${name}/`, [addressOf(port)]),
  more: (server) => {
    test("of several servers, one that is gone is passed over", async () => {
      const gone = "http://127.0.0.1:1";
      await assert.rejects(etcdStore("/several/", [gone]), /connection refused/);
      const store = await etcdStore("/several/", [gone, server().address]);
      assert.equal(await store.create("log/01", new Uint8Array([1])), true);
      await store.close();
    });

    test("of several servers, one that is silent is passed over at the start", async () => {
      using silent = await StoreProxy.to(server().port);
      silent.silence();
      const store = await etcdStore("/silent/", [addressOf(silent.port), server().address]);
      assert.equal(await store.create("log/01", new Uint8Array([1])), true);
      assert.deepEqual(await store.durabilityRisks(), []);
      await store.close();
    });

    test("a list that exceeds the gateway's response limit is read in parts", async (t) => {
      const store = await etcdStore("/large/", [server().address]);
      t.after(() => store.close());
      const keys = Array.from({ length: 9 }, (_, at) => `log/0${at}`);
      for (const key of keys) await store.put(key, new Uint8Array(1000));
      const { send } = HttpAccess.prototype;
      const body = utf8(
        '{"code":8,"message":"grpc: received message larger than max (5000000 vs. 4194304)"}',
      );
      t.mock.method(
        HttpAccess.prototype,
        "send",
        async function (this: HttpAccess, ...call: Parameters<typeof send>) {
          const response = await send.apply(this, call);
          return response.body.length > 4000 ? { ...response, status: 429, body } : response;
        },
      );
      const listed = async (limit: number) =>
        (await store.list({ after: "log/", before: "log/~" }, limit)).map(({ key }) => key);
      assert.deepEqual([await listed(64), await listed(7)], [keys, keys.slice(0, 7)]);
    });
  },
});

test("etcd: running without fsync is a durability risk", { skip: etcdMissing() }, async (t) => {
  await using server = await KeyValueServer.etcd("--unsafe-no-fsync");
  const store = await etcdStore("/risks/", [server.address]);
  t.after(() => store.close());
  assert.match((await store.durabilityRisks()).join(), /--unsafe-no-fsync/);
});

/** Asks what the store itself never does. */
async function administer({ address }: KeyValueServer, call: string, body: object, token = "") {
  const headers = token === "" ? {} : { Authorization: token };
  const options = { method: "POST", headers, body: JSON.stringify(body) };
  const response = await fetch(`${address}/v3/auth/${call}`, options);
  assert.equal(response.status, 200, await response.clone().text());
  return (await response.json()) as { readonly token?: string };
}

test("etcd: a node continues when users or permissions change", { skip: etcdMissing() }, async (t) => {
  const key = join(mkdtempSync(join(tmpdir(), "etcd-key-")), "key");
  t.after(() => rmSync(dirname(key), { recursive: true }));
  writeFileSync(key, "a secret with which etcd signs its tokens");
  await using server = await KeyValueServer.etcd(`--auth-token=jwt,priv-key=${key},sign-method=HS256`);
  const root = { name: "root", password: "root-pw" };
  await administer(server, "user/add", root);
  await administer(server, "role/add", { name: "root" });
  await administer(server, "user/grant", { user: "root", role: "root" });
  await administer(server, "enable", {});
  const login = { username: root.name, password: root.password };
  const store = await EtcdStore.open({ ...common, ...login, addresses: [server.address], path: "/auth/" });
  await store.put("log/01", new Uint8Array([1]));
  const { token } = await administer(server, "authenticate", root);
  await administer(server, "user/add", { name: "somebody", password: "else" }, token);
  assert.deepEqual(await store.get("log/01"), new Uint8Array([1]));
  await store.close();
});

test("etcd: credentials work before and after authentication is enabled", {
  skip: etcdMissing(),
}, async (t) => {
  await using server = await KeyValueServer.etcd();
  const login = { username: "root", password: "root-pw" };
  const store = await EtcdStore.open({ ...common, ...login, addresses: [server.address], path: "/auth/" });
  t.after(() => store.close());
  await store.put("log/01", new Uint8Array([1]));
  await administer(server, "user/add", { name: "root", password: "root-pw" });
  await administer(server, "role/add", { name: "root" });
  await administer(server, "user/grant", { user: "root", role: "root" });
  await administer(server, "enable", {});
  assert.deepEqual(await store.get("log/01"), new Uint8Array([1]));
});

function consulStore(path: string, address: string): Promise<ConsulStore> {
  return ConsulStore.open({ ...common, addresses: [address], path, token: undefined });
}

test("Consul: development mode is a durability risk", { skip: consulMissing() }, async (t) => {
  await using server = await KeyValueServer.consul("-dev");
  const store = await consulStore("risks", server.address);
  t.after(() => store.close());
  assert.match((await store.durabilityRisks()).join(), /-dev/);
});

runStoreContract<KeyValueServer>({
  name: "Consul",
  skip: consulMissing(),
  start: () => KeyValueServer.consul(),
  ...realServer,
  open: (_, path, port) => consulStore(path, addressOf(port)),
  more: (server) => {
    test("a server with a data directory has no durability risk", async (t) => {
      const store = await consulStore("risks", server().address);
      t.after(() => store.close());
      assert.deepEqual(await store.durabilityRisks(), []);
    });
  },
});

runStoreContract<KeyValueServer>({
  name: "S3",
  skip: minioMissing(),
  start: startMinio,
  ...realServer,
  open: storeInBucket,
  more: (server) => {
    test("no write succeeds when the bucket is gone", async () => {
      const store = await storeInBucket(server(), "removed");
      await store.remove({ after: "cluster/", before: "cluster/~" });
      await askMinio(server(), "DELETE", "removed");
      await assert.rejects(store.put("log/01", new Uint8Array([1])), /NoSuchBucket|404/);
      await assert.rejects(store.create("log/01", new Uint8Array([1])), /NoSuchBucket|404/);
      await store.close();
    });
  },
});

async function storeInBucket(
  server: KeyValueServer,
  bucket: string,
  port = server.port,
): Promise<ObjectStore> {
  await makeBucket(server, bucket);
  const source = {
    obtain: async () => ({ value: KEYS, endsAtMs: undefined }),
    files: [],
    isAboutCredentials: () => false,
  };
  const context = cloudContext();
  const settings = { region: REGION, credentials: source, context, kmsKeyId: undefined };
  const calls = new S3Bucket({ ...common, ...settings, address: `${addressOf(port)}/${bucket}` });
  return ObjectStore.open(calls, { path: "a&b'c", pause: context.pause, isReadOnly: false });
}

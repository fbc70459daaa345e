// A snapshot beside a running server: what was deleted is read there, compared and brought back, with the permissions of today.
import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import { ACCOUNT, FakeBlobs } from "#test/object-stores/fake-blobs.ts";
import { BUCKET, FakeGcs } from "#test/object-stores/fake-gcs.ts";
import { KEYS, makeBucket, minioMissing, REGION, startMinio } from "#test/object-stores/minio.ts";
import { type CommandRun, runCommand } from "#test/run-command.ts";
import { assertRejected } from "#test/security/rejection.ts";
import { freePort } from "#test/server/free-port.ts";
import { startServer } from "#test/server-for-tests.ts";
import { until } from "#test/until.ts";

const server = await startServer();
const folder = mkdtempSync(join(tmpdir(), "coffer-loaded-"));
const root = new HttpClient(server);
const client = root.with({ token: server.rootToken });
after(async () => {
  client[Symbol.dispose]();
  await server[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});
const file = join(folder, "yesterday.snap");
const LOAD = "/v1/sys/storage/raft/snapshot-load";

const write = async (path: string, body: unknown, more = {}) =>
  (await client.send({ method: "POST", path: `/v1/${path}`, body, ...more })).expect(200, 204);

async function command(line: string, token = server.rootToken): Promise<CommandRun> {
  const environment = { VAULT_ADDR: server.address, VAULT_TOKEN: token };
  return await runCommand(line, { environment });
}

async function succeeds(line: string): Promise<string> {
  const { code, stdout, stderr } = await command(line);
  assert.equal(code, 0, stderr);
  return stdout;
}

async function tokenFor(policy: string): Promise<string> {
  await write("sys/policies/acl/narrow", { policy });
  const { json } = await client.send({
    method: "POST",
    path: "/v1/auth/token/create",
    body: { policies: ["narrow"] },
  });
  return json.auth.client_token;
}

const loadedId = async () => (await client.send({ method: "LIST", path: LOAD })).expect(200).data.keys[0];

test("a recovered auth method gets its aliases back, so a disabled entity stays locked out", async () => {
  await write("sys/auth/staff", { type: "userpass" });
  const login = (name: string) =>
    root.send({ method: "POST", path: `/v1/auth/staff/login/${name}`, body: { password: "secret" } });
  const entityOf = async (name: string) => (await login(name)).expect(200).json.auth.entity_id;
  for (const name of ["ada", "bob", "eve"]) await write(`auth/staff/users/${name}`, { password: "secret" });
  const [ada, bob, eve] = [await entityOf("ada"), await entityOf("bob"), await entityOf("eve")];
  const { accessor } = (await client.get("/v1/sys/auth/staff")).expect(200).data;
  const { id: group } = (await write("identity/group", { name: "ops", type: "external" })).data;
  await write("identity/group-alias", { name: "ops", mount_accessor: accessor, canonical_id: group });
  await write("sys/quotas/rate-limit/staff", { path: "auth/staff/", rate: 1000 });
  const saved = join(folder, "staff.snap");
  await succeeds(`operator raft snapshot save ${saved}`);
  (await client.delete("/v1/sys/auth/staff")).expect(204);
  await write(`identity/entity/id/${eve}`, { disabled: true });
  (await client.delete(`/v1/identity/entity/id/${bob}`)).expect(204);

  await succeeds(`operator raft snapshot load ${saved}`);
  const events = async (query: string) =>
    (await client.get(`/v1/sys/events/subscribe/auth/*?${query}`)).expect(200).data;
  const { cursor } = await events("wait=0");
  assert.match((await command("recover sys/auth/staff")).stderr, /tokens were not recovered/);
  assert.equal((await events(`wait=5&cursor=${cursor}`)).events[0].data.event_type, "auth/enable");
  assert.equal((await client.get("/v1/sys/quotas/rate-limit/staff")).expect(200).data.rate, 1000);
  await succeeds(`operator raft snapshot unload ${await loadedId()}`);
  assert.equal(await entityOf("ada"), ada);
  assert.notEqual(await entityOf("bob"), bob);
  assert.equal((await login("eve")).status, 403);
  assert.equal((await client.get(`/v1/identity/group/id/${group}`)).data.alias.name, "ops");
});

test("deleted data is recovered: versions, a folder, a policy and a whole mount", async () => {
  await write("sys/mounts/shop", { type: "kv", options: { version: "2" } });
  await write("sys/mounts/old", { type: "kv" });
  await write("sys/mounts/keys", { type: "transit" });
  for (const password of ["first", "second"]) await write("shop/data/db", { data: { password, port: 5432 } });
  await write("shop/metadata/db", { custom_metadata: { owner: "ops" } });
  await write("shop/data/mail/a", { data: { user: "a" } });
  await write("shop/data/mail/b", { data: { user: "b" } });
  await write("old/plain", '{"big":12345678901234567890,"ttl":"1h"}');
  await write("keys/keys/sign", { type: "ed25519" });
  const signature = (await write("keys/sign/sign", { input: "YQ==" })).data.signature;
  await write("sys/policies/acl/shop", { policy: 'path "shop/*" { capabilities = ["read"] }' });
  for (const namespace of ["team", "gone"]) {
    await write(`sys/namespaces/${namespace}`, {});
    await write(`${namespace}/sys/mounts/kv`, { type: "kv" });
    await write(`${namespace}/kv/a`, { of: namespace });
  }
  await succeeds(`operator raft snapshot save ${file}`);

  await client.send({ method: "DELETE", path: "/v1/shop/metadata/db" });
  await client.send({ method: "DELETE", path: "/v1/shop/metadata/mail/a" });
  await write("shop/data/mail/b", { data: { user: "changed", host: "h" } });
  await write("shop/data/young", { data: { x: 1 } });
  await client.send({ method: "DELETE", path: "/v1/old/plain" });
  await client.send({ method: "DELETE", path: "/v1/sys/policies/acl/shop" });
  await client.send({ method: "DELETE", path: "/v1/sys/mounts/keys" });

  assert.match(await succeeds(`operator raft snapshot load ${file}`), /status +ready/);
  const compared = await succeeds("recover -compare shop/");
  assert.match(compared, /shop\/data\/db +deleted since/);
  assert.match(compared, /shop\/data\/mail\/b +changed: host, user/);
  assert.match(compared, /shop\/data\/young +new since/);
  assert.doesNotMatch(compared, /second|5432/);

  await succeeds("recover shop/db");
  const versions = await client.get("/v1/shop/data/db?version=1");
  assert.equal(versions.expect(200).data.data.password, "first");
  const { data } = (await client.get("/v1/shop/data/db")).expect(200);
  assert.deepEqual(
    [data.data.password, data.metadata.version, data.metadata.custom_metadata.owner],
    ["second", 2, "ops"],
  );

  await succeeds("recover shop/");
  const mail = async (name: string) => (await client.get(`/v1/shop/data/mail/${name}`)).expect(200).data;
  assert.equal((await mail("a")).data.user, "a");
  assert.deepEqual([(await mail("b")).data, (await mail("b")).metadata.version], [{ user: "b" }, 3]);
  assert.equal((await client.get("/v1/shop/data/young")).status, 200);

  await succeeds("recover -from=old/plain old/again");
  assert.match((await client.get("/v1/old/again")).expect(200).text, /"big":12345678901234567890,/);
  await succeeds("recover sys/policies/acl/shop");
  assert.match((await client.get("/v1/sys/policies/acl/shop")).expect(200).data.policy, /shop/);
  await succeeds("recover sys/mounts/keys");
  const verified = await write("keys/verify/sign", { input: "YQ==", signature });
  assert.equal(verified.data.valid, true);
});

test("subscribers learn that they missed the changes of a recovered secrets engine", async () => {
  (await client.delete("/v1/sys/mounts/keys")).expect(204);
  const poll = (query: string) => client.get(`/v1/sys/events/subscribe/kv*?${query}`);
  const { cursor } = (await poll("wait=0")).expect(200).data;
  await succeeds("recover sys/mounts/keys");
  assert.equal((await poll(`wait=5&cursor=${cursor}`)).status, 410);
});

test("the permissions are those of today: to recover is neither to read nor to write, and a policy can keep readers out", async () => {
  const id = await loadedId();
  const recovers = await tokenFor('path "old/plain" { capabilities = ["recover"] }');
  const of = (token: string) => root.with({ token });
  assertRejected(await of(recovers).get(`/v1/old/plain?read_snapshot_id=${id}`), 403, /permission denied/);
  const elsewhere = { "X-Vault-Recover-Snapshot-Id": id, "X-Vault-Recover-Source-Path": "old/other" };
  const path = "/v1/old/plain";
  assertRejected(
    await of(recovers).send({ method: "PUT", path, headers: elsewhere }),
    403,
    /permission denied/,
  );
  const copy = `${path}?recover_snapshot_id=${id}&recover_source_path=old/other`;
  assertRejected(await of(recovers).send({ method: "PUT", path: copy }), 403, /permission denied/);
  assert.equal(
    (await of(recovers).send({ method: "PUT", path: `${path}?recover_snapshot_id=${id}` })).status,
    204,
  );
  const reads = await tokenFor(
    'path "old/*" { capabilities = ["read"] denied_parameters = { "read_snapshot_id" = [] } }',
  );
  assert.equal((await of(reads).get(path)).status, 200);
  assertRejected(await of(reads).get(`${path}?read_snapshot_id=${id}`), 403, /permission denied/);
  assertRejected(
    await of(reads).send({ method: "PUT", path: `${path}?recover_snapshot_id=${id}` }),
    403,
    /permission/,
  );
});

test("a namespace gets back its own data, and a new one of the same name nothing of the former", async () => {
  const headers = { "X-Vault-Recover-Snapshot-Id": await loadedId() };
  for (const namespace of ["team", "gone"])
    (await client.send({ method: "DELETE", path: `/v1/${namespace}/kv/a` })).expect(204);
  (await client.send({ method: "RECOVER", path: "/v1/team/kv/a", headers })).expect(204);
  assert.deepEqual((await client.get("/v1/team/kv/a")).expect(200).data, { of: "team" });
  (await client.send({ method: "DELETE", path: "/v1/sys/namespaces/gone" })).expect(200, 202, 204);
  await until("the namespace is gone", async () => {
    const made = await client.send({ method: "POST", path: "/v1/sys/namespaces/gone", body: {} });
    return made.isDone || undefined;
  });
  await write("gone/sys/mounts/kv", { type: "kv" });
  const rejected = await client.send({ method: "PUT", path: "/v1/gone/kv/a", headers });
  assertRejected(rejected, 400, /gone\/ was deleted and created again/);
});

test("recover takes the paths of `kv get`, and finds soft-deleted secrets, lost versions and namespaces", async () => {
  const inTeam = { headers: { "X-Vault-Namespace": "crew" } };
  await write("sys/namespaces/crew", {});
  await write("sys/mounts/k2", { type: "kv", options: { version: "2" } }, inTeam);
  for (const name of ["db", "data/db", "mail/soft", "mail/soft", "kept", "kept"])
    await write(`k2/data/${name}`, { data: { name } }, inTeam);
  await write("k2/metadata/bare", { max_versions: 3 }, inTeam);
  await write("k2/delete/mail/soft", { versions: [2] }, inTeam);
  await succeeds(`operator raft snapshot unload ${await loadedId()}`);
  await succeeds(`operator raft snapshot save ${file}`);
  await succeeds(`operator raft snapshot load ${file}`);
  for (const name of ["bare", "data/db", "mail/soft"]) await succeeds(`kv metadata delete crew/k2/${name}`);
  await write("k2/destroy/kept", { versions: [1] }, inTeam);

  const { deleted, lost_versions } = JSON.parse(await succeeds("recover -compare -format=json crew/k2"));
  assert.deepEqual(deleted, ["crew/k2/data/bare", "crew/k2/data/data/db", "crew/k2/data/mail/soft"]);
  assert.deepEqual(lost_versions, { "crew/k2/data/kept": [1] });
  assert.match(await succeeds("recover -namespace=crew k2/data/db"), /written to: k2\/data\/data\/db$/m);
  assert.match(await succeeds("recover -namespace=crew k2/data/mail/soft"), /to: k2\/data\/mail\/soft$/m);
  await succeeds("recover crew/k2/bare");
  await succeeds("recover -from=crew/k2/kept crew/k2/copy");
  assert.equal(await succeeds("read -field=max_versions crew/k2/metadata/bare"), "3");
  assert.equal(await succeeds("kv get -field=name -version=1 crew/k2/mail/soft"), "mail/soft");
});

test("recover -from rejects a source in another namespace", async () => {
  for (const paths of [
    "-from=shop/db crew/k2/copy",
    "-from=k2/data/kept crew/k2/copy",
    "-from=crew/k2/kept shop/copy",
  ])
    assert.match((await command(`recover ${paths}`)).stderr, /are in different namespaces/);
});

test("a comparison does not read from a locked namespace", async () => {
  await write("sys/namespaces/api-lock/lock/crew", {});
  assert.match((await command("recover -compare crew/k2/")).stderr, /has locked the API/);
});

test("a KMIP mount is not recovered onto a port that another mount now uses", async () => {
  const listen_addrs = `127.0.0.1:${await freePort()}`;
  for (const path of ["kmip-old", "kmip-new"]) await write(`sys/mounts/${path}`, { type: "kmip" });
  await write("kmip-old/config", { listen_addrs });
  await succeeds(`operator raft snapshot unload ${await loadedId()}`);
  await succeeds(`operator raft snapshot save ${file}`);
  await succeeds(`operator raft snapshot load ${file}`);
  await succeeds("secrets disable kmip-old");
  await write("kmip-new/config", { listen_addrs });
  assert.match(
    (await command("recover sys/mounts/kmip-old")).stderr,
    /another KMIP listener now uses this port/,
  );
});

test("the rules of a mount's current path apply to the snapshot, after a move or a KV upgrade", async () => {
  await write("sys/mounts/staff", { type: "kv" });
  await write("sys/mounts/legacy", { type: "generic" });
  for (const path of ["staff", "legacy"]) await write(`${path}/salary`, { amount: "1" });
  await write("sys/policies/acl/guarded", {
    policy: 'path "a" { capabilities = ["read"] }',
    cas_required: true,
    cas: 0,
  });
  await succeeds(`operator raft snapshot unload ${await loadedId()}`);
  await succeeds(`operator raft snapshot save ${file}`);
  await succeeds(`operator raft snapshot load ${file}`);
  await succeeds("secrets move staff hr");
  await succeeds("kv enable-versioning legacy");
  const id = await loadedId();
  const denies = ["hr/*", "legacy/data/salary"].map((path) => `path "${path}" { capabilities = ["deny"] }`);
  const token = await tokenFor(['path "*" { capabilities = ["read"] }', ...denies].join("\n"));
  for (const path of ["staff/salary", "legacy/salary"]) {
    assert.match((await command(`read -snapshot-id=${id} ${path}`, token)).stderr, /permission denied/);
    assert.equal(await succeeds(`read -snapshot-id=${id} -field=amount ${path}`), "1");
  }
});

test("recover does not write a moved mount's secret into a new mount at its old path", async () => {
  await write("sys/mounts/staff", { type: "kv" });
  assert.match((await command("recover staff/salary")).stderr, /mount at staff\/ has moved/);
  (await client.get("/v1/staff/salary")).expect(404);
  await succeeds("recover -from=staff/salary hr/copy");
  await succeeds("secrets disable staff");
});

test("a policy that requires check-and-set is recovered", async () => {
  await succeeds("policy delete guarded");
  await succeeds("recover sys/policies/acl/guarded");
  assert.equal(
    (await client.send({ method: "GET", path: "/v1/sys/policies/acl/guarded" })).data.cas_required,
    true,
  );
});

test("tuning by a path below the mount, or with another spelling of a key, obeys the mount's rules", async () => {
  const token = await tokenFor(`path "sys/mounts/*" { capabilities = ["update"]
      denied_parameters = { allowed_managed_keys = ["ca"] } }
    path "sys/mounts/hr/tune" { capabilities = ["deny"] }`);
  for (const line of ["hr/below/tune description=x", "legacy/tune allowed_managed_keys=CA"])
    assert.match((await command(`write sys/mounts/${line}`, token)).stderr, /permission denied/, line);
});

test("a snapshot shows what is stored, and makes nothing new; only one is loaded, and it can be unloaded", async () => {
  const id = await loadedId();
  const rejected = await client.get(`/v1/sys/storage/raft/snapshot?read_snapshot_id=${id}`);
  assertRejected(rejected, 400, /not a stored value/);
  assertRejected(await client.get(`/v1/old/none?read_snapshot_id=${id}`), 404, "");
  assertRejected(await client.get("/v1/old/plain?read_snapshot_id=other"), 400, /no loaded snapshot other/);
  const again = { method: "POST", path: LOAD, body: readFileSync(file) };
  assertRejected(await client.send(again), 400, /already loaded/);
  await succeeds(`operator raft snapshot unload ${id}`);
  assertRejected(await client.get(`/v1/old/plain?read_snapshot_id=${id}`), 400, /no loaded snapshot/);
  const cut = { ...again, body: readFileSync(file).subarray(0, -200) };
  assertRejected(await client.send(cut), 400, /not loaded: .*(gzip|truncated|end)/);
  assert.equal((await client.send(again)).expect(200).data.status, "ready");
});

const AUTO = "sys/storage/raft/snapshot-auto";

test("a schedule's snapshot is loaded from where it is kept, whatever that is", async () => {
  await using gcs = await FakeGcs.start();
  await using tokens = await FakeVault.start(() => ({ json: { access_token: gcs.token, expires_in: 3600 } }));
  await using blobs = await FakeBlobs.start();
  blobs.containers.add("backups");
  await using minio = minioMissing() ? undefined : await startMinio();
  if (minio) await makeBucket(minio, "backups");
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  const account = {
    type: "service_account",
    client_email: "coffer@web.iam.gserviceaccount.com",
    private_key: privateKey.export({ type: "pkcs8", format: "pem" }),
    token_uri: tokens.address,
  };
  const places: Record<string, object> = {
    local: { path_prefix: folder, local_max_space: 1e9 },
    "google-gcs": {
      google_gcs_bucket: BUCKET,
      google_service_account_key: JSON.stringify(account),
      google_endpoint: gcs.address,
    },
    "azure-blob": {
      azure_container_name: "backups",
      azure_account_name: ACCOUNT,
      azure_account_key: blobs.accountKey.toString("base64"),
      azure_endpoint: blobs.address,
    },
    ...(minio && {
      "aws-s3": {
        aws_s3_bucket: "backups",
        aws_s3_region: REGION,
        aws_s3_endpoint: minio.address,
        aws_s3_force_path_style: true,
        aws_access_key_id: KEYS.accessKeyId,
        aws_secret_access_key: KEYS.secretAccessKey,
      },
    }),
  };
  const unload = async () =>
    (await client.send({ method: "DELETE", path: `${LOAD}/${await loadedId()}` })).expect(204);
  await unload();
  await write("old/kept", { in: "each snapshot" });
  for (const [type, place] of Object.entries(places))
    await write(`${AUTO}/config/${type}`, {
      interval: "1h",
      path_prefix: "of/coffer/",
      storage_type: type,
      ...place,
    });
  for (const type of Object.keys(places)) {
    const url = await until(`a snapshot in ${type}`, async () => {
      const { data } = (await client.get(`/v1/${AUTO}/status/${type}`)).expect(200);
      assert.equal(data.last_snapshot_error, "");
      return data.last_snapshot_url || undefined;
    });
    const { data } = await write(`${AUTO}/snapshot-load/${type}`, { url });
    assert.deepEqual([data.status, data.auto_config_name, data.url], ["ready", type, url]);
    const found = await client.get(`/v1/old/kept?read_snapshot_id=${data.snapshot_id}`);
    assert.deepEqual(found.expect(200).data, { in: "each snapshot" });
    await unload();
  }
});

test("a URL that is not a stored snapshot of the schedule is rejected", async () => {
  const load = (url: string) =>
    client.send({ method: "POST", path: `/v1/${AUTO}/snapshot-load/local`, body: { url } });
  assertRejected(await load("file:///etc/passwd"), 400, /url: not a snapshot of the schedule local/);
  const missing = `file://${folder}/vault-snapshot-1700000000000000000.snap`;
  assertRejected(await load(missing), 400, /url: the snapshot does not exist/);
});

// The provider as the Secrets Store CSI driver uses it: a gRPC client sends what the driver's source sends, to a provider in a process
// of its own, which reads from a real node.
import assert from "node:assert/strict";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { type ServiceError, status } from "@grpc/grpc-js";
import { CsiDriver } from "#test/csi-driver.ts";
import { Postgresql, postgresqlMissing } from "#test/databases/postgresql.ts";
import { READER } from "#test/databases/postgresql-core.ts";
import { FakeKubernetesCluster } from "#test/fakes/fake-kubernetes-cluster.ts";
import { freePort } from "#test/server/free-port.ts";
import { PrintingProcess } from "#test/server/printing-process.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

/** A folder in memory. */
const MEMORY = "/dev/shm";
/** From a write at the server to the pod's file: two seconds, unless the machine is busy. Without an event it would take a minute. */
const CHANGE_MS = 20_000;
const COFFER = join(import.meta.dirname, "../../../../../bin/coffer");
const folder = mkdtempSync(join(tmpdir(), "coffer-csi-"));
const socket = join(folder, "vault.sock");
const POLICY = `
path "kv/data/web/*" { capabilities = ["read"] }
path "kept/creds/reader" { capabilities = ["read"] }
path "pki/issue/web" { capabilities = ["update"] }
path "database/creds/reader" { capabilities = ["read"] }
`;

let server: UnsealedServer;
let cluster: FakeKubernetesCluster;
let provider: PrintingProcess;
let driver: CsiDriver;

before(async () => {
  server = await UnsealedServer.start();
  cluster = await FakeKubernetesCluster.start();
  cluster.addAccount("shop", "web");
  const { root } = server;
  const write = async (path: string, body: object) => {
    const response = await root.put(`/v1/${path}`, body);
    assert.ok(response.status < 300, `${path}: ${response.text}`);
  };
  await write("sys/mounts/kv", { type: "kv", options: { version: "2" } });
  await write("kv/data/web/db", { data: { user: "web", password: "first", port: 5432, key: "AP8=" } });
  await write("sys/mounts/pki", { type: "pki" });
  await write("pki/root/generate/internal", { common_name: "authority" });
  await write("pki/roles/web", { allow_any_name: true, max_ttl: "1h" });
  await write("sys/policies/acl/web", { policy: POLICY });
  await write("sys/auth/kubernetes", { type: "kubernetes" });
  await write("auth/kubernetes/config", {
    kubernetes_host: cluster.url,
    kubernetes_ca_cert: cluster.caPem,
    token_reviewer_jwt: await cluster.reviewerToken(),
  });
  await write("auth/kubernetes/role/web", {
    bound_service_account_names: "web",
    bound_service_account_namespaces: "shop",
    audience: "vault",
    token_policies: "web",
    token_ttl: "1h",
  });
  const { address, caFile = "" } = server.process;
  const flags = [
    `-endpoint=${socket}`,
    `-health-addr=127.0.0.1:${await freePort()}`,
    `-vault-addr=${address}`,
  ];
  provider = new PrintingProcess(COFFER, ["csi", ...flags], { env: { VAULT_CACERT: caFile } });
  await provider.printed("the provider is listening");
  driver = new CsiDriver(socket);
});

// What did not start is not there.
after(async () => {
  driver?.[Symbol.dispose]();
  await provider?.end("SIGTERM");
  await server?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

const mount = (objects: string, parameters: Readonly<Record<string, string>> = {}) =>
  driver.mount(objects, {
    token: () => cluster.token("shop", "web", { audience: "vault" }),
    parameters,
  });

test("the driver learns the version that the provider speaks", async () => {
  const response = await driver.version();
  assert.equal(response.version, "v1alpha1");
  assert.match(response.runtimeVersion ?? "", /^\d+\.\d+\.\d+$/);
});

test("fields and whole secrets become files with their modes, and change with the secret", async () => {
  const objects = `
- objectName: "password"
  secretPath: "kv/data/web/db"
  secretKey: "password"
  filePermission: 0600
- objectName: port
  secretPath: /v1/kv/data/web/db
  secretKey: port
- { objectName: keys/raw, secretPath: kv/data/web/db, secretKey: key, encoding: base64 }
- objectName: db.json
  secretPath: kv/data/web/db`;
  const first = await mount(objects);
  assert.deepEqual([first.texts.password, first.texts.port], ["first", "5432"]);
  assert.deepEqual([...(first.files[2]?.contents ?? [])], [0, 255]);
  assert.deepEqual(
    first.files.map(({ mode }) => mode),
    [0o600, 0o644, 0o644, 0o644],
  );
  assert.equal(JSON.parse(first.texts["db.json"] ?? "").data.data.user, "web");
  assert.deepEqual((await mount(objects)).versions, first.versions);

  await server.root.put("/v1/kv/data/web/db", { data: { password: "second", port: 5432, key: "AP8=" } });
  const second = await mount(objects);
  assert.equal(second.texts.password, "second");
  const changed = second.versions.map((version, at) => version !== first.versions[at]);
  assert.deepEqual(changed, [true, false, false, true]);
});

test("a certificate and its key come from one request, and stay while they are good", async () => {
  const args = "method: PUT, secretPath: pki/issue/web, secretArgs: { common_name: web.shop, ttl: 30m }";
  const objects = `
- { objectName: tls.crt, secretKey: certificate, ${args} }
- { objectName: tls.key, secretKey: private_key, ${args} }`;
  const [first, again] = [await mount(objects), await mount(objects)];
  assert.match(first.texts["tls.crt"] ?? "", /BEGIN CERTIFICATE/);
  assert.match(first.texts["tls.key"] ?? "", /PRIVATE KEY/);
  assert.deepEqual(again.versions, first.versions);
  const { json } = await server.root.get("/v1/pki/certs?list=true");
  assert.equal(json.data.keys.length, 2, "the authority's and this one");
});

test("an account of a database stays the pod's own at each look", { skip: postgresqlMissing() }, async () => {
  await using database = await Postgresql.start();
  const { root } = server;
  (await root.put("/v1/sys/mounts/database", { type: "database" })).expect(204);
  const config = { ...database.config, allowed_roles: "*" };
  (await root.put("/v1/database/config/pg", config)).expect(204);
  const role = { db_name: "pg", creation_statements: READER, default_ttl: "1h" };
  (await root.put("/v1/database/roles/reader", role)).expect(204);
  const objects = `
- { objectName: user, secretPath: database/creds/reader, secretKey: username }
- { objectName: password, secretPath: database/creds/reader, secretKey: password }`;
  const [first, again] = [await mount(objects), await mount(objects)];
  assert.deepEqual(again.texts, first.texts);
  const other = await mount(objects, { "csi.storage.k8s.io/pod.uid": "9f3c" });
  assert.notEqual(other.texts.user, first.texts.user);
  (await root.put("/v1/sys/leases/revoke-prefix/database/creds/reader")).expect(204);
});

test("a rejection names what to change, and no secret", async () => {
  const closed = await freePort();
  const one = "- { objectName: a, secretPath: kv/data/web/db, secretKey: password }";
  const cases: [string, Readonly<Record<string, string>>, status, RegExp][] = [
    [one, { roleName: "" }, status.INVALID_ARGUMENT, /missing 'roleName'/],
    ["", {}, status.INVALID_ARGUMENT, /no secrets configured/],
    [`${one}\n${one}`, {}, status.INVALID_ARGUMENT, /must be unique.*: a$/],
    [one.replace("a,", "../a,"), {}, status.INVALID_ARGUMENT, /objects\[0\]\.objectName .*"\.\.\/a"/],
    [
      one.replace("password", "pass"),
      {},
      status.INVALID_ARGUMENT,
      /no field "pass", only password, port, key/,
    ],
    [one.replace("web/db", "other"), {}, status.PERMISSION_DENIED, /kv\/data\/other.*permission denied/],
    [one, { roleName: "api" }, status.FAILED_PRECONDITION, /invalid role name/],
    [one, { vaultAddress: `http://127.0.0.1:${closed}` }, status.UNAVAILABLE, new RegExp(`:${closed}/`)],
  ];
  for (const [objects, parameters, code, message] of cases) {
    await assert.rejects(mount(objects, parameters), (error: ServiceError) => {
      assert.match(error.details, message);
      assert.equal(error.code, code, error.details);
      return true;
    });
  }
  assert.doesNotMatch(provider.output, /second|eyJ/);
});

test("a mounted file follows the secret's events, and the pod's token is revoked with the pod", async () => {
  const volume = mkdtempSync(join(folder, "pod-"));
  const objects = "- { objectName: token, secretPath: kv/data/web/live, secretKey: token }";
  const write = (token: string) => server.root.put("/v1/kv/data/web/live", { data: { token } });
  await write("first");
  const parameters = { "csi.storage.k8s.io/pod.uid": "live" };
  const token = () => cluster.token("shop", "web", { audience: "vault" });
  await driver.mount(objects, { token, parameters, volume });
  const shows = (text: string) =>
    until(text, () => readFileSync(join(volume, "token"), "utf8") === text || undefined, CHANGE_MS);
  await shows("first");
  await write("second");
  await shows("second");
  await write("third");
  await shows("third");
  await until("the end of the old ones", () => readdirSync(volume).length === 3 || undefined);
  // Its age tells the driver to ask again, which brings the Secrets of `secretObjects` up to date.
  await until("an old folder", () => statSync(volume).mtimeMs === 0 || undefined);
});

test("accounts survive a provider restart, and those of pods deleted meanwhile are revoked", {
  skip: postgresqlMissing() || (!existsSync(MEMORY) && `there is no ${MEMORY}`),
}, async () => {
  await using database = await Postgresql.start();
  const { root } = server;
  (await root.put("/v1/sys/mounts/kept", { type: "database" })).expect(204);
  (await root.put("/v1/kept/config/pg", { ...database.config, allowed_roles: "*" })).expect(204);
  const role = { db_name: "pg", creation_statements: READER, default_ttl: "1h" };
  (await root.put("/v1/kept/roles/reader", role)).expect(204);
  const own = mkdtempSync(join(MEMORY, "coffer-csi-"));
  const endpoint = join(own, "vault.sock");
  const start = async () => {
    const { address, caFile = "" } = server.process;
    const flags = [`-endpoint=${endpoint}`, `-health-addr=127.0.0.1:${await freePort()}`];
    const env = { BAO_CACERT: caFile, VAULT_CACERT: join(folder, "missing.pem") };
    const one = new PrintingProcess(COFFER, ["csi", ...flags, `-vault-addr=${address}`], { env });
    await one.printed("the provider is listening");
    return one;
  };
  const objects = "- { objectName: user, secretPath: kept/creds/reader, secretKey: username }";
  const userOf = async (uid: string) => {
    using client = new CsiDriver(endpoint);
    const volume = join(own, uid);
    mkdirSync(volume, { recursive: true });
    const parameters = { "csi.storage.k8s.io/pod.uid": uid };
    const token = () => cluster.token("shop", "web", { audience: "vault" });
    return (await client.mount(objects, { token, parameters, volume })).texts.user;
  };
  let one = await start();
  const [lasting, ending] = [await userOf("lasting"), await userOf("ending")];
  const file = join(own, "coffer-volumes.json");
  await until("the file", () => readFileSync(file, "utf8").includes(`${ending}`) || undefined);
  assert.deepEqual((await database.users()).sort(), [lasting, ending].sort());
  const { mtimeMs } = statSync(file);
  assert.equal(await userOf("lasting"), lasting);
  await one.end("SIGTERM");
  assert.equal(statSync(file).mtimeMs, mtimeMs, "it was written again, though nothing had changed");
  rmSync(join(own, "ending"), { recursive: true });
  one = await start();
  await until("the end of one", async () => (await database.users()).length === 1 || undefined);
  assert.equal(await userOf("lasting"), lasting);
  assert.equal(statSync(file).mode & 0o777, 0o600);
  await one.end("SIGTERM");
  (await root.put("/v1/sys/leases/revoke-prefix/kept/creds/reader")).expect(204);
  rmSync(own, { recursive: true });
});

test("a provider that was killed leaves a socket, which the next one replaces", async () => {
  const other = join(folder, "other.sock");
  const flags = ["csi", `-endpoint=${other}`, `-vault-addr=${server.process.address}`];
  const start = async () => {
    const one = new PrintingProcess(COFFER, [...flags, `-health-addr=127.0.0.1:${await freePort()}`]);
    await one.printed("the provider is listening");
    return one;
  };
  await (await start()).end("SIGKILL");
  assert.ok(readdirSync(folder).includes("other.sock"));
  assert.equal(await (await start()).end("SIGTERM"), 0);
});

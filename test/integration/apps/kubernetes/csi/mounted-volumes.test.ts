// The provider's volumes over a long time, with a server and an API that a test controls.
import assert from "node:assert/strict";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  unlinkSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { readMountRequest } from "#apps/kubernetes/csi/mount-request.ts";
import { MountedVolumes } from "#apps/kubernetes/csi/mounted-volumes.ts";
import { PodLogins } from "#apps/kubernetes/csi/pod-logins.ts";
import { readFiles, type VolumeFile } from "#apps/kubernetes/csi/volume-files.ts";
import { HmacSha256Key } from "#lib/crypto/hmac-sha256-key.ts";
import { writeVolume } from "#test/csi-driver.ts";
import { FakeResources } from "#test/fakes/fake-resources.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { FakeSecrets } from "#test/fakes/fake-vault-of-secrets.ts";
import { recordingLogger } from "#test/recording-logger.ts";
import { freePort } from "#test/server/free-port.ts";
import { PrintingProcess } from "#test/server/printing-process.ts";
import { until } from "#test/until.ts";

const MEMORY = "/dev/shm";
const COFFER = join(import.meta.dirname, "../../../../../bin/coffer");
const versionKey = new HmacSha256Key(new Uint8Array(32));

function requestFor(objects: string, tokenEnds = "2030-01-01T00:00:00Z") {
  const tokens = { vault: { token: "jwt", expirationTimestamp: tokenEnds } };
  const attributes = JSON.stringify({
    roleName: "web",
    objects,
    vaultKubernetesMountPath: "kubernetes",
    "csi.storage.k8s.io/pod.name": "web-1",
    "csi.storage.k8s.io/pod.namespace": "shop",
    "csi.storage.k8s.io/pod.uid": "1",
    "csi.storage.k8s.io/serviceAccount.name": "web",
    "csi.storage.k8s.io/serviceAccount.tokens": JSON.stringify(tokens),
  });
  return { attributes, permission: "420", request: readMountRequest(attributes, "420") };
}

const ACCOUNT = "- { objectName: user, secretPath: db/creds/app, secretKey: username }";
const SECRET = "- { objectName: password, secretPath: kv/data/db, secretKey: password }";

class Stage implements AsyncDisposable {
  readonly folder: string;
  readonly vault: FakeVault;
  readonly logger = recordingLogger();
  readonly logins: PodLogins;
  readonly volumes: MountedVolumes;

  constructor(parent: string, vault: FakeVault) {
    this.folder = mkdtempSync(join(parent, "coffer-csi-"));
    this.vault = vault;
    const { address } = vault;
    const server = { address, namespace: undefined, authMount: "kubernetes", tls: {} };
    this.logins = new PodLogins({ server, endpoint: undefined, most: 10 });
    const endpoint = join(this.folder, "vault.sock");
    this.volumes = new MountedVolumes({ endpoint, logins: this.logins, versionKey, logger: this.logger });
  }

  async mount(objects: string): Promise<readonly VolumeFile[]> {
    const path = join(this.folder, "volume");
    mkdirSync(path, { recursive: true });
    const { request, ...sent } = requestFor(objects);
    const files = await readFiles(request, this.logins.of(request), versionKey);
    this.volumes.keep({ path, ...sent }, request, files);
    return files;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.volumes[Symbol.dispose]();
    this.logins[Symbol.dispose]();
    await this.vault[Symbol.asyncDispose]();
    rmSync(this.folder, { recursive: true });
  }
}

function secretsOfPods(): FakeSecrets {
  const secrets = new FakeSecrets();
  secrets.secrets.set("db", { password: "first" });
  return secrets;
}

/** A login of Kubernetes in place of the other one. */
const responding =
  (secrets: FakeSecrets): FakeSecrets["handle"] =>
  (request, response) =>
    secrets.handle({ ...request, url: request.url.replace("/kubernetes/login", "/login/app") }, response);

test("an account that a volume no longer asks for is not waited for", async () => {
  const secrets = secretsOfPods();
  secrets.leaseSeconds = 1;
  await using stage = new Stage(tmpdir(), await FakeVault.start(responding(secrets)));
  await stage.mount(ACCOUNT);
  await stage.mount(SECRET);
  const dueMs = performance.now() + 1500;
  await until("the time at which the account is due", () => performance.now() > dueMs || undefined);
  const reads = stage.vault.requests.filter(({ url }) => url.startsWith("/v1/kv/data/"));
  assert.ok(reads.length < 6, `the secret was read ${reads.length} times`);
});

for (const hasEvents of [true, false]) {
  test(`an idle volume ${hasEvents ? "with events does not read" : "without events reads"} at each check`, async (t) => {
    const secrets = Object.assign(secretsOfPods(), { hasEvents });
    await using stage = new Stage(tmpdir(), await FakeVault.start(responding(secrets)));
    const reads = () => stage.vault.requests.filter(({ url }) => url.startsWith("/v1/kv/data/")).length;
    const readsAtChecks: number[] = [];
    const schedule = setTimeout;
    t.mock.method(globalThis, "setTimeout", (run: () => void, ms: number, ...rest: []) => {
      if (ms !== 60_000) return schedule(run, ms, ...rest);
      if (secrets.isListenedTo === hasEvents) readsAtChecks.push(reads());
      return schedule(run, 1);
    });
    writeVolume(join(stage.folder, "volume"), await stage.mount(SECRET));
    const last = await until("twenty checks", () => readsAtChecks[20]);
    assert.equal(last === readsAtChecks[10], hasEvents);
  });
}

test("a change that crosses the driver's own look arrives", async () => {
  const secrets = secretsOfPods();
  secrets.hasEvents = true;
  await using stage = new Stage(tmpdir(), await FakeVault.start(responding(secrets)));
  const volume = join(stage.folder, "volume");
  const shows = (text: string) =>
    until(text, () => readFileSync(join(volume, "password"), "utf8") === text || undefined, 10_000);
  writeVolume(volume, await stage.mount(SECRET));
  await until("it listens", () => secrets.isListenedTo || undefined);
  // The driver has the old content already, and writes it after the provider has written the new one.
  const old = await stage.mount(SECRET);
  secrets.change("db", { password: "second" });
  await shows("second");
  writeVolume(volume, old);
  await shows("second");
});

test("a briefly unreadable volume keeps its token, and a removed volume revokes it", async () => {
  const secrets = secretsOfPods();
  secrets.hasEvents = true;
  await using stage = new Stage(tmpdir(), await FakeVault.start(responding(secrets)));
  const [volume, away] = [join(stage.folder, "volume"), join(stage.folder, "away")];
  writeVolume(volume, await stage.mount(SECRET));
  await until("it listens", () => secrets.isListenedTo || undefined);
  const hasEnded = () => stage.vault.requests.some(({ url }) => url.endsWith("/revoke-self"));
  renameSync(volume, away);
  // Opening it fails with ELOOP.
  symlinkSync(volume, volume);
  secrets.change("db", { password: "second" });
  await until("the failure", () => stage.logger.lines.some(({ level }) => level === "warn") || undefined);
  assert.equal(hasEnded(), false);
  unlinkSync(volume);
  renameSync(away, volume);
  const password = () => readFileSync(join(volume, "password"), "utf8");
  await until("the second content", () => password() === "second" || undefined);
  await until("it listens again", () => secrets.isListenedTo || undefined);
  // Atomic, because the provider may still be deleting the previous files.
  renameSync(volume, away);
  secrets.change("db", { password: "third" });
  await until("the end of the login", () => hasEnded() || undefined);
});

test("a provider that cannot save its logins serves on", { skip: !existsSync(MEMORY) }, async () => {
  await using stage = new Stage(MEMORY, await FakeVault.start(responding(secretsOfPods())));
  mkdirSync(join(stage.folder, "coffer-volumes.json"));
  await stage.mount(SECRET);
  await until("the warning", () => {
    const reasons = stage.logger.lines.map(({ message }) => message);
    return reasons.some((message) => message.startsWith("could not save")) || undefined;
  });
});

test("a pod whose token from the driver has expired logs in with a new one", async () => {
  await using api = await FakeResources.start();
  const sent: string[] = [];
  await using vault = await FakeVault.start(({ body }) => {
    sent.push(JSON.parse(body).jwt);
    return { json: { auth: { client_token: "t", lease_duration: 3600, renewable: true } } };
  });
  const server = { address: vault.address, namespace: undefined, authMount: "kubernetes", tls: {} };
  using logins = new PodLogins({ server, endpoint: api.client.endpoint, most: 10 });
  await logins.of(requestFor(SECRET, "2020-01-01T00:00:00Z").request).kept.client();
  assert.deepEqual(sent, ["token"]);
});

test("the provider starts even if the server does not respond", {
  skip: !existsSync(MEMORY),
}, async () => {
  let isSilent = false;
  let hasGivenUp = false;
  const respond = responding(secretsOfPods());
  const vault = await FakeVault.start((request, response) => {
    if (!isSilent) return respond(request, response);
    // The provider's first question. The volume before it may still be asking for events.
    if (request.url.endsWith("/lookup-self"))
      response.once("close", () => {
        hasGivenUp = true;
      });
    return undefined;
  });
  await using stage = new Stage(MEMORY, vault);
  await stage.mount(SECRET);
  // Saves the login.
  stage.volumes[Symbol.dispose]();
  isSilent = true;
  const flags = [
    `-endpoint=${join(stage.folder, "vault.sock")}`,
    `-health-addr=127.0.0.1:${await freePort()}`,
  ];
  const provider = new PrintingProcess(COFFER, ["csi", ...flags, `-vault-addr=${vault.address}`]);
  try {
    await provider.printed("the provider is listening");
    assert.equal(hasGivenUp, false, "it has waited for the server");
  } finally {
    await provider.end("SIGKILL");
  }
});

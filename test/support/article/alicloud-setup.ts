// The seal and the key rotation of docs/kubernetes/eks.md with Alibaba Cloud. The nodes and the agent are
// processes, and the nodes' identity is a token file, as with RRSA.
import assert from "node:assert/strict";
import { existsSync, mkdtempDisposableSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parseAllDocuments } from "yaml";
import { aliCloudRequest } from "#integrations/clouds/alicloud/alicloud-request.ts";
import { FakeAliCloud, RAM_ROLE } from "#test/alicloud/fake-alicloud.ts";
import { FakeRam } from "#test/alicloud/fake-ram.ts";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { HttpClient } from "#test/http-client/http-client.ts";
import { ROOT } from "#test/kubernetes/node/chart-release.ts";
import { PrintingProcess } from "#test/server/printing-process.ts";
import { until } from "#test/until.ts";
import {
  type AccessKey,
  ROTATION_SECONDS,
  USER,
  WatchedApplication,
  WRITE_TIMEOUT_MS,
} from "./watched-application.ts";

const FIRST_ROOT_KEY = "LTAIFIRST";
const POLICY = `path "shop/data/orders/*" { capabilities = ["read"] }
path "shop/metadata/orders/*" { capabilities = ["list"] }
path "alicloud/static-creds/orders" { capabilities = ["read"] }`;
/** A healthy seal is checked every minute. */
const SEAL_CHECK_MS = 120_000;

export async function runOnAliCloud(checkout: string, say: (line: string) => void): Promise<void> {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-alicloud-"));
  await using kms = await FakeAliCloud.start();
  await using ram = await FakeRam.start();
  ram.users.set(USER, new Set());
  const launcher = join(checkout, "bin/coffer");
  const tokenFile = join(directory.path, "identity");
  issueToken(kms, tokenFile);
  await using cluster = await startSealedBy(kms, tokenFile, launcher);
  // Clients use a node that stays up, in place of a Service.
  const [leader, [entry]] = [await cluster.leader(), await cluster.followers()];
  assert.ok(entry);
  using root = cluster.root(entry);
  using writer = root.with({ timeoutMs: WRITE_TIMEOUT_MS });
  const agent = startAgent(launcher, directory.path, { entry, token: await configure(root, ram) });
  try {
    await until("the agent's files", () =>
      ["secrets.yaml", "credentials"].every((file) => existsSync(join(directory.path, file))),
    );
    const read = (file: string) => readFile(join(directory.path, file), "utf8");
    using application = new WatchedApplication({ read, accepts: (key) => accepts(ram, key), writer, say });
    await application.survives("rotate the root key, and kill the leader", async () => {
      (await root.put("/v1/alicloud/config/rotate-root")).expect(200);
      await leader.restart("SIGKILL");
      await cluster.whole();
    });
    await application.survives("interrupt the KMS, and restart a node", async () => {
      kms.fault = "hang up";
      await leader.restart("SIGKILL");
      await application.outlivesKey();
      assert.equal((await leader.client.get("/v1/sys/seal-status")).json.sealed, true);
      kms.fault = undefined;
      await cluster.whole();
    });
    await application.survives("rotate the identity token", async () => {
      issueToken(kms, tokenFile);
      const haveSessions = () => kms.accounts.size >= cluster.nodes.length;
      await Promise.all([application.outlivesKey(), until("new sessions", haveSessions, SEAL_CHECK_MS)]);
      for (const { client } of cluster.nodes)
        assert.equal((await client.get("/v1/sys/seal-backend-status")).expect(200).json.healthy, true);
    });
    await application.finish();
    assert.ok(!ram.keys.has(FIRST_ROOT_KEY), "the first root key was not deleted");
  } catch (error) {
    say(`${cluster.output}\n=== agent\n${agent.output.replace(/^.*wrote: .*secrets.yaml\n/gm, "")}`);
    throw error;
  } finally {
    await agent.end("SIGTERM");
  }
}

/** The previous token and all sessions stop working. */
function issueToken(kms: FakeAliCloud, file: string): void {
  kms.oidcToken = crypto.randomUUID();
  writeFileSync(`${file}.new`, kms.oidcToken);
  renameSync(`${file}.new`, file);
  kms.accounts.clear();
}

function startSealedBy(kms: FakeAliCloud, tokenFile: string, launcher: string): Promise<TestCluster> {
  const hcl = `seal "alicloudkms" {
  region            = "eu-central-1"
  kms_key_id        = "alias/coffer"
  domain            = "${kms.address}"
  sts_endpoint      = "${kms.address}"
  metadata_endpoint = "off"
}`;
  const envOf = () => ({
    ALIBABA_CLOUD_ROLE_ARN: RAM_ROLE,
    ALIBABA_CLOUD_OIDC_PROVIDER_ARN: "acs:ram::1:oidc-provider/ack-rrsa",
    ALIBABA_CLOUD_OIDC_TOKEN_FILE: tokenFile,
  });
  return startCluster({ nodes: 3, seal: { hcl }, envOf, launcher });
}

/** @returns the application's token */
async function configure(root: HttpClient, ram: FakeRam): Promise<string> {
  const key = { access_key: FIRST_ROOT_KEY, secret_key: ram.keys.get(FIRST_ROOT_KEY)?.secret };
  const requests = {
    "sys/mounts/shop": { type: "kv-v2" },
    "shop/data/orders/db": { data: { password: "s3cret" } },
    "sys/mounts/alicloud": { type: "alicloud" },
    "alicloud/config": { ...key, ram_endpoint: ram.origin, sts_endpoint: ram.origin },
    "alicloud/static-roles/orders": { username: USER, rotation_period: ROTATION_SECONDS },
    "sys/policies/acl/orders": { policy: POLICY },
  };
  for (const [path, body] of Object.entries(requests)) {
    const { status, text } = await root.put(`/v1/${path}`, body);
    assert.ok(status < 300, `${path}: ${text}`);
  }
  const created = await root.put("/v1/auth/token/create", { policies: ["orders"], period: "1m" });
  return created.expect(200).json.auth.client_token;
}

/** With the configuration and the templates of the guide's pod. */
function startAgent(
  launcher: string,
  directory: string,
  { entry, token }: { entry: ClusterNode; token: string },
): PrintingProcess {
  const objects = parseAllDocuments(readFileSync(join(ROOT, "deploy/helm/eks/orders.yaml"), "utf8"));
  const { data } = objects.map((one) => one.toJS()).find(({ kind }) => kind === "ConfigMap");
  for (const [name, content] of Object.entries<string>({ ...data, token })) {
    const adapted = content
      .replace(/\/vault\/configs|\/app\/secrets/g, directory)
      .replace("aws/static-creds", "alicloud/static-creds")
      .replace('method "kubernetes"', 'method "token_file"')
      .replace('role = "orders"', `token_file_path = "${directory}/token"`);
    writeFileSync(join(directory, name), adapted);
  }
  const place = { cwd: directory, env: { VAULT_ADDR: entry.address } };
  return new PrintingProcess(launcher, ["agent", "-config=config.hcl"], place);
}

async function accepts(ram: FakeRam, { id, secret }: AccessKey): Promise<boolean> {
  const call = { url: ram.origin, version: "2015-04-01", action: "GetCallerIdentity", parameters: {} };
  const key = { accessKeyId: id, accessKeySecret: secret, securityToken: undefined };
  const { method, headers = {}, body } = aliCloudRequest(call, Date.now(), key);
  using client = new HttpClient({ address: ram.origin });
  return (await client.send({ method, path: "/", headers, body })).text.includes(`:user/${USER}"`);
}

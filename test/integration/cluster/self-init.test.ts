import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import {
  declaredRequest,
  logIn,
  oneReadyCluster,
  PASSWORD,
  rootTokenCount,
  SELF_INIT_ENV,
  selfInitConfig,
} from "#test/cluster/self-init.ts";
import { startNodes } from "#test/cluster/start-cluster.ts";
import { newKeeper } from "#test/pgp-keeper.ts";
import { until } from "#test/until.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-self-init-"));
const keeper = await newKeeper();
writeFileSync(join(folder, "key.asc"), keeper.publicKey);
const auditLog = join(folder, "audit.log");
const accessor = `{ eval_source = "response", eval_type = "string", initialize_name = "setup",
  response_name = "token", field_selector = ["auth", "accessor"] }`;
const config = `log_level = "trace"
initialize "audit" {
  ${declaredRequest("file", "sys/audit/file", `{ type = "file", options = { file_path = "${auditLog}" } }`)}
}
${selfInitConfig(
  declaredRequest("token", "auth/token/create-orphan", '{ policies = ["default"] }') +
    declaredRequest("denied", "sys/mounts/denied", '{ type = "kv" }', 'token = ""\nallow_failure = true') +
    declaredRequest("namespace", "sys/namespaces/team", "{}") +
    declaredRequest("kv", "team/sys/mounts/kv", '{ type = "misspelled" }') +
    declaredRequest("secret", "team/kv/token", `{ accessor = ${accessor} }`),
)}
initialize_recovery {
  pgp_keys  = ["${folder}/key.asc"]
  threshold = 1
}`;
const cluster = await startNodes({ nodes: 3, config, envOf: () => SELF_INIT_ENV });
after(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});

test("after a failed request, no node is ready or accepts logins, and the leader names the request", async () => {
  await cluster.node(0).printed(/cluster is not ready.*request setup\.kv: .*misspelled/);
  for (const node of cluster.nodes) {
    await node.printed(/vault is unsealed/);
    (await node.client.get("/v1/sys/health?standbyok=true")).expect(501);
    const { initialized, sealed, warnings } = (await node.client.get("/v1/sys/seal-status")).json;
    assert.deepEqual({ initialized, sealed }, { initialized: false, sealed: true });
    assert.match(warnings[0], /self-initialization has not finished/);
    (await logIn(node)).expect(503);
    (await node.client.put("/v1/sys/init", {})).expect(400);
  }
});

test("with a corrected configuration, the cluster resumes at the failed request", async () => {
  await Promise.all(cluster.nodes.map((node) => node.end("SIGKILL")));
  for (const { configPath } of cluster.nodes)
    writeFileSync(configPath, readFileSync(configPath, "utf8").replace("misspelled", "kv"));
  await Promise.all(cluster.nodes.map((node) => node.start()));
  const admin = await oneReadyCluster(cluster);
  const { data } = (await admin.get("/v1/team/kv/token")).expect(200);
  (await admin.put("/v1/auth/token/lookup-accessor", data)).expect(200);
  assert.equal(cluster.output.match(/ran a declared request.*setup\.token/g)?.length, 1);
});

test("a request with its own token has only that token's permissions", async () => {
  assert.equal(
    (await cluster.root(cluster.node(0)).get("/v1/sys/mounts")).expect(200).data["denied/"],
    undefined,
  );
});

test("the root token is revoked, and no log has a token or password", async () => {
  assert.equal(await rootTokenCount(cluster.root(cluster.node(0))), 0);
  assert.doesNotMatch(cluster.output + readFileSync(auditLog, "utf8"), new RegExp(`hvs\\.|${PASSWORD}`));
});

test("the requests and the revocation are audited", () => {
  const entries = readFileSync(auditLog, "utf8")
    .trim()
    .split("\n")
    .map((line) => JSON.parse(line));
  const paths = entries.filter(({ type }) => type === "response").map(({ request }) => request.path);
  for (const path of ["sys/auth/userpass", "sys/mounts/denied", "kv/token", "auth/token/revoke-self"])
    assert.ok(paths.includes(path), path);
});

test("the recovery key is stored and logged encrypted, and unseals a sealed node", async () => {
  const admin = cluster.root(cluster.node(0));
  const { keys_base64: keys } = (await admin.get("/v1/sys/rekey/recovery-key-backup")).expect(200).data;
  const encrypted = String(Object.values(keys).flat()[0]);
  assert.ok(cluster.output.includes(encrypted));
  const key = await keeper.decrypt(encrypted);
  (await admin.put("/v1/sys/seal", {})).expect(204);
  assert.equal((await cluster.node(0).client.put("/v1/sys/unseal", { key })).expect(200).json.sealed, false);
});

test("the first node with an empty disk does not initialize while its peers are down, and joins them later", async () => {
  await cluster.whole();
  const [first, others] = [cluster.node(0), cluster.nodes.slice(1)];
  const { cluster_id: id } = (await first.client.get("/v1/sys/health")).json;
  await Promise.all(cluster.nodes.map((node) => node.end("SIGKILL")));
  first.loseDisk();
  await first.start();
  await first.printed(/self-initialization is waiting.*unreachable/);
  (await first.client.put("/v1/sys/init", {})).expect(400);
  await Promise.all(others.map((node) => node.start()));
  await oneReadyCluster(cluster);
  await until("its ID", async () => (await first.client.get("/v1/sys/health")).json.cluster_id === id);
});

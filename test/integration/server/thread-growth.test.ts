// A large host starts its further request threads under load, and they behave like the first.
import assert from "node:assert/strict";
import { copyFileSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { writeTls } from "#test/server/server-process.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const SELF = "/v1/auth/token/lookup-self";
const CONNECTIONS = 40;

function aLargeHost() {
  const folder = mkdtempDisposableSync(join(tmpdir(), "coffer-growth-"));
  const busyFile = join(folder.path, "busy");
  const preload = import.meta.resolve("#test/server/large-host.ts");
  return {
    ...folder,
    env: { NODE_OPTIONS: `--import=${preload}`, COFFER_TEST_BUSY_FILE: busyFile },
    async saturate(node: { readonly output: string }): Promise<void> {
      writeFileSync(busyFile, "");
      await until("five threads", () => /more request threads: request_threads=5/.test(node.output));
    },
  };
}

/** The distinct statuses on so many new connections that later threads get some. */
async function statuses(client: HttpClient, path: string, method = "GET"): Promise<number[]> {
  using fresh = client.with({});
  const responses = await Promise.all(
    Array.from({ length: CONNECTIONS }, () => fresh.send({ method, path })),
  );
  return [...new Set(responses.map(({ status }) => status))];
}

async function runningThreads(root: HttpClient): Promise<number> {
  const { text } = await root.get("/v1/sys/metrics?format=prometheus");
  return Number(/^coffer_threads\{.*\} (\d+)/m.exec(text)?.[1]);
}

test("threads that start under load", async (t) => {
  using host = aLargeHost();
  await using server = await UnsealedServer.start({ requestThreads: 0, env: host.env });
  const { root, process: node } = server;
  const token = (await root.put("/v1/auth/token/create")).json.auth.client_token;
  (await root.put("/v1/auth/token/revoke", { token })).expect(204);
  const auditFile = join(host.path, "audit.log");
  using renewed = root.with({ ca: readFileSync(await writeTls(host.path)) });
  for (const name of ["tls.pem", "tls.key"]) copyFileSync(join(host.path, name), join(node.folder, name));
  node.configure(`audit "file" "a" { options { file_path = "${auditFile}" } }`);
  node.signal("SIGHUP");
  await until(
    "the reload",
    async () => (await renewed.get(SELF)).isDone && readFileSync(auditFile).length > 0,
  );
  writeFileSync(join(node.folder, "tls.pem"), "half a renewal");
  const idleThreads = await runningThreads(renewed);
  await host.saturate(node);

  await t.test("are counted", async () => {
    assert.deepEqual([idleThreads, await runningThreads(renewed)], [1, 5]);
  });
  await t.test("use the last valid certificate and the reloaded audit device", async () => {
    assert.deepEqual(await statuses(renewed, "/v1/cubbyhole/absent"), [404]);
    assert.equal(
      readFileSync(auditFile, "utf8").match(/"path":"cubbyhole\/absent"/g)?.length,
      2 * CONNECTIONS,
    );
  });
  await t.test("reject a token that was revoked earlier", async () => {
    assert.deepEqual(await statuses(renewed.with({ token }), SELF), [403]);
  });
  await t.test("are sealed with the node", async () => {
    (await renewed.put("/v1/sys/seal")).expect(204);
    assert.deepEqual(await statuses(renewed, SELF), [503]);
  });
});

test("threads that start without a quorum serve stale reads, and later writes", async () => {
  using host = aLargeHost();
  // The second node has replaced its state when it joined.
  await using cluster = await startCluster({
    nodes: 2,
    config: 'stale_reads = "10m"',
    envOf: (name) => (name === "node2" ? host.env : {}),
  });
  using root = cluster.root(cluster.node(1));
  await writeUntilTaken(root, "/v1/sys/mounts/kv", { type: "kv" });
  await writeUntilTaken(root, "/v1/kv/a", { b: "c" });
  await until("the secret", async () => (await root.get("/v1/kv/a")).isDone);
  // The node confirms its state once a second, so it has done so by the time this token expires.
  const { auth } = (await root.put("/v1/auth/token/create", { ttl: "3s" })).expect(200).json;
  using expiring = root.with({ token: auth.client_token });
  await until("the token's expiry", async () => (await expiring.get(SELF)).status === 403);
  await cluster.node(0).end("SIGKILL");
  await cluster.node(1).printed(/serving stale reads/);
  await host.saturate(cluster.node(1));
  assert.deepEqual(await statuses(root, "/v1/kv/a"), [200]);
  await cluster.node(0).start();
  await until("writes on all threads", async () => `${await statuses(root, "/v1/kv/b", "DELETE")}` === "204");
});

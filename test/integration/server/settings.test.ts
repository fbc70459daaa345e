// A server follows the settings of its listener and its log, and the log informs an operator.
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { connect } from "node:tls";
import { freePort } from "#test/server/free-port.ts";
import { writeTls } from "#test/server/server-process.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const server = await UnsealedServer.start({
  config: 'log_requests_level = "info"\nui = true',
  listener: "redact_addresses = true\nredact_cluster_name = true\nredact_version = true",
});
after(() => server[Symbol.asyncDispose]());

test("a listener that redacts names no version, cluster or address to anybody", async () => {
  const ask = async (path: string) => (await server.anybody.get(`/v1/sys/${path}`)).expect(200).json;
  const [health, seal, leader, api] = await Promise.all(
    ["health", "seal-status", "leader", "internal/specs/openapi"].map(ask),
  );
  assert.deepEqual([health.version, "cluster_name" in health], ["", false]);
  assert.deepEqual(
    [seal.version, seal.build_date, seal.coffer_version, "cluster_name" in seal],
    ["", "", "", false],
  );
  assert.deepEqual([leader.is_self, leader.leader_address, leader.leader_cluster_address], [true, "", ""]);
  assert.equal(api.info.version, "");
  assert.notEqual(health.cluster_id, "");
});

test("completed requests are in the log, rejected ones too, without their query", async () => {
  (await server.anybody.get("/v1/secret/a?list=false&x=hidden")).expect(403);
  await server.process.printed(
    /\[INFO\] +http: completed_request: start_time=\S+ duration=\d+ms client_address=127\.0\.0\.1:\d+ status_code=403 request_path=\/v1\/secret\/a request_method=GET request_id=\S+\n/,
  );
  assert.ok(!server.process.output.includes("hidden"));
});

test("the log of a first start has no warning, and says who leads and when the node serves", () => {
  const { output } = server.process;
  for (const line of [
    /this node is new: run "operator init" to create a cluster/,
    /this node is the leader: term=\d+/,
    /ready to serve: since_start_ms=\d+/,
  ]) {
    assert.match(output, line);
  }
  // The tests also run without the patched LevelDB binding.
  assert.doesNotMatch(output, /\[WARN\](?!.*reads are not verified)|\[ERROR\]/);
});

test("SIGHUP takes the certificate from where the file says now, and names what needs a restart", async () => {
  const { folder } = server.process;
  const before = await fingerprint();
  mkdirSync(join(folder, "renewed"));
  await writeTls(join(folder, "renewed"));
  server.process.configure('log_requests_level = "off"\nmax_lease_ttl = "100h"');
  const file = join(folder, "server.hcl");
  writeFileSync(file, readFileSync(file, "utf8").replaceAll(`${folder}/tls.`, `${folder}/renewed/tls.`));
  server.process.signal("SIGHUP");
  await server.process.printed(
    /configuration reloaded: changed="listener\[0\]\.tls_cert_file, listener\[0\]\.tls_key_file, log_requests_level"/,
  );
  await server.process.printed(
    /these changed settings take effect after a restart: settings="max_lease_ttl, ui"/,
  );
  assert.notEqual(await fingerprint(), before);
});

test("SIGHUP opens rotated logs again, also beside a broken certificate or configuration", async (t) => {
  const logs = mkdtempSync(join(tmpdir(), "coffer-log-"));
  t.after(() => rmSync(logs, { recursive: true }));
  const log = join(logs, "server.log");
  await using other = await UnsealedServer.start({ config: `log_file = "${log}"` });
  const { process: node, root } = other;
  const { folder } = node;
  const [audit, certificate] = [join(folder, "audit.log"), join(folder, "tls.pem")];
  const reload = async (): Promise<void> => {
    node.signal("SIGHUP");
    const deadlineMs = performance.now() + 60_000;
    do {
      assert.ok(performance.now() < deadlineMs, `no new file:\n${node.output}`);
      await root.get("/v1/sys/mounts");
    } while (!existsSync(audit));
  };
  const rotate = (): Promise<void> => {
    renameSync(audit, `${audit}.1`);
    return reload();
  };
  node.configure(`audit "file" "rotated" { options { file_path = "${audit}" } }`);
  await reload();
  await rotate();

  const usable = readFileSync(certificate);
  writeFileSync(certificate, usable.subarray(0, 100));
  await rotate();
  await node.printed(/could not reload TLS files: reason="listener 127\.0\.0\.1:\d+: /);
  writeFileSync(certificate, usable);

  node.configure("log_level = [");
  renameSync(log, `${log}.1`);
  await rotate();
  assert.match(readFileSync(log, "utf8"), /not reloaded: .*server\.hcl/);
});

test("SIGHUP gives each listener the settings of its address, in whatever order they stand", async () => {
  const port = await freePort();
  const open = `listener "tcp" {
  address = "127.0.0.1:${port}"
  tls_disable = true
  telemetry { unauthenticated_metrics_access = true }
}
`;
  await using closed = await UnsealedServer.start({ tls: false, config: open });
  const statuses = () =>
    Promise.all(
      [closed.process.address, `http://127.0.0.1:${port}`].map(
        async (address) => (await fetch(`${address}/v1/sys/metrics`)).status,
      ),
    );
  assert.deepEqual(await statuses(), [403, 200]);
  const file = join(closed.process.folder, "server.hcl");
  writeFileSync(file, open + readFileSync(file, "utf8").replace(open, ""));
  closed.process.signal("SIGHUP");
  await closed.process.printed(/configuration reloaded/);
  assert.deepEqual(await statuses(), [403, 200]);
});

test("a node that starts sealed says how many keys are missing", async () => {
  await server.process.restart();
  await server.process.printed(
    /\[WARN\] +this node is sealed: enter its keys with "operator unseal": missing=1 of=1/,
  );
});

async function fingerprint(): Promise<string> {
  const { hostname, port } = new URL(server.process.address);
  // Only what it shows is asked: nothing is sent to it.
  const socket = connect({ host: hostname, port: Number(port), rejectUnauthorized: false });
  await once(socket, "secureConnect");
  const { fingerprint256 } = socket.getPeerCertificate();
  socket.destroy();
  return fingerprint256;
}

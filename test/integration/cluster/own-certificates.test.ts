// Listeners get their certificates from the cluster's own pki, and renew them while leaders are killed.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { connect, type TLSSocket } from "node:tls";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { freePort } from "#test/server/free-port.ts";
import { until } from "#test/until.ts";

const WAIT_MS = 60_000;
const ports: Readonly<Record<string, number>> = {
  node1: await freePort(),
  node2: await freePort(),
  node3: await freePort(),
};

const listenerOf = (name: string): string => `listener "tcp" {
  address    = "127.0.0.1:${ports[name]}"
  tls_issuer = "pki"
  tls_role   = "nodes"
  tls_names  = ["${name}.example.org", "127.0.0.1"]
}`;

const cluster = await startCluster({ nodes: 3, configOf: listenerOf });
after(() => cluster[Symbol.asyncDispose]());
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});

const authorityFile = ({ dataDirectory }: ClusterNode): string => join(dataDirectory, "listener-2-ca.pem");

/** A client that checks certificate and name. */
function visit({ name }: ClusterNode, ca: string): Promise<TLSSocket> {
  return new Promise((resolve, reject) => {
    const socket = connect({
      host: "127.0.0.1",
      port: ports[name] ?? 0,
      ca,
      servername: `${name}.example.org`,
    });
    socket.once("error", reject);
    socket.once("secureConnect", () => resolve(socket));
  });
}

async function shownBy(node: ClusterNode, ca: string): Promise<string> {
  const socket = await visit(node, ca);
  const { fingerprint256 } = socket.getPeerCertificate();
  socket.destroy();
  return fingerprint256;
}

/** The status line of a request on an open connection. */
function responseOn(socket: TLSSocket): Promise<string> {
  socket.write("GET /v1/sys/seal-status HTTP/1.1\r\nHost: a\r\n\r\n");
  return new Promise((resolve) => socket.once("data", (bytes) => resolve(String(bytes).slice(0, 12))));
}

let root = "";

test("before there is a CA each node shows a certificate of its own, which a file on its disk lets clients check", async () => {
  for (const node of cluster.nodes) {
    const fingerprint = await shownBy(node, readFileSync(authorityFile(node), "utf8"));
    assert.ok(node.output.includes(fingerprint), "the log tells the fingerprint");
  }
});

test("once the mount and its role are there, all nodes show certificates of the CA", async () => {
  const client = cluster.root(await cluster.leader());
  await writeUntilTaken(client, "/v1/sys/mounts/pki", { type: "pki" });
  const made = await client.put("/v1/pki/root/generate/internal", { common_name: "Nodes", key_type: "ec" });
  root = made.expect(200).json.data.certificate;
  const role = { key_type: "ec", allowed_domains: "example.org", allow_subdomains: true, ttl: "15s" };
  (await client.put("/v1/pki/roles/nodes", role)).expect(200);
  for (const node of cluster.nodes) {
    await until(`${node.name} shows one of the CA`, () => shownBy(node, root), WAIT_MS);
    const metrics = (await cluster.root(node).get("/v1/sys/metrics?format=prometheus")).expect(200).text;
    const end = /listener_certificate_end_time_seconds\{.*\} ([\d.e+]+)/.exec(metrics)?.[1] ?? "";
    assert.ok(Math.abs(Number(end) - Date.now() / 1000) < 60, `the metric says ${end}`);
  }
  const ending = (await client.list("/v1/pki/certs/expiring")).expect(200).json.data;
  const got = Object.values<{ common_name: string; requested_by: string }>(ending.key_info);
  assert.deepEqual(
    new Set(got.map(({ common_name: name, requested_by: by }) => `${name} ${by}`)),
    new Set(cluster.nodes.map(({ name }) => `${name}.example.org tls_issuer`)),
  );
});

test("they are renewed while the leader is killed, and an open connection stays", async () => {
  const [standby] = await cluster.followers();
  assert.ok(standby);
  // On a starved machine, a certificate of 15 s can expire before its successor is issued.
  const open = await until("a valid certificate", () => visit(standby, root), WAIT_MS);
  assert.equal(await responseOn(open), "HTTP/1.1 200");
  const before = open.getPeerCertificate().fingerprint256;
  const killed = await cluster.leader();
  await killed.end("SIGKILL");
  await until(
    "another one",
    async () => ((await shownBy(standby, root)) === before ? undefined : true),
    WAIT_MS,
  );
  assert.equal(await responseOn(open), "HTTP/1.1 200");
  open.destroy();
  await killed.start();
  await until("the killed one has a new one too", () => shownBy(killed, root), WAIT_MS);
});

test("a reload with other names leads to a certificate that has them", async () => {
  const node = cluster.node(0);
  const file = join(cluster.folder, `${node.name}.hcl`);
  const text = readFileSync(file, "utf8");
  writeFileSync(file, text.replace("tls_names  = [", 'tls_names  = ["vault.example.org", '));
  node.signal("SIGHUP");
  await until(
    "the new name",
    async () => {
      const socket = await visit(node, root);
      const { subjectaltname: names = "" } = socket.getPeerCertificate();
      socket.destroy();
      return names.includes("vault.example.org") || undefined;
    },
    WAIT_MS,
  );
});

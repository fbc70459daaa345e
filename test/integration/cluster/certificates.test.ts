// The certificates by which nodes know each other are exchanged while all of them serve.
import assert from "node:assert/strict";
import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { after, test } from "node:test";
import { connect } from "node:tls";
import type { MemberStatus } from "#cluster/membership/lineage/standing.ts";
import { fetchMemberStatus } from "#cluster/membership/network/member-status.ts";
import {
  certificatePin,
  type NodeCredentials,
  openCredentials,
} from "#cluster/membership/network/node-credentials.ts";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { nodeCertificate } from "#test/cluster/node-certificate.ts";
import { startCluster } from "#test/cluster/start-cluster.ts";
import { writeUntilTaken } from "#test/cluster/write-until.ts";
import { until } from "#test/until.ts";

const cluster = await startCluster({
  nodes: 3,
  storageOf: () => `node_certificate_lifetime = "4s"
  autopilot_update_interval = "100ms"`,
});
after(() => cluster[Symbol.asyncDispose]());
process.on("exit", (code) => {
  if (code !== 0) process.stderr.write(cluster.output);
});
const visitor = await nodeCertificate("visitor");

/** The certificate that the node shows on one of its two ports for members. */
function shownBy(node: ClusterNode, port: "cluster" | "forwarding"): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({
      host: "127.0.0.1",
      port: Number(new URL(node.address).port) + (port === "cluster" ? 1 : 2),
      key: visitor.keyPem,
      cert: visitor.certificatePem,
      rejectUnauthorized: false,
      ALPNProtocols: ["h2"],
    });
    socket.once("error", reject);
    socket.once("secureConnect", () => {
      resolve(certificatePin(socket.getPeerX509Certificate()?.raw ?? new Uint8Array(0)));
      socket.destroy();
    });
  });
}

/** The status that `asked` reports of the holder of `credentials`. */
async function standingAt(
  asked: ClusterNode,
  credentials: NodeCredentials,
): Promise<MemberStatus | undefined> {
  const port = Number(new URL(asked.address).port) + 1;
  const { incarnation, cluster: ids } = JSON.parse(
    readFileSync(join(asked.dataDirectory, "node.json"), "utf8"),
  );
  return fetchMemberStatus(
    { host: "127.0.0.1", port, pins: [await shownBy(asked, "cluster")] },
    { lineage: ids, members: undefined, incarnation },
    { credentials, timeoutMs: 2000, wallMs: Date.now() },
  ).then((response) => response?.status);
}

test("every node shows another certificate, no request fails, nobody else is elected, the old ones are strangers'", async (t) => {
  const [standby] = await cluster.followers();
  const leader = await cluster.leader();
  assert.ok(standby);
  await writeUntilTaken(cluster.root(standby), "/v1/sys/mounts/kv", { type: "kv" });
  const before = await Promise.all(cluster.nodes.map((node) => shownBy(node, "cluster")));
  const old = await openCredentials(standby.dataDirectory, standby.name);
  assert.equal(await standingAt(leader, old), "member");
  const from = new Map(cluster.nodes.map((node) => [node, node.output.length]));
  const durationsMs: number[] = [];
  let isOver = false;
  const watching = (async () => {
    // One may have changed its certificate before the test began.
    await until("every node shows another certificate", async () => {
      const shown = await Promise.all(cluster.nodes.map((node) => shownBy(node, "cluster")));
      return shown.every((pin, at) => pin !== before[at]) || undefined;
    });
    await until(
      "the old one is a stranger's",
      async () => (await standingAt(leader, old)) === "stranger" || undefined,
      60_000,
    );
    isOver = true;
  })();
  while (!isOver) {
    const since = performance.now();
    (await cluster.root(standby).put("/v1/kv/during", { writes: durationsMs.length })).expect(204);
    durationsMs.push(performance.now() - since);
  }
  await watching;
  t.diagnostic(
    `${durationsMs.length} writes meanwhile, the slowest took ${Math.round(Math.max(...durationsMs))} ms`,
  );
  assert.equal((await cluster.leader()).name, leader.name);
  for (const node of cluster.nodes)
    assert.doesNotMatch(node.output.slice(from.get(node)), /this node is the leader/);
  assert.equal(await shownBy(standby, "forwarding"), await shownBy(standby, "cluster"));
});

test("while a member is away the others keep the certificates that it knows, and it is let in again", async () => {
  const [away] = await cluster.followers();
  assert.ok(away);
  await away.end("SIGKILL");
  const others = cluster.running;
  for (const node of others) {
    const next = join(node.dataDirectory, "node-next.pem");
    const waits = () => existsSync(next) && Date.now() - statSync(next).mtimeMs > 4000;
    await until(`${node.name} has a certificate that it does not show`, () => waits() || undefined, 30_000);
  }
  const kept = await Promise.all(others.map((node) => shownBy(node, "cluster")));
  await away.start();
  await cluster.whole();
  (await cluster.root(away).put("/v1/kv/after", { away: true })).expect(204);
  await until("all go on with new ones", async () => {
    const now = await Promise.all(others.map((node) => shownBy(node, "cluster")));
    return now.every((pin, index) => pin !== kept[index]) || undefined;
  });
});

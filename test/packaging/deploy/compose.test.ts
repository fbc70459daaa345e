// docker-compose.ha.yml and the files that it mounts, looked at without an engine.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { existsSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { connect, createServer } from "node:tls";
import { parse } from "yaml";
import { makeSelfSignedCertificate } from "#lib/crypto/self-signed-certificate.ts";
import { foreignTool } from "../../compatibility/foreign-tool.ts";
import { decide, lines } from "../../unit/config/decide.ts";

const ROOT = join(import.meta.dirname, "../../..");
// biome-ignore lint/suspicious/noExplicitAny: a compose file
const compose: any = parse(readFileSync(join(ROOT, "docker-compose.ha.yml"), "utf8"), { merge: true });
const NODES = ["node1", "node2", "node3"];
const promtool = foreignTool("promtool", ["--version"]);

test("every image is the operator's to choose", () => {
  for (const [name, { image }] of Object.entries<{ image: string }>(compose.services)) {
    assert.match(image, /^\$\{[A-Z_]+:-[^}]+\}$/, name);
  }
});

test("every file that is mounted is there", () => {
  for (const { volumes } of Object.values<{ volumes?: string[] }>(compose.services)) {
    for (const volume of volumes ?? []) {
      const [source = ""] = volume.split(":");
      if (source.startsWith(".")) assert.ok(existsSync(join(ROOT, source)), source);
      else assert.ok(source in compose.volumes, source);
    }
  }
});

test("each node's configuration is valid, and lists all three nodes", () => {
  for (const node of NODES) {
    const { config, errors, warnings, notes } = decide(
      readFileSync(join(ROOT, `deploy/config/${node}.hcl`), "utf8"),
    );
    assert.deepEqual(lines([...errors, ...warnings, ...notes]), []);
    assert.ok(config?.storage.cluster);
    const { nodeId, retryJoin } = config.storage.cluster;
    assert.equal(nodeId, node);
    assert.equal(config.addresses.apiAddr, `https://${node}:8200`);
    const listed = retryJoin.map(({ leader }) => "apiAddr" in leader && leader.apiAddr);
    assert.deepEqual(
      listed,
      NODES.map((other) => `https://${other}:8200`),
    );
  }
});

test("docker-compose.init.yml gives every node the same requests", () => {
  const { services } = parse(readFileSync(join(ROOT, "docker-compose.init.yml"), "utf8"));
  for (const node of NODES) {
    const files = [`deploy/config/${node}.hcl`, services[node].volumes[0].split(":")[0]];
    const sources = files.map((name) => ({ name, text: readFileSync(join(ROOT, name), "utf8") }));
    const { config, errors, warnings } = decide("", { sources });
    assert.deepEqual(lines([...errors, ...warnings]), []);
    assert.equal(config?.selfInit?.requests[0]?.name, "compose.admin-policy");
  }
});

test("the peer that unseals them has a configuration without a problem, and a key that no node sees", () => {
  const peer = decide(readFileSync(join(ROOT, "deploy/config/peer.hcl"), "utf8"));
  assert.deepEqual(lines([...peer.errors, ...peer.warnings, ...peer.notes]), []);
  assert.equal(peer.config?.seal.type, "static");
  const { config } = decide(readFileSync(join(ROOT, "deploy/config/node1.hcl"), "utf8"));
  assert.ok(config?.seal.type === "transit");
  assert.equal(config.seal.address, peer.config.addresses.apiAddr);
  const volumes = (service: string): string => compose.services[service].volumes.join();
  assert.match(volumes("peer"), /peer-keys:/);
  for (const node of NODES) assert.doesNotMatch(volumes(node), /peer-keys:/);
});

test("the nodes, the peer and the packages audit and save snapshots", () => {
  for (const file of [...[...NODES, "peer"].map((name) => `config/${name}.hcl`), "packages/coffer.hcl"]) {
    const { config } = decide(readFileSync(join(ROOT, "deploy", file), "utf8"));
    assert.equal(config?.auditDevices.length, 1, file);
    assert.ok(config.node.snapshotFolder, file);
  }
});

for (const start of ["no certificate", "a self-signed certificate"])
  test(`starting from ${start}, a client's copy verifies the renewed one`, async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-compose-"));
    const read = (name: string): string => readFileSync(join(folder.path, name), "utf8");
    const script = join(ROOT, "deploy/docker/make-secrets.ts");
    const renew = () => execFileSync(process.execPath, [script, folder.path, folder.path, "localhost"]);
    if (start === "no certificate") renew();
    else {
      const made = await makeSelfSignedCertificate({
        names: ["localhost"],
        addresses: [],
        commonName: "coffer",
      });
      writeFileSync(join(folder.path, "tls.pem"), made.certificatePem);
      writeFileSync(join(folder.path, "tls.key"), made.keyPem);
    }
    const ca = read("tls.pem");
    renew();
    assert.notEqual(new X509Certificate(read("tls.pem")).serialNumber, new X509Certificate(ca).serialNumber);
    await using server = createServer({ cert: read("tls.pem"), key: read("tls.key") }, (peer) => peer.end());
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo;
    await once(connect({ host: "127.0.0.1", port, servername: "localhost", ca }).resume(), "end");
  });

test("the certificate is made for every name by which a node or the load balancer is called", () => {
  const names: string[] = compose.services.secrets.command;
  for (const name of [...NODES, "peer", "load-balancer", "localhost"]) assert.ok(names.includes(name));
});

test("a node has no more permissions than it needs", () => {
  for (const node of [...NODES, "peer"]) {
    const service = compose.services[node];
    assert.equal(service.read_only, true);
    assert.deepEqual(service.cap_drop, ["ALL"]);
    assert.equal(service.user, "100:1000");
  }
});

test("promtool takes Prometheus' configuration, which scrapes every node", { skip: promtool.skip }, () => {
  const file = join(ROOT, "deploy/prometheus/prometheus.yml");
  const { status, stdout, stderr } = spawnSync("promtool", ["check", "config", "--syntax-only", file]);
  assert.equal(status, 0, `${stdout}${stderr}`);
  const { scrape_configs } = parse(readFileSync(file, "utf8"));
  assert.deepEqual(
    scrape_configs.flatMap(
      (job: { static_configs: { targets: string[] }[] }) => job.static_configs[0]?.targets,
    ),
    [...NODES, "peer"].map((node) => `${node}:8210`),
  );
});

// Standbys answer reads themselves, and never from a state that is older than what any client was told before.
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";

const ROUNDS = 30;

describe("reads through standbys", () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-reads-"));
  const auditOf = (name: string): string => join(folder, `${name}.audit`);
  /** This one forwards all reads. */
  const forwarder = "node3";
  let cluster: TestCluster;
  let root: HttpClient;
  let standbys: readonly ClusterNode[];

  before(async () => {
    cluster = await startCluster({
      nodes: 3,
      folder,
      configOf: (name) => `audit "file" "main" {
        options { file_path = "${auditOf(name)}" }
      }
      disable_standby_reads = ${name === forwarder}`,
    });
    root = cluster.root(await cluster.leader());
    standbys = await cluster.followers();
    (await root.put("/v1/sys/mounts/secret", { type: "kv", options: { version: "2" } })).expect(204);
    (await root.put("/v1/sys/mounts/transit", { type: "transit" })).expect(204);
    (await root.put("/v1/transit/keys/k", {})).expect(200);
  });
  after(async () => {
    await cluster[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });

  /** How many requests of a path a node has answered itself, as its audit log says. */
  const answeredBy = ({ name }: ClusterNode, path: string): number =>
    readFileSync(auditOf(name), "utf8")
      .split("\n")
      .filter((line) => line.includes('"type":"response"') && line.includes(`"path":"${path}"`)).length;

  test("each write is read through every node at once, and most standbys need no leader for that", async () => {
    const responseThemselves = () =>
      standbys.every(
        (node) => node.name === forwarder || answeredBy(node, "secret/data/counter") > ROUNDS / 2,
      );
    // One that has waited in vain, on a busy machine, leaves the reads of a second to the leader.
    for (let at = 0; at < ROUNDS || !responseThemselves(); at++) {
      assert.ok(at < 100 * ROUNDS, "the standbys forward their reads");
      (await root.put("/v1/secret/data/counter", { data: { at } })).expect(200);
      const reads = standbys.map((node) => cluster.root(node).get("/v1/secret/data/counter"));
      for (const response of await Promise.all(reads)) assert.equal(response.expect(200).data.data.at, at);
    }
    for (const standby of standbys)
      if (standby.name === forwarder) assert.equal(answeredBy(standby, "secret/data/counter"), 0);
  });

  test("a standby reports a locked namespace instead of redirecting to the leader", async () => {
    (await root.put("/v1/sys/namespaces/locked")).expect(200);
    (await root.put("/v1/sys/namespaces/api-lock/lock/locked")).expect(200);
    for (const standby of standbys) {
      const client = cluster.root(standby);
      for (const response of [
        await client.get("/v1/locked/sys/mounts"),
        await client.put("/v1/locked/cubbyhole/a", { a: 1 }),
      ])
        assert.match(String(response.expect(503).json.errors), /has locked the API/);
    }
  });

  test("one node decrypts what another encrypts; the leader creates a missing key", async () => {
    const [first, second] = standbys.map((node) => cluster.root(node));
    assert.ok(first && second);
    for (const key of ["k", "made-by-encrypting"]) {
      const plaintext = "aGVsbG8=";
      const encrypted = (await first.put(`/v1/transit/encrypt/${key}`, { plaintext })).expect(200);
      const ciphertext: string = encrypted.data.ciphertext;
      const decrypted = (await second.put(`/v1/transit/decrypt/${key}`, { ciphertext })).expect(200);
      assert.equal(decrypted.data.plaintext, plaintext);
    }
  });
});

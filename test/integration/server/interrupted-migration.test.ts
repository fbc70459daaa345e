// A root key on its way from users with shares to another cluster: each step can be left before it is done.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { UnsealPeer } from "#test/cluster/unseal-peer.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { until } from "#test/until.ts";

const peer = await UnsealPeer.start();
after(() => peer[Symbol.asyncDispose]());

/** One node with a secret and three unseal keys, of which two are needed. */
class MigratingNode {
  readonly #cluster: TestCluster;

  private constructor(cluster: TestCluster) {
    this.#cluster = cluster;
  }

  static async start(): Promise<MigratingNode> {
    const cluster = await startCluster({ nodes: 1, seal: "shamir", keys: { shares: 3, threshold: 2 } });
    const root = cluster.root(cluster.node(0));
    (await root.put("/v1/sys/mounts/secret", { type: "kv" })).expect(204);
    (await root.put("/v1/secret/a", { value: "kept" })).expect(204);
    return new MigratingNode(cluster);
  }

  get keys(): [string, string, string] {
    return this.#cluster.keys as [string, string, string];
  }

  get root() {
    return this.#cluster.root(this.#cluster.node(0));
  }

  async restart(config: string): Promise<void> {
    this.#cluster.node(0).configure(config);
    await this.#cluster.node(0).restart();
  }

  async status() {
    return (await this.root.get("/v1/sys/seal-status")).expect(200).json;
  }

  unseal(key: string, migrate: boolean): Promise<HttpResponse> {
    return this.root.put("/v1/sys/unseal", { key, migrate });
  }

  /** @returns whether that unsealed the node */
  async enter(keys: readonly string[], migrate: boolean): Promise<boolean> {
    let isSealed = true;
    for (const key of keys) isSealed = (await this.unseal(key, migrate)).expect(200).json.sealed;
    return !isSealed;
  }

  async moved(): Promise<void> {
    await this.#cluster.node(0).printed(/moved the root key to the new seal/);
    await this.serves();
  }

  async serves(): Promise<void> {
    await until("it serves", async () => (await this.root.get("/v1/sys/health")).status === 200);
    assert.equal((await this.root.get("/v1/secret/a")).expect(200).data.value, "kept");
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#cluster[Symbol.asyncDispose]();
  }
}

/** The key with another byte. */
function wrong(key: string): string {
  const bytes = Buffer.from(key, "base64");
  bytes[3] = (bytes[3] ?? 0) ^ 1;
  return bytes.toString("base64");
}

test("until the keys are in, nothing has happened: the old configuration goes on, and wrong keys change nothing", async () => {
  await using node = await MigratingNode.start();
  const [one, two, three] = node.keys;
  await node.restart(peer.seal());
  const plain = (await node.unseal(one, false)).expect(400);
  assert.match(plain.errors[0] ?? "", /'migrate' parameter must be set true/);
  await node.enter([one], true);
  const rejected = (await node.unseal(wrong(two), true)).expect(400);
  assert.match(rejected.errors[0] ?? "", /invalid key/);
  assert.equal((await node.status()).progress, 0);

  await peer.node.end("SIGTERM");
  await node.enter([one], true);
  const without = await node.unseal(two, true);
  assert.ok(without.status >= 400, `the new seal cannot be reached: ${without.text}`);
  assert.equal((await node.status()).sealed, true);
  await node.restart("");
  assert.equal(await node.enter([two, three], false), true);
  await node.serves();
  await peer.node.start();
  await peer.cluster.whole();
});

test("unseal keys become recovery keys: they give a root token, and unseal a node that was sealed manually", async () => {
  await using node = await MigratingNode.start();
  const [one, two, three] = node.keys;
  await node.restart(peer.seal());
  assert.equal(await node.enter([one, two], true), true);
  await node.moved();
  const { nonce } = (await node.root.put("/v1/sys/generate-root-token/attempt")).expect(200).data;
  for (const key of [two, three])
    (await node.root.put("/v1/sys/generate-root-token/update", { key, nonce })).expect(200);
  assert.equal((await node.root.get("/v1/sys/generate-root-token/attempt")).data.started, false);

  (await node.root.put("/v1/sys/seal")).expect(204);
  await node.enter([one], false);
  (await node.unseal(wrong(three), false)).expect(400);
  assert.equal((await node.status()).sealed, true, "sealed by hand, it stays sealed");
  assert.equal(await node.enter([one, three], false), true);
  await node.serves();
});

test("a seal that is left without its block being kept is named", async () => {
  await using node = await MigratingNode.start();
  const [one, two] = node.keys;
  await node.restart(peer.seal());
  await node.enter([one, two], true);
  await node.moved();
  await node.restart("");
  // As on a node that was away during the migration: users enter keys, since its configuration has no seal.
  assert.match(
    (await node.unseal(one, false)).expect(400).errors[0] ?? "",
    /moved to a transit seal, which this node's configuration lacks: add its block/,
  );
  await node.enter([one], true);
  assert.match(
    (await node.unseal(two, true)).expect(400).errors[0] ?? "",
    /keep its block in the configuration, with disabled = true/,
  );
});

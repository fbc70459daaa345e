// One node's clock jumps an hour ahead or back, and no token expires later or earlier.
import assert from "node:assert/strict";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, describe, test } from "node:test";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { FakedClocks, missingClocks } from "#test/cluster/faked-clocks.ts";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { until } from "#test/until.ts";

const HOUR_SECONDS = 3600;
const LASTING_SECONDS = 1800;
const SHORT_SECONDS = 6;

describe("a clock that jumps", { skip: missingClocks() }, () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-clocks-"));
  const clocks = new FakedClocks(folder);
  let cluster: TestCluster;
  let lasting: Token;
  let ended: Token;

  before(async () => {
    cluster = await startCluster({ nodes: 3, envOf: (name) => clocks.environment(name) });
    lasting = await Token.make(cluster, LASTING_SECONDS);
    ended = await Token.make(cluster, 1);
    await ended.dies();
  });
  after(async () => {
    await cluster[Symbol.asyncDispose]();
    rmSync(folder, { recursive: true });
  });

  /** Through every node. */
  async function allIsRight(): Promise<void> {
    await lasting.isAlive();
    await ended.isDead();
  }

  async function jump(node: ClusterNode, seconds: number): Promise<void> {
    clocks.set(node.name, seconds);
    await until(`the clock of ${node.name} is ${seconds} s ahead`, async () => {
      const { server_time_utc: told } = (await node.client.get("/v1/sys/health")).json;
      return Math.abs(told - Date.now() / 1000 - seconds) < 60 || undefined;
    });
  }

  for (const seconds of [HOUR_SECONDS, -HOUR_SECONDS]) {
    for (const who of ["leader", "follower"]) {
      test(`of the ${who}, by ${seconds} s: tokens live as long as they should, with the next leader too`, async () => {
        const leader = await cluster.leader();
        const node = who === "leader" ? leader : (await cluster.followers())[0];
        assert.ok(node);
        const short = await Token.make(cluster, SHORT_SECONDS);
        await jump(node, seconds);
        await allIsRight();
        (await cluster.root(leader).put("/v1/sys/step-down")).expect(204);
        await until("another leader", async () => (await cluster.leader()) !== leader || undefined);
        await allIsRight();
        await short.dies();
        await jump(node, 0);
        await allIsRight();
      });
    }
  }

  test("of one node, before all three start again: the median of the clocks counts", async () => {
    await jump(cluster.node(0), HOUR_SECONDS);
    await Promise.all(cluster.nodes.map((node) => node.end("SIGKILL")));
    await Promise.all(cluster.nodes.map((node) => node.start()));
    await cluster.whole();
    await allIsRight();
  });
});

/** A token with an end, and when that is by a clock that does not jump. */
class Token {
  readonly #cluster: TestCluster;
  readonly #secret: string;
  readonly #madeMs: number;
  readonly #ttlSeconds: number;

  private constructor(cluster: TestCluster, secret: string, life: { madeMs: number; ttlSeconds: number }) {
    this.#cluster = cluster;
    this.#secret = secret;
    this.#madeMs = life.madeMs;
    this.#ttlSeconds = life.ttlSeconds;
  }

  static async make(cluster: TestCluster, ttlSeconds: number): Promise<Token> {
    const root = cluster.root(await cluster.leader());
    const madeMs = performance.now();
    const made = await root.put("/v1/auth/token/create", { ttl: `${ttlSeconds}s`, policies: ["default"] });
    return new Token(cluster, made.expect(200).json.auth.client_token, { madeMs, ttlSeconds });
  }

  get #ageSeconds(): number {
    return (performance.now() - this.#madeMs) / 1000;
  }

  async isAlive(): Promise<void> {
    for (const node of this.#cluster.nodes) {
      const response = await this.#lookUpAt(node);
      const expected = this.#ttlSeconds - this.#ageSeconds;
      const { ttl } = response.expect(200).data;
      assert.ok(Math.abs(ttl - expected) < 30, `${node.name} gives it ${ttl} s, not ${expected}`);
    }
  }

  async isDead(): Promise<void> {
    for (const node of this.#cluster.nodes) (await this.#lookUpAt(node)).expect(403);
  }

  /** A busy machine may change its leader at any time: then no node knows. */
  #lookUpAt(node: ClusterNode): Promise<HttpResponse> {
    return until(`${node.name} knows`, async () => {
      const response = await node.as(this.#secret).get("/v1/auth/token/lookup-self");
      return response.status === 503 ? undefined : response;
    });
  }

  /** In time: not before its end, and soon after. */
  async dies(): Promise<void> {
    const latestSeconds = Math.max(this.#ttlSeconds, this.#ageSeconds) + 10;
    await until("the token's end", async () => {
      const [node] = this.#cluster.nodes;
      const response = await node?.as(this.#secret).get("/v1/auth/token/lookup-self");
      return response?.status === 403 || undefined;
    });
    const age = this.#ageSeconds;
    assert.ok(age > this.#ttlSeconds - 1 && age < latestSeconds, `it died after ${age} s`);
  }
}

// Three real nodes on loopback: clients work through any of them, and survive the loss of any one.
import assert from "node:assert/strict";
import { request } from "node:http";
import { after, before, describe, test } from "node:test";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { StandbyClients } from "#test/forwarding/standby-clients.ts";
import { until } from "#test/until.ts";

describe("three nodes", () => {
  let cluster: TestCluster;
  before(async () => {
    cluster = await startCluster({ nodes: 3 });
    const leader = await cluster.leader();
    (
      await cluster.root(leader).put("/v1/sys/mounts/secret", { type: "kv", options: { version: "2" } })
    ).expect(204);
  });
  after(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  test("a write through one node is immediately readable through every other", async () => {
    for (const [at, writer] of cluster.nodes.entries()) {
      const path = `/v1/secret/data/through-${at}`;
      (await cluster.root(writer).put(path, { data: { at } })).expect(200);
      for (const reader of cluster.nodes) {
        assert.equal((await cluster.root(reader).get(path)).expect(200).json.data.data.at, at);
      }
    }
  });

  test("every node tells who leads, and is healthy in its own way", async () => {
    const leader = await cluster.leader();
    for (const node of cluster.nodes) {
      const told = (await node.client.get("/v1/sys/leader")).json;
      assert.deepEqual([told.leader_address, told.is_self], [leader.address, node === leader]);
      assert.equal((await node.client.get("/v1/sys/health")).status, node === leader ? 200 : 429);
    }
  });

  test("a client that wants no forwarding is sent to the leader's API address", async () => {
    const leader = await cluster.leader();
    const [follower] = await cluster.followers();
    assert.ok(follower);
    const path = "/v1/secret/data/through-0?version=1";
    const headers = { "X-Vault-No-Request-Forwarding": "true" };
    const asked = await cluster.root(follower).send({ method: "GET", path, headers });
    assert.deepEqual([asked.status, asked.headers.location], [307, leader.address + path]);
  });

  test("rejections of the leader come as they are: no token, a bad one, an unknown path", async () => {
    const [follower] = await cluster.followers();
    assert.ok(follower);
    assert.equal((await follower.client.get("/v1/secret/data/through-0")).status, 403);
    assert.equal((await follower.as("hvs.wrong").get("/v1/secret/data/through-0")).status, 403);
    assert.equal((await cluster.root(follower).get("/v1/nowhere/a")).status, 404);
  });

  test("a standby rejects who may not write before the body is sent, and knows a token that was made a moment ago", async () => {
    const [follower] = await cluster.followers();
    assert.ok(follower);
    const leader = cluster.root(await cluster.leader());
    const emitEvent = (token: string) =>
      new Promise<number | undefined>((resolve, reject) => {
        const headers = { "X-Vault-Token": token, "Content-Length": "1000000" };
        const url = `${follower.address}/v1/secret/data/large`;
        const sent = request(url, { method: "POST", headers, agent: false }, ({ statusCode }) => {
          sent.destroy();
          resolve(statusCode);
        });
        sent.once("error", reject).flushHeaders();
      });
    const made = (await leader.put("/v1/auth/token/create", { policies: ["default"] })).expect(200);
    assert.deepEqual(
      await Promise.all(["hvs.wrong", made.json.auth.client_token].map(emitEvent)),
      [403, 403],
    );
    const policy = 'path "secret/data/*" { capabilities = ["create"] }';
    (await leader.put("/v1/sys/policies/acl/writer", { policy })).expect(204);
    for (let turn = 0; turn < 5; turn++) {
      const one = (await leader.put("/v1/auth/token/create", { policies: ["writer"], num_uses: 1 })).expect(
        200,
      );
      const body = { data: { a: "x".repeat(500_000) } };
      (await follower.as(one.json.auth.client_token).put(`/v1/secret/data/new-${turn}`, body)).expect(200);
    }
  });

  test("the leader is killed: the others go on within a second, with all that was acknowledged", async () => {
    const leader = await cluster.leader();
    const [follower] = await cluster.followers();
    assert.ok(follower);
    for (let at = 0; at < 20; at++) {
      (await cluster.root(leader).put(`/v1/secret/data/kept-${at}`, { data: { at } })).expect(200);
    }
    await leader.end("SIGKILL");
    (await cluster.root(follower).put("/v1/secret/data/after", { data: { ok: true } })).expect(200);
    for (let at = 0; at < 20; at++) {
      assert.equal((await cluster.root(follower).get(`/v1/secret/data/kept-${at}`)).json.data.data.at, at);
    }
    await leader.start();
    await cluster.whole();
    assert.equal((await cluster.root(leader).get("/v1/secret/data/after")).json.data.data.ok, true);
  });

  for (const signal of ["SIGKILL", "SIGSTOP"] as const) {
    test(`${signal} of the leader fails no request at a standby, and repeats no write`, async () => {
      const leader = await cluster.leader();
      const standbys = (await cluster.followers()).map((node) => cluster.root(node));
      using clients = new StandbyClients(standbys, `/v1/secret/data/${signal}`);
      await clients.eachWrites(4);
      if (signal === "SIGKILL") await leader.end(signal);
      else process.kill(leader.pid, signal);
      await clients.eachWrites(3);
      if (signal === "SIGSTOP") process.kill(leader.pid, "SIGCONT");
      await clients.eachWrites(3);
      const { failures, wrongVersions } = await clients.stop();
      if (signal === "SIGKILL") await leader.start();
      await cluster.whole();
      assert.deepEqual({ failures, wrongVersions }, { failures: [], wrongVersions: [] });
    });
  }

  test("a leader that steps down or gets SIGTERM fails no request, not even of its own clients", async () => {
    for (const leave of ["step-down", "SIGTERM"]) {
      const leader = await cluster.leader();
      const [follower] = await cluster.followers();
      assert.ok(follower);
      const writers = [
        new Writer(cluster.root(follower), { name: `${leave}-beside`, staysConnected: true }),
        new Writer(cluster.root(leader), { name: `${leave}-there`, staysConnected: leave === "step-down" }),
      ];
      await until("all write", async () => writers.every(({ written }) => written > 0) || undefined);
      if (leave === "SIGTERM") await leader.end("SIGTERM");
      else (await cluster.root(leader).put("/v1/sys/step-down", {})).expect(204);
      await until(
        "another leader",
        async () => ((await cluster.leader()) !== leader ? true : undefined),
        30_000,
      );
      await Promise.all(writers.map((writer) => writer.end()));
      assert.deepEqual(
        writers.flatMap(({ failures }) => failures),
        [],
      );
      if (leave === "SIGTERM") await leader.start();
      await cluster.whole();
    }
  });
});

interface WriterOptions {
  readonly name: string;
  /** Else its node ends, and the writer with it. */
  readonly staysConnected: boolean;
}

/** Writes one after the other, never twice. */
class Writer {
  readonly failures: string[] = [];
  written = 0;
  #isOn = true;
  readonly #done: Promise<void>;

  constructor(client: ReturnType<TestCluster["root"]>, options: WriterOptions) {
    this.#done = this.#run(client, options.name).catch((error: Error) => {
      if (options.staysConnected) this.failures.push(error.message);
    });
  }

  async end(): Promise<void> {
    this.#isOn = false;
    await this.#done;
  }

  async #run(client: ReturnType<TestCluster["root"]>, name: string): Promise<void> {
    while (this.#isOn) {
      const response = await client.put(`/v1/secret/data/${name}-${this.written}`, { data: { a: 1 } });
      if (response.status === 200) this.written++;
      else this.failures.push(`${response.status} ${response.text}`);
    }
  }
}

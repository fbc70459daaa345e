// A standby authorizes a large upload before it reads the body. The simulation has no flow control.
import assert from "node:assert/strict";
import { request } from "node:http";
import { after, before, describe, test } from "node:test";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";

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
});

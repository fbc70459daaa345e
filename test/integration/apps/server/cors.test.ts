// A browser's page calls a real server: every thread knows at once whether it may.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const PAGE = "https://ui.example.com";
const CONNECTIONS = 16;

let server: UnsealedServer;
before(async () => {
  server = await UnsealedServer.start({ requestThreads: 2 });
});
after(() => server[Symbol.asyncDispose]());

/** As a browser asks whether a page may send a token: over as many connections as reach all threads. */
async function preflights(): Promise<HttpResponse[]> {
  const headers = {
    Origin: PAGE,
    "Access-Control-Request-Method": "PUT",
    "Access-Control-Request-Headers": "content-type,x-vault-token",
  };
  const call = { method: "OPTIONS", path: "/v1/sys/config/cors", headers };
  return Promise.all(Array.from({ length: CONNECTIONS }, () => server.anybody.send(call)));
}

test("pages of all origins may call, and change a secret partly, where * allows it", async () => {
  const { root, anybody } = server;
  (await root.put("/v1/sys/config/cors", { allowed_origins: "*" })).expect(204);
  const headers = { Origin: PAGE, "Access-Control-Request-Method": "PATCH" };
  const asked = (await anybody.send({ method: "OPTIONS", path: "/v1/kv/data/a", headers })).expect(200);
  assert.equal(asked.headers["access-control-allow-origin"], PAGE);
  assert.ok(asked.headers["access-control-allow-methods"]?.split(",").includes("PATCH"));
  (await root.delete("/v1/sys/config/cors")).expect(204);
});

test("a page may call from the response that allows it to the response that forbids it", async () => {
  const { root, anybody } = server;
  for (const response of await preflights()) response.expect(405);
  for (let round = 0; round < 5; round++) {
    (await root.put("/v1/sys/config/cors", { allowed_origins: PAGE })).expect(204);
    for (const { headers } of (await preflights()).map((response) => response.expect(200))) {
      assert.equal(headers["access-control-allow-origin"], PAGE);
      assert.match(headers["access-control-allow-headers"] ?? "", /^Content-Type,.*,X-Vault-Token$/);
    }
    const shown = await root.send({ method: "GET", path: "/v1/sys/config/cors", headers: { Origin: PAGE } });
    assert.deepEqual([shown.data.enabled, shown.json.allowed_origins], [true, [PAGE]]);
    assert.equal(shown.headers["access-control-allow-origin"], PAGE);
    const evil = { method: "GET", path: "/v1/sys/health", headers: { Origin: "https://evil.example" } };
    assert.deepEqual((await anybody.send(evil)).expect(403).errors, ["origin not allowed"]);
    (await root.delete("/v1/sys/config/cors")).expect(204);
    for (const response of await preflights()) response.expect(405);
  }
});

test("a page that may call still may when the node is sealed: it has to unseal it", async () => {
  (await server.root.put("/v1/sys/config/cors", { allowed_origins: PAGE })).expect(204);
  for (const response of await preflights()) response.expect(200);
  await server.seal();
  for (const response of await preflights()) response.expect(200);
  await server.unseal();
  for (const response of await preflights()) response.expect(200);
});

test("only who may do so with sudo reads or changes it", async () => {
  const { root, anybody } = server;
  const policy = 'path "sys/config/*" { capabilities = ["read", "update", "delete"] }';
  (await root.put("/v1/sys/policies/acl/config", { policy })).expect(204);
  const { client_token: token } = (await root.put("/v1/auth/token/create", { policies: "config" })).json.auth;
  for (const client of [anybody, server.as(token)]) {
    (await client.get("/v1/sys/config/cors")).expect(403);
    (await client.put("/v1/sys/config/cors", { allowed_origins: "*" })).expect(403);
    (await client.delete("/v1/sys/config/cors")).expect(403);
  }
});

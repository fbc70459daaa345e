// Explorers and generators ask a real server what it can do, and hear of what they may reach.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const DOCUMENT = "/v1/sys/internal/specs/openapi";

let server: UnsealedServer;
before(async () => {
  server = await UnsealedServer.start();
  const { root } = server;
  (await root.put("/v1/sys/mounts/team/kv", { type: "kv", options: { version: "2" } })).expect(204);
  (await root.put("/v1/sys/auth/people", { type: "userpass" })).expect(204);
});
after(() => server[Symbol.asyncDispose]());

async function pathsFor(client: HttpClient, query = ""): Promise<Record<string, { parameters?: object[] }>> {
  const { json, headers } = (await client.get(DOCUMENT + query)).expect(200);
  assert.equal(headers["content-type"], "application/json");
  assert.equal(json.openapi, "3.0.2");
  return json.paths;
}

test("root sees every path of every mount, each where it is, and no two that say the same", async () => {
  const paths = Object.keys(await pathsFor(server.root));
  for (const path of [
    "/team/kv/data/{path}",
    "/auth/people/login/{username}",
    "/auth/token/create",
    "/cubbyhole/{path}",
    "/sys/health",
    "/sys/mounts/{path}",
  ]) {
    assert.ok(paths.includes(path), path);
  }
  // OpenAPI 3.0.2, "Path Templating Matching": templates that differ in the names of parameters alone are the same.
  const shapes = paths.map((path) => path.replace(/\{\w+\}/g, "{}"));
  assert.deepEqual(
    shapes.filter((shape, at) => shapes.indexOf(shape) !== at),
    [],
  );
});

test("others see what their policies reach, and nobody else more than is listed for everybody", async () => {
  const { root, anybody } = server;
  const policy = 'path "team/kv/data/app/*" { capabilities = ["read"] }';
  (await root.put("/v1/sys/policies/acl/app", { policy })).expect(204);
  const { client_token: token } = (await root.put("/v1/auth/token/create", { policies: "app" })).json.auth;
  const seen = Object.keys(await pathsFor(server.as(token)));
  assert.ok(seen.includes("/team/kv/data/{path}"));
  assert.ok(!seen.some((path) => path.startsWith("/auth/people/")));
  assert.deepEqual(await pathsFor(anybody), {});
  (await root.put("/v1/sys/auth/people/tune", { listing_visibility: "unauth" })).expect(204);
  assert.ok((await pathsFor(anybody))["/auth/people/login/{username}"]);
});

test("a generated client can be told where a mount is", async () => {
  const paths = await pathsFor(server.root, "?generic_mount_paths=true");
  assert.deepEqual(paths["/{team_kv_mount_path}/config"]?.parameters, [
    {
      name: "team_kv_mount_path",
      description: "Path of the mount.",
      in: "path",
      schema: { type: "string", default: "team/kv" },
      required: true,
    },
  ]);
  assert.ok(paths["/auth/{people_mount_path}/login/{username}"]);
  assert.ok(paths["/auth/token/create"] && paths["/sys/health"]);
});

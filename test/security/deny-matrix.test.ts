// Default deny, over every route that the server has: anyone who is not permitted gets 403 and nothing else happens; sealed
// or not initialized, everybody gets 503. Routes that are served while sealed are listed here manually, so a route that becomes so
// by accident fails (CVE-2023-0665); core/tokenless-access.test.ts lists those that need no token.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { ENGINES } from "#test/all-engines.ts";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { type DeclaredRoute, declaredRoutes } from "#test/security/declared-routes.ts";
import { ServerProcess } from "#test/server/server-process.ts";
import { clientOf, UnsealedServer } from "#test/server/unsealed-server.ts";

/** Their token is what holds the response: one that holds nothing is answered 400, as in Vault. */
const UNWRAPPING = ["POST sys/wrapping/rewrap", "POST sys/wrapping/unwrap"];

/** Any valid token may use these, for its own data only. */
const SELF_SERVICE = /^\w+ sys\/(internal\/ui\/(bookmarks|folder|secrets)|control-group\/request)$/;

/** Answered without the barrier. */
const SERVED_WHILE_SEALED = [
  "GET sys/health",
  "GET sys/init",
  "GET sys/seal-backend-status",
  "GET sys/seal-status",
  "GET sys/storage/raft/bootstrap/contact",
  "POST sys/init",
  "POST sys/seal",
  "POST sys/storage/raft/join",
  "POST sys/unseal",
];

describe("every route of a server", () => {
  let server: UnsealedServer;
  let routes: DeclaredRoute[];
  before(async () => {
    server = await UnsealedServer.start({ tls: false });
    routes = await declaredRoutes(server.root, await mountEverything(server.root));
  });
  after(() => server[Symbol.asyncDispose]());

  test("there are many, and each says what it is", () => {
    const closed = routes.filter(({ isOpen }) => !isOpen);
    assert.ok(closed.length > 100, `${closed.length} of ${routes.length} routes need a token`);
    assert.equal(new Set(routes.map(({ title }) => title)).size, routes.length);
  });

  test("CVE-2023-0665: without a token, with a bad one and with one that may nothing: 403, and nothing changes", async () => {
    const limited = await tokenWith(server.root, 'path "nowhere" { capabilities = ["read"] }');
    const before = await everything(server.root);
    const callers = {
      nobody: server.anybody,
      unknown: server.as("hvs.unknown"),
      limited: server.as(limited),
    };
    for (const [who, client] of Object.entries(callers)) {
      for (const { title, call, isOpen } of routes) {
        if (isOpen || UNWRAPPING.includes(title)) continue;
        if (who === "limited" && SELF_SERVICE.test(title)) continue;
        const response = await client.send(call);
        assert.equal(response.status, 403, `${title} for ${who}: ${response.text}`);
        assert.match(response.errors.join(), /permission denied/, title);
      }
    }
    assert.deepEqual(await everything(server.root), before);
  });

  test("a caller with every capability but sudo is denied where sudo is required", async () => {
    const all = '"create", "read", "update", "delete", "list", "patch"';
    const token = await tokenWith(server.root, `path "*" { capabilities = [${all}] }`);
    const client = server.as(token);
    const sudo = routes.filter(({ needsSudo }) => needsSudo);
    assert.ok(sudo.length > 10);
    for (const { title, call } of sudo) {
      const response = await client.send(call);
      assert.equal(response.status, 403, `${title}: ${response.text}`);
    }
  });

  test("a path that no engine declares is denied before it is not found", async () => {
    for (const path of [
      "sys/nowhere",
      "nowhere/a",
      "auth/nowhere/login/a",
      "sys/storage/raft/nowhere",
      "auth/token/nowhere",
    ]) {
      for (const method of ["GET", "PUT", "DELETE"]) {
        assert.equal(
          (await server.anybody.send({ method, path: `/v1/${path}` })).status,
          403,
          `${method} ${path}`,
        );
      }
    }
  });

  test("sealed, everybody is told so, whatever token comes", async () => {
    (await server.root.put("/v1/sys/seal")).expect(204);
    await rejectedAs503([server.root, server.anybody, server.as("hvs.unknown")], routes);
    await server.unseal();
  });

  test("not initialized, everybody is told that it is sealed", async () => {
    await using empty = await ServerProcess.start({ tls: false });
    using anybody = clientOf(empty);
    await rejectedAs503([anybody], routes);
    assert.deepEqual((await anybody.get("/v1/sys/init")).expect(200).json, { initialized: false });
  });
});

async function rejectedAs503(
  clients: readonly HttpClient[],
  routes: readonly DeclaredRoute[],
): Promise<void> {
  for (const client of clients) {
    for (const { title, call } of routes) {
      if (SERVED_WHILE_SEALED.includes(title)) continue;
      const response = await client.send(call);
      assert.deepEqual([response.status, response.errors], [503, ["Vault is sealed"]], title);
    }
  }
}

/** One mount of each engine and auth method there is. @returns all mounts, as in request paths */
async function mountEverything(root: HttpClient): Promise<string[]> {
  for (const { kind, type, isBuiltIn } of ENGINES) {
    if (isBuiltIn || type === "cubbyhole") continue;
    const route = kind === "auth" ? "auth" : "mounts";
    (await root.put(`/v1/sys/${route}/${type}`, { type })).expect(204);
  }
  (await root.put("/v1/sys/mounts/kv2", { type: "kv", options: { version: "2" } })).expect(204);
  const mounts = Object.keys((await root.get("/v1/sys/mounts")).data);
  const methods = Object.keys((await root.get("/v1/sys/auth")).data).map((path) => `auth/${path}`);
  return [...mounts, ...methods];
}

async function tokenWith(root: HttpClient, policy: string): Promise<string> {
  (await root.put("/v1/sys/policies/acl/matrix", { policy })).expect(204);
  const parameters = { policies: ["matrix"], no_default_policy: true };
  return (await root.put("/v1/auth/token/create", parameters)).expect(200).json.auth.client_token;
}

/** The state that a request would have changed if it had got through. */
async function everything(root: HttpClient): Promise<unknown> {
  const lists = [
    "sys/mounts",
    "sys/auth",
    "sys/audit",
    "sys/policies/acl?list=true",
    "sys/rotate/config",
    "sys/seal-status",
  ];
  const responses = [];
  for (const path of lists) responses.push((await root.get(`/v1/${path}`)).json.data);
  return responses;
}

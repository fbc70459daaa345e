// Answers that scripts and users know from Vault, each with the part of Vault 2.0.1's response that they use.
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

let server: UnsealedServer;
before(async () => {
  server = await UnsealedServer.start({ tls: false, config: "introspection_endpoint = true" });
  const { root } = server;
  (await root.put("/v1/sys/mounts/kv", { type: "kv", options: { version: "2" } })).expect(204);
  (await root.put("/v1/sys/mounts/pki", { type: "pki" })).expect(204);
  (await root.put("/v1/pki/root/generate/internal", { common_name: "R", key_type: "ec" })).expect(200);
});
after(() => server[Symbol.asyncDispose]());

/** Method and path, status, and members of the body, where a name may lead into it: `data.keys`. */
const RESPONSES: readonly [asked: string, status: number, members?: Readonly<Record<string, unknown>>][] = [
  ["GET sys/internal/ui/mounts/kv", 200, { "data.config.default_lease_ttl": 2_764_800 }],
  ["GET sys/internal/ui/feature-flags", 200, { feature_flags: null }],
  ["GET sys/internal/ui/unauthenticated-messages", 200, { data: {} }],
  ["GET sys/internal/ui/authenticated-messages", 200, { data: {} }],
  ["GET sys/internal/ui/namespaces", 200, { "data.keys": [""] }],
  ["GET sys/internal/inspect/router/root", 200, { "data.root.0.mount_path": "token/" }],
  ["GET sys/internal/inspect/router/none", 400],
  ["GET sys/activation-flags", 200, { "data.activated": [] }],
  ["GET sys/plugins/pins", 200, { "data.pinned_versions": [] }],
  ["GET sys/plugins/pins/secret/kv", 404],
  ["PUT sys/plugins/pins/secret/kv", 400],
  ["LIST sys/plugins/runtimes/catalog", 200, { "data.runtimes": [] }],
  ["PUT sys/plugins/runtimes/catalog/container/x", 400],
  ["GET sys/well-known", 200, { data: {} }],
  ["LIST sys/well-known", 404],
  ["GET sys/replication/status", 200, { "data.mode": "disabled" }],
  ["GET sys/generate-root", 200, { started: false, otp_length: 28 }],
  ["PUT sys/storage/raft/configuration", 200, { "data.config.servers.0.leader": true }],
  ["GET sys/pprof/goroutine", 404],
];

for (const [asked, status, members = {}] of RESPONSES) {
  test(`${asked} → ${status}`, async () => {
    const [method = "", path] = asked.split(" ");
    const body = method === "PUT" ? "{}" : undefined;
    const response = (await server.root.send({ method, path: `/v1/${path}`, ...(body && { body }) })).expect(
      status,
    );
    for (const [place, value] of Object.entries(members)) {
      const found = place
        .split(".")
        .reduce<unknown>((part, key) => (part as Record<string, unknown>)?.[key], response.json);
      assert.deepEqual(found, value, `${place} of ${response.text.slice(0, 400)}`);
    }
  });
}

test("certificates come with the identifier of their issuer's key", async () => {
  const { root } = server;
  (await root.put("/v1/pki/roles/web", { allow_any_name: true, key_type: "ec" })).expect(200);
  const { data } = (await root.put("/v1/pki/issue/web", { common_name: "a.example" })).expect(200);
  assert.match(data.authority_key_id, /^([0-9a-f]{2}:){19}[0-9a-f]{2}$/);
  const stored = (await root.get(`/v1/pki/cert/${data.serial_number}`)).expect(200);
  assert.equal(stored.data.authority_key_id, data.authority_key_id);
});

test("VAULT_NAMESPACE=admin, as HashiCorp's manual has it, means the root namespace", async () => {
  const headers = { "X-Vault-Namespace": "admin/" };
  (await server.root.send({ method: "GET", path: "/v1/kv/config", headers })).expect(200);
});

test("a profile is a file for go tool pprof", async () => {
  const response = await server.root.send({ method: "GET", path: "/v1/sys/pprof/profile?seconds=1" });
  assert.deepEqual([response.status, response.text.startsWith("\u001f")], [200, true]);
  (await server.root.get("/v1/sys/pprof/profile?seconds=61")).expect(400);
  assert.match((await server.root.get("/v1/sys/pprof/cmdline")).text, / server /);
  (await server.anybody.get("/v1/sys/pprof/cmdline")).expect(403);
});

// What went wrong between namespaces in Vault and OpenBao, tried here.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import type { HttpClient } from "#test/http-client/http-client.ts";
import type { HttpResponse } from "#test/http-client/http-response.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

const EVERYTHING = 'path "*" { capabilities = ["create", "read", "update", "delete", "list", "sudo"] }';

describe("between namespaces", () => {
  let server: UnsealedServer;
  let root: HttpClient;
  /** An administrator of the namespace `one`, with all permissions there. */
  let admin: HttpClient;

  before(async () => {
    server = await UnsealedServer.start();
    root = server.root;
    for (const name of ["one", "two"]) {
      (await root.put(`/v1/sys/namespaces/${name}`)).expect(200);
      (await root.put(`/v1/${name}/sys/policies/acl/all`, { policy: EVERYTHING })).expect(204);
      (await root.put(`/v1/${name}/sys/mounts/kv`, { type: "kv" })).expect(204);
      (await root.put(`/v1/${name}/sys/mounts/ssh`, { type: "ssh" })).expect(204);
      const role = { key_type: "otp", default_user: "u", cidr_list: "127.0.0.0/8" };
      (await root.put(`/v1/${name}/ssh/roles/box`, role)).expect(204);
    }
    admin = server.as((await newToken("one", ["all"])).client_token);
  });
  after(async () => {
    await server[Symbol.asyncDispose]();
  });

  test("a large body gets the verdict of the namespace in the header", async () => {
    const policy = 'path "kv/large" { capabilities = ["create", "update"] }';
    (await root.put("/v1/one/sys/policies/acl/large", { policy })).expect(204);
    const token = (await newToken("one", ["large"])).client_token;
    const statusIn = async (namespace: string) =>
      (await root.with({ token, namespace }).put("/v1/kv/large", { value: "x".repeat(100_000) })).status;
    assert.deepEqual([await statusIn("one"), await statusIn("two")], [204, 403]);
  });

  test("a cursor does not reach the events of a deleted namespace of the same name", async () => {
    const poll = async (query: string) =>
      (await root.get(`/v1/again/sys/events/subscribe/policy*?${query}`)).expect(200).data;
    (await root.put("/v1/sys/namespaces/again")).expect(200);
    const { cursor } = await poll("wait=0");
    (await root.put("/v1/again/sys/policies/acl/former", { policy: EVERYTHING })).expect(204);
    await root.delete("/v1/sys/namespaces/again");
    await until(
      "the name to be free",
      async () => (await root.put("/v1/sys/namespaces/again")).status === 200,
    );
    (await root.put("/v1/again/sys/policies/acl/current", { policy: EVERYTHING })).expect(204);
    const seen = JSON.stringify((await poll(`cursor=${cursor}`)).events);
    assert.deepEqual([seen.includes("former"), seen.includes("current")], [false, true]);
  });

  test("a deny rule for a moved mount hides its earlier events", async () => {
    const rules = (denied: string) => `${EVERYTHING}\npath "${denied}" { capabilities = ["deny"] }`;
    const { cursor } = (await admin.get("/v1/one/sys/events/subscribe/kv*?wait=0")).expect(200).data;
    (await admin.put("/v1/one/sys/mounts/staging", { type: "kv" })).expect(204);
    for (const path of ["staging/hidden", "staging/shown"])
      (await admin.put(`/v1/one/${path}`, { a: "1" })).expect(204);
    (await admin.put("/v1/one/sys/remount", { from: "staging", to: "hr" })).expect(200);
    await until("the move", async () => (await admin.get("/v1/one/hr/shown")).status === 200);
    (await admin.put("/v1/one/sys/policies/acl/no-hr", { policy: rules("hr/hidden") })).expect(204);
    const reader = server.as((await newToken("one", ["no-hr"])).client_token);
    const seen = (await reader.get(`/v1/one/sys/events/subscribe/kv*?cursor=${cursor}`)).expect(200).text;
    assert.deepEqual([seen.includes("hidden"), seen.includes("shown")], [false, true]);
  });

  test("a tune event has the mount's own tune path as its data path", async () => {
    const { cursor } = (await admin.get("/v1/one/sys/events/subscribe/*tune?wait=0")).expect(200).data;
    await admin.put("/v1/one/sys/mounts/kv/below/tune", { description: "tuned" });
    const { events } = (await admin.get(`/v1/one/sys/events/subscribe/*tune?cursor=${cursor}`)).expect(
      200,
    ).data;
    assert.equal(events[0].data.event.metadata.data_path, "sys/mounts/kv/tune");
  });

  test("the list of holders omits a locked namespace", async () => {
    (await root.put("/v1/sys/namespaces/shut")).expect(200);
    (await root.put("/v1/shut/sys/policies/acl/all", { policy: EVERYTHING })).expect(204);
    (await root.put("/v1/shut/identity/entity", { name: "insider", policies: ["all"] })).expect(200);
    const isListed = async () =>
      (await root.get("/v1/sys/internal/ui/holders?path=shut/kv/a")).text.includes("insider");
    assert.equal(await isListed(), true);
    (await root.put("/v1/sys/namespaces/api-lock/lock/shut")).expect(200);
    assert.equal(await isListed(), false);
  });

  test("a deny rule on a namespace hides its details in lists, but not its name", async () => {
    for (const path of ["sys/namespaces/listed", "listed/sys/namespaces/a", "listed/sys/namespaces/b"])
      (await root.put(`/v1/${path}`, {})).expect(200);
    const policy = `path "sys/namespaces" { capabilities = ["list"] }
      path "sys/namespaces/a" { capabilities = ["deny"] }`;
    (await root.put("/v1/listed/sys/policies/acl/lister", { policy })).expect(204);
    const { client_token: token } = await newToken("listed", ["lister"]);
    const { data } = (await server.as(token).get("/v1/listed/sys/namespaces?list=true")).expect(200);
    assert.deepEqual([data.keys, Object.keys(data.key_info)], [["a/", "b/"], ["b/"]]);
  });

  async function newToken(namespace: string, policies: string[]) {
    return (await root.put(`/v1/${namespace}/auth/token/create`, { policies })).expect(200).json.auth;
  }

  async function newLease(namespace: string): Promise<string> {
    const made = await root.put(`/v1/${namespace}/ssh/creds/box`, { ip: "127.0.0.1" });
    return made.expect(200).json.lease_id;
  }

  const isRejected = ({ status }: HttpResponse): boolean => status >= 400 && status < 500;

  test("CVE-2020-35453, CVE-2023-3775: all permissions in a namespace are none outside of it", async () => {
    (await admin.get("/v1/one/sys/mounts")).expect(200);
    for (const path of [
      "sys/mounts",
      "sys/policies/acl/all",
      "two/sys/mounts",
      "two/kv/a",
      "sys/namespaces/two",
    ]) {
      (await admin.get(`/v1/${path}`)).expect(403);
      const spelt = await admin.send({
        method: "GET",
        path: `/v1/${path.replace("two/", "")}`,
        headers: { "X-Vault-Namespace": path.startsWith("two/") ? "two" : "root" },
      });
      assert.equal(spelt.status, 403, path);
    }
  });

  test("CVE-2020-10661: a policy for a path also covers a namespace that is made there later", async () => {
    const policy = 'path "later/kv/*" { capabilities = ["read"] }';
    (await root.put("/v1/sys/policies/acl/early", { policy })).expect(204);
    const made = (await root.put("/v1/auth/token/create", { policies: ["early"] })).expect(200).json.auth;
    (await root.put("/v1/sys/namespaces/later")).expect(200);
    (await root.put("/v1/later/sys/mounts/kv", { type: "kv" })).expect(204);
    (await root.put("/v1/later/kv/a", { x: 1 })).expect(204);
    (await server.as(made.client_token).get("/v1/later/kv/a")).expect(200);
    (await server.as(made.client_token).get("/v1/later/sys/mounts")).expect(403);
  });

  test("CVE-2023-3774: no namespace name crashes the process", async () => {
    const names = [
      "..",
      ".",
      "%2e%2e",
      "a%00b",
      "%ff",
      "a%2Fb",
      "-%0a",
      "x".repeat(5000),
      "%F0%9F%94%91",
      "{{a}}",
      "a%20",
      "__proto__",
    ];
    for (const name of names) {
      const response = await root.put(`/v1/sys/namespaces/${name}`);
      assert.ok(isRejected(response) || name === "__proto__", `${name}: ${response.status}`);
    }
    (await root.get("/v1/sys/health")).expect(200);
  });

  test("CVE-2026-55775: the root namespace cannot be changed, locked or deleted by its name", async () => {
    for (const name of ["root", "Root", "admin"]) {
      assert.ok(isRejected(await root.put(`/v1/sys/namespaces/${name}`)), name);
      assert.notEqual((await root.delete(`/v1/sys/namespaces/${name}`)).json?.data?.status, "in-progress");
      assert.ok(isRejected(await root.put(`/v1/sys/namespaces/api-lock/lock/${name}`)), name);
    }
    assert.ok(isRejected(await root.put("/v1/sys/namespaces/api-lock/lock")));
    (await root.get("/v1/sys/mounts")).expect(200);
  });

  test("CVE-2026-45808, CVE-2026-55774: leases are renewed and revoked in their own namespace alone", async () => {
    const lease = await newLease("two");
    for (const path of ["sys/leases/lookup", "sys/leases/renew", "sys/renew"]) {
      assert.ok(isRejected(await admin.put(`/v1/one/${path}`, { lease_id: lease })), path);
    }
    for (const path of [
      "sys/leases/revoke",
      "sys/revoke",
      "sys/leases/revoke-prefix/ssh",
      "sys/revoke-force/ssh",
    ]) {
      await admin.put(`/v1/one/${path}`, path.includes("/ssh") ? {} : { lease_id: lease });
    }
    (await root.put("/v1/two/sys/leases/lookup", { lease_id: lease })).expect(200);
  });

  test("CVE-2026-40264: accessors lead to tokens of their own namespace alone", async () => {
    const { accessor, client_token: token } = await newToken("two", ["all"]);
    for (const action of ["lookup", "renew", "revoke"]) {
      await admin.put(`/v1/one/auth/token/${action}-accessor`, { accessor });
    }
    assert.ok(isRejected(await admin.put("/v1/one/auth/token/lookup-accessor", { accessor })));
    assert.ok(isRejected(await admin.put("/v1/one/sys/capabilities-accessor", { accessor, path: "kv/a" })));
    (await server.as(token).get("/v1/two/sys/mounts")).expect(200);
  });

  test("CVE-2026-14886: entities and groups are read, merged and deleted in their own namespace alone", async () => {
    const foreign = (
      await root.put("/v1/two/identity/entity", { name: "x", metadata: { of: "two" } })
    ).expect(200);
    const own = (await admin.put("/v1/one/identity/entity", { name: "x" })).expect(200);
    const [theirs, ours] = [foreign.json.data.id, own.json.data.id];
    assert.ok(isRejected(await admin.get(`/v1/one/identity/entity/id/${theirs}`)));
    await admin.put("/v1/one/identity/entity/batch-delete", { entity_ids: [theirs] });
    await admin.delete(`/v1/one/identity/entity/id/${theirs}`);
    await admin.put("/v1/one/identity/entity/merge", { from_entity_ids: [theirs], to_entity_id: ours });
    assert.ok(
      isRejected(await admin.put("/v1/one/identity/group", { name: "g", member_entity_ids: [theirs] })),
    );
    const left = (await root.get(`/v1/two/identity/entity/id/${theirs}`)).expect(200);
    assert.deepEqual(left.json.data.metadata, { of: "two" });
  });

  test("GHSA-cg72: a namespace's administrator registers no programs, and changes nothing of the cluster", async () => {
    const plugin = { command: "x", sha256: "0".repeat(64) };
    for (const path of [
      "sys/plugins/catalog/secret/x",
      "sys/audit/x",
      "sys/config/cors",
      "sys/seal",
      "sys/rotate",
    ]) {
      (await admin.put(`/v1/one/${path}`, path.includes("plugins") ? plugin : {})).expect(400);
    }
  });

  test("GHSA-mjch, CVE-2026-105820: the name of a policy cannot lead into another namespace", async () => {
    for (const name of ["../two/all", "two/all", "../../two/acl/all"]) {
      const made = await root.put("/v1/one/auth/token/create", { policies: [name] });
      if (made.status !== 200) continue;
      const token = server.as(made.json.auth.client_token);
      (await token.get("/v1/two/sys/mounts")).expect(403);
      (await token.get("/v1/one/sys/mounts")).expect(403);
    }
  });

  test("CVE-2019-18616, CVE-2020-7220, CVE-2026-42186: a deleted namespace leaves neither leases nor tokens, also after a kill", async () => {
    (await root.put("/v1/sys/namespaces/brief")).expect(200);
    (await root.put("/v1/brief/sys/policies/acl/all", { policy: EVERYTHING })).expect(204);
    (await root.put("/v1/brief/sys/mounts/ssh", { type: "ssh" })).expect(204);
    const role = { key_type: "otp", default_user: "u", cidr_list: "127.0.0.0/8" };
    (await root.put("/v1/brief/ssh/roles/box", role)).expect(204);
    for (let each = 0; each < 5; each++) await newLease("brief");
    const { client_token: token } = await newToken("brief", ["all"]);
    (await root.delete("/v1/sys/namespaces/brief")).expect(200);
    await server.restart("SIGKILL");
    await until(
      "it is gone",
      async () => (await root.get("/v1/sys/namespaces/brief")).status === 404 || undefined,
    );
    (await server.as(token).get("/v1/auth/token/lookup-self")).expect(403);
    (await root.put("/v1/sys/namespaces/brief")).expect(200);
    assert.equal((await root.list("/v1/brief/sys/leases/lookup")).json.data?.keys.length ?? 0, 0);
    (await server.as(token).get("/v1/brief/sys/mounts")).expect(403);
  });
});

// Teams with namespaces of their own on one server, as their clients and its administrators see them.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import type { HttpClient } from "#test/http-client/http-client.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";
import { until } from "#test/until.ts";

describe("namespaces", () => {
  let server: UnsealedServer;
  let root: HttpClient;

  before(async () => {
    server = await UnsealedServer.start();
    root = server.root;
  });
  after(async () => {
    await server[Symbol.asyncDispose]();
  });

  /** A namespace with a kv engine, a user `ann` and a policy `reader` for her. */
  async function aTeam(path: string): Promise<{ readonly ann: HttpClient; readonly token: string }> {
    const at = path.lastIndexOf("/") + 1;
    (await root.put(`/v1/${path.slice(0, at)}sys/namespaces/${path.slice(at)}`)).expect(200);
    (await root.put(`/v1/${path}/sys/mounts/kv`, { type: "kv" })).expect(204);
    const policy = 'path "kv/*" { capabilities = ["create", "read", "update", "list"] }';
    (await root.put(`/v1/${path}/sys/policies/acl/reader`, { policy })).expect(204);
    (await root.put(`/v1/${path}/sys/auth/userpass`, { type: "userpass" })).expect(204);
    const user = { password: "pw", token_policies: ["reader"] };
    (await root.put(`/v1/${path}/auth/userpass/users/ann`, user)).expect(204);
    const login = await server.anybody.put(`/v1/${path}/auth/userpass/login/ann`, { password: "pw" });
    const token = login.expect(200).json.auth.client_token;
    return { ann: server.as(token), token };
  }

  test("two teams have the same names for different things, and neither sees the other's", async () => {
    const [red, blue] = [await aTeam("red"), await aTeam("blue")];
    (await red.ann.put("/v1/red/kv/db", { password: "of red" })).expect(204);
    (await blue.ann.put("/v1/blue/kv/db", { password: "of blue" })).expect(204);
    const read = async (as: HttpClient, headers: Record<string, string>) =>
      await as.send({ method: "GET", path: "/v1/kv/db", headers });
    const inRed = { "X-Vault-Namespace": "red" };
    assert.equal((await read(red.ann, inRed)).expect(200).json.data.password, "of red");
    for (const path of [
      "blue/kv/db",
      "kv/db",
      "blue/sys/mounts",
      "blue/sys/internal/ui/mounts/kv",
      "sys/mounts",
    ]) {
      (await red.ann.get(`/v1/${path}`)).expect(403);
    }
    (await read(blue.ann, inRed)).expect(403);
    const accessors = (await root.list("/v1/red/auth/token/accessors")).expect(200).json.data.keys;
    assert.equal(accessors.length, 1);
    const bySibling = { accessor: accessors[0] };
    (await root.put("/v1/blue/auth/token/lookup-accessor", bySibling)).expect(400);
  });

  test("a policy above allows what lies below by its whole path, and a team's policy never more than its own", async () => {
    const { ann } = await aTeam("green");
    (await ann.put("/v1/green/kv/a", { x: 1 })).expect(204);
    const wide = 'path "*" { capabilities = ["create", "read", "update", "list", "sudo"] }';
    (await root.put("/v1/green/sys/policies/acl/reader", { policy: wide })).expect(204);
    (await ann.get("/v1/green/sys/mounts")).expect(200);
    (await ann.get("/v1/sys/mounts")).expect(403);
    const policy = 'path "green/kv/*" { capabilities = ["read"] }';
    (await root.put("/v1/sys/policies/acl/auditor", { policy })).expect(204);
    const made = (await root.put("/v1/auth/token/create", { policies: ["auditor"] })).expect(200);
    const auditor = server.as(made.json.auth.client_token);
    assert.equal((await auditor.get("/v1/green/kv/a")).expect(200).json.data.x, 1);
    (await auditor.put("/v1/green/kv/a", { x: 2 })).expect(403);
    const asked = await auditor.send({
      method: "POST",
      path: "/v1/sys/capabilities-self",
      headers: { "X-Vault-Namespace": "green" },
      body: { paths: ["kv/a"] },
    });
    asked.expect(403);
  });

  test("a token says which namespace it belongs to, also to those who do not name it", async () => {
    const { ann } = await aTeam("violet");
    const { data } = (await ann.get("/v1/auth/token/lookup-self")).expect(200).json;
    assert.equal(data.namespace_path, "violet/");
    (await ann.put("/v1/auth/token/renew-self", {})).expect(200);
    (await ann.put("/v1/auth/token/revoke-self", {})).expect(204);
    (await ann.get("/v1/violet/kv/a")).expect(403);
  });

  test("a child of a root token in a namespace is revoked with its parent", async () => {
    await aTeam("grey");
    const parent = (await root.put("/v1/auth/token/create", { ttl: "1h" })).expect(200).json.auth;
    const child = (
      await server.as(parent.client_token).put("/v1/grey/auth/token/create", { policies: ["reader"] })
    ).expect(200).json.auth;
    assert.deepEqual(child.policies, ["default", "reader"]);
    const own = server.as(child.client_token);
    (await own.put("/v1/grey/kv/a", { x: 1 })).expect(204);
    (await root.put("/v1/auth/token/revoke-accessor", { accessor: parent.accessor })).expect(204);
    (await own.get("/v1/grey/kv/a")).expect(403);
  });

  test("a lease in a child namespace is revoked with the ancestor's token that created it", async () => {
    await aTeam("pink");
    (await root.put("/v1/pink/sys/mounts/ssh", { type: "ssh" })).expect(204);
    const role = { key_type: "otp", default_user: "u", cidr_list: "127.0.0.0/8" };
    (await root.put("/v1/pink/ssh/roles/box", role)).expect(204);
    const parent = (await root.put("/v1/auth/token/create", { ttl: "1h" })).expect(200).json.auth;
    const made = await server.as(parent.client_token).put("/v1/pink/ssh/creds/box", { ip: "127.0.0.1" });
    const { lease_id: lease } = made.expect(200).json;
    (await root.put("/v1/pink/sys/leases/lookup", { lease_id: lease })).expect(200);
    (await root.put("/v1/sys/leases/lookup", { lease_id: lease })).expect(400);
    (await root.put("/v1/auth/token/revoke-accessor", { accessor: parent.accessor })).expect(204);
    (await root.put("/v1/pink/sys/leases/lookup", { lease_id: lease })).expect(400);
  });

  test("a wrapped response is opened in its namespace", async () => {
    const { ann } = await aTeam("olive");
    (await ann.put("/v1/olive/kv/a", { x: "wrapped" })).expect(204);
    const wrapped = await ann.send({
      method: "GET",
      path: "/v1/olive/kv/a",
      headers: { "X-Vault-Wrap-TTL": "60" },
    });
    const { token } = wrapped.expect(200).json.wrap_info;
    const opened = (await server.as(token).put("/v1/olive/sys/wrapping/unwrap")).expect(200);
    assert.equal(opened.json.data.x, "wrapped");
  });

  test("cluster-wide paths exist only in the root namespace", async () => {
    await aTeam("teal");
    for (const path of [
      "sys/audit",
      "sys/storage/raft/configuration",
      "sys/config/cors",
      "sys/leases/release",
    ]) {
      const { errors } = (await root.get(`/v1/teal/${path}`)).expect(400).json;
      assert.deepEqual(errors, ["operation only available in the root namespace"]);
    }
    const seal = await root.put("/v1/teal/sys/seal");
    seal.expect(400);
    (await root.get("/v1/sys/health")).expect(200);
  });

  test("a namespace keeps its paths free of mounts, and mounts theirs of namespaces", async () => {
    await aTeam("amber");
    for (const path of ["amber", "amber/more"]) {
      (await root.put(`/v1/sys/mounts/${path}`, { type: "kv" })).expect(400);
    }
    (await root.put("/v1/sys/mounts/shared/kv", { type: "kv" })).expect(204);
    for (const name of ["shared", "sys", "root", "admin", "a b", ".."]) {
      assert.notEqual((await root.put(`/v1/sys/namespaces/${encodeURIComponent(name)}`)).status, 200, name);
    }
  });

  test("a locked API serves no request until it is unlocked", async () => {
    const { ann } = await aTeam("lime");
    const locked = (await root.put("/v1/sys/namespaces/api-lock/lock/lime")).expect(200);
    (await ann.get("/v1/lime/kv/a")).expect(503);
    (await root.get("/v1/lime/sys/mounts")).expect(503);
    const { unlock_key } = locked.json.data;
    (await root.put("/v1/sys/namespaces/api-lock/unlock/lime", { unlock_key })).expect(204);
    (await ann.get("/v1/lime/kv/a")).expect(404);
  });

  test("only a root token can unlock with the placeholder that Vault's CLI sends for no key", async () => {
    (await root.put("/v1/sys/namespaces/jade")).expect(200);
    (await root.put("/v1/sys/namespaces/api-lock/lock/jade")).expect(200);
    const policy = 'path "sys/namespaces/*" { capabilities = ["update", "sudo"] }';
    (await root.put("/v1/sys/policies/acl/unlocker", { policy })).expect(204);
    const { auth } = (await root.put("/v1/auth/token/create", { policies: ["unlocker"] })).expect(200).json;
    const unlock = (client: HttpClient) =>
      client.put("/v1/sys/namespaces/api-lock/unlock/jade", { unlock_key: "(not set)" });
    (await unlock(server.as(auth.client_token))).expect(400);
    (await unlock(root)).expect(204);
  });

  test("a parent namespace neither moves the mounts of a locked one nor unwraps its responses", async () => {
    await aTeam("ice");
    const headers = { "X-Vault-Wrap-TTL": "5m" };
    const wrapped = await root.send({
      method: "PUT",
      path: "/v1/ice/sys/wrapping/wrap",
      body: { a: "1" },
      headers,
    });
    const unwrap = () => server.as(wrapped.json.wrap_info.token).put("/v1/sys/wrapping/unwrap");
    (await root.put("/v1/sys/namespaces/api-lock/lock/ice")).expect(200);
    (await root.put("/v1/sys/remount", { from: "ice/kv", to: "ice/moved" })).expect(503);
    (await unwrap()).expect(503);
    (await root.put("/v1/sys/namespaces/api-lock/unlock/ice")).expect(204);
    assert.deepEqual((await unwrap()).expect(200).data, { a: "1" });
  });

  test("a deny rule for a namespace's own path applies to the same request in its parent", async () => {
    await aTeam("ruby");
    const policy = `
      path "sys/*" { capabilities = ["read", "update", "delete", "sudo"] }
      path "ruby/*" { capabilities = ["deny"] }`;
    (await root.put("/v1/sys/policies/acl/not-ruby", { policy })).expect(204);
    const { auth } = (await root.put("/v1/auth/token/create", { policies: ["not-ruby"] })).expect(200).json;
    const operator = server.as(auth.client_token);
    (await operator.put("/v1/sys/remount", { from: "ruby/kv", to: "ruby/moved" })).expect(403);
    (await root.put("/v1/ruby/sys/namespaces/kid")).expect(200);
    (await operator.delete("/v1/sys/namespaces/ruby/kid")).expect(403);
    (await operator.put("/v1/sys/namespaces/api-lock/lock", { path: "ruby/kid" })).expect(403);
    (await operator.put("/v1/sys/namespaces/api-lock/lock/ruby")).expect(200);
  });

  test("a mount that is moved from a parent namespace has a status there, and an event in its own", async () => {
    await aTeam("onyx");
    const events = "/v1/onyx/sys/events/subscribe/mount/move";
    const { cursor } = (await root.get(`${events}?wait=0`)).expect(200).data;
    const { data } = (await root.put("/v1/sys/remount", { from: "onyx/kv", to: "onyx/moved" })).expect(200);
    const status = (await root.get(`/v1/sys/remount/status/${data.migration_id}`)).expect(200).data;
    const info = { source_mount: "onyx/kv/", status: "success", target_mount: "onyx/moved/" };
    assert.deepEqual(status.migration_info, info);
    assert.match((await root.get(`${events}?cursor=${cursor}`)).text, /"target_mount":"moved\/"/);
  });

  test("revoking a lease in the wrong namespace names the right one to a caller who may revoke it", async () => {
    await aTeam("mint");
    await aTeam("sage");
    (await root.put("/v1/mint/sys/mounts/ssh", { type: "ssh" })).expect(204);
    const role = { key_type: "otp", default_user: "u", cidr_list: "127.0.0.0/8" };
    (await root.put("/v1/mint/ssh/roles/box", role)).expect(204);
    const { lease_id } = (await root.put("/v1/mint/ssh/creds/box", { ip: "127.0.0.1" })).expect(200).json;
    const revoke = (client: HttpClient, at: string) => client.put(`/v1/${at}sys/leases/revoke`, { lease_id });
    for (const at of ["", "sage/"])
      assert.match((await revoke(root, at)).expect(400).text, /belongs to the namespace mint\//);
    const policy = 'path "sys/leases/revoke" { capabilities = ["update"] }';
    (await root.put("/v1/sys/policies/acl/revoker", { policy })).expect(204);
    const { auth } = (await root.put("/v1/auth/token/create", { policies: ["revoker"] })).expect(200).json;
    const denied = (await revoke(server.as(auth.client_token), "")).expect(403);
    assert.doesNotMatch(denied.text, /mint/);
  });

  /** A token of the root namespace. */
  async function anOperator(name: string, policy: string): Promise<HttpClient> {
    (await root.put(`/v1/sys/policies/acl/${name}`, { policy })).expect(204);
    const { auth } = (await root.put("/v1/auth/token/create", { policies: [name] })).expect(200).json;
    return server.as(auth.client_token);
  }

  test("revoking an accessor of a namespace in which the caller may not revoke is denied", async () => {
    const { ann } = await aTeam("moss");
    const { accessor } = (await ann.get("/v1/moss/auth/token/lookup-self")).expect(200).data;
    const operator = await anOperator("tokens", 'path "auth/token/*" { capabilities = ["update"] }');
    (await operator.put("/v1/auth/token/revoke-accessor", { accessor })).expect(403);
    (await operator.put("/v1/auth/token/revoke-accessor", { accessor: "unknown" })).expect(200);
  });

  test("revoking a prefix is rejected if it matches only in another namespace", async () => {
    await aTeam("fern");
    (await root.put("/v1/fern/sys/mounts/otp", { type: "ssh" })).expect(204);
    (await root.put("/v1/fern/sys/auth/robots", { type: "approle" })).expect(204);
    const role = { key_type: "otp", default_user: "u", cidr_list: "127.0.0.0/8" };
    (await root.put("/v1/fern/otp/roles/box", role)).expect(204);
    (await root.put("/v1/sys/leases/revoke-prefix/otp/creds")).expect(204);
    const { lease_id } = (await root.put("/v1/fern/otp/creds/box", { ip: "127.0.0.1" })).expect(200).json;
    for (const path of ["revoke-prefix/otp/creds", "revoke-prefix/auth/robots", `revoke-force/${lease_id}`])
      assert.match((await root.put(`/v1/sys/leases/${path}`)).expect(400).text, /the namespace fern\//);
    const operator = await anOperator("leases", 'path "sys/leases/*" { capabilities = ["update", "sudo"] }');
    (await operator.put("/v1/sys/leases/revoke-prefix/otp/creds")).expect(204);
    (await root.put("/v1/sys/auth/robots/ci", { type: "approle" })).expect(204);
    (await root.put("/v1/sys/leases/revoke-prefix/auth/robots")).expect(204);
    (await root.put("/v1/sys/mounts/otp", { type: "ssh" })).expect(204);
    (await root.put("/v1/sys/leases/revoke-prefix/otp/creds")).expect(204);
    (await root.put(`/v1/sys/leases/revoke-force/${lease_id}`)).expect(400);
  });

  test("revoking a prefix is rejected if it is above a mount of another namespace only", async () => {
    await aTeam("yarrow");
    (await root.put("/v1/yarrow/sys/mounts/hosts/otp", { type: "ssh" })).expect(204);
    (await root.put("/v1/yarrow/sys/auth/fleet/ci", { type: "approle" })).expect(204);
    const role = { key_type: "otp", default_user: "u", cidr_list: "127.0.0.0/8" };
    (await root.put("/v1/yarrow/hosts/otp/roles/box", role)).expect(204);
    (await root.put("/v1/yarrow/hosts/otp/creds/box", { ip: "127.0.0.1" })).expect(200);
    for (const prefix of ["hosts", "auth/fleet"]) {
      const { text } = (await root.put(`/v1/sys/leases/revoke-prefix/${prefix}`)).expect(400);
      assert.match(text, /the namespace yarrow\//);
      (await root.put(`/v1/yarrow/sys/leases/revoke-prefix/${prefix}`)).expect(204);
    }
  });

  test("unlocking a user is rejected if the auth method is in another namespace", async () => {
    await aTeam("sorrel");
    const { accessor } = (await root.get("/v1/sorrel/sys/auth/userpass")).expect(200).data;
    const path = `sys/locked-users/${accessor}/unlock/ann`;
    assert.match((await root.put(`/v1/${path}`)).expect(400).text, /the namespace sorrel\//);
    (await root.put(`/v1/sorrel/${path}`)).expect(204);
    (await root.put("/v1/sys/locked-users/unknown/unlock/ann")).expect(204);
  });

  test("revoking a prefix succeeds after its mount is gone, and where only a parent has it", async () => {
    await aTeam("reed");
    await aTeam("reed/kid");
    const role = { key_type: "otp", default_user: "u", cidr_list: "127.0.0.0/8" };
    for (const mount of ["disabled", "moved"]) {
      for (const at of ["reed", "reed/kid"]) {
        (await root.put(`/v1/${at}/sys/mounts/${mount}`, { type: "ssh" })).expect(204);
        (await root.put(`/v1/${at}/${mount}/roles/box`, role)).expect(204);
        (await root.put(`/v1/${at}/${mount}/creds/box`, { ip: "127.0.0.1" })).expect(200);
      }
    }
    (await root.delete("/v1/reed/sys/mounts/disabled")).expect(204);
    (await root.delete("/v1/reed/sys/auth/userpass")).expect(204);
    (await root.put("/v1/reed/sys/remount", { from: "moved", to: "elsewhere" })).expect(200);
    await until(
      "the mount has moved",
      async () => (await root.get("/v1/reed/elsewhere/roles/box")).status === 200 || undefined,
    );
    (await root.put("/v1/reed/kid/sys/namespaces/empty")).expect(200);
    for (const at of ["reed", "reed/kid/empty"]) {
      for (const prefix of ["disabled", "moved/creds/box", "auth/userpass/login"])
        (await root.put(`/v1/${at}/sys/leases/revoke-prefix/${prefix}`)).expect(204);
    }
    (await root.list("/v1/reed/kid/sys/leases/lookup/disabled/creds/box")).expect(200);
  });

  test("the deny rules of an intermediate namespace apply to a descendant's mounts and tokens", async () => {
    await aTeam("plum");
    const { token } = await aTeam("plum/kid");
    const policy = `
      path "sys/remount" { capabilities = ["update", "sudo"] }
      path "auth/token/*" { capabilities = ["update", "sudo"] }
      path "plum/sys/remount" { capabilities = ["deny"] }
      path "plum/auth/*" { capabilities = ["deny"] }`;
    const operator = await anOperator("not-plum", policy);
    (await operator.put("/v1/sys/remount", { from: "plum/kid/kv", to: "plum/kid/moved" })).expect(403);
    for (const action of ["lookup", "renew", "revoke", "revoke-orphan"])
      (await operator.put(`/v1/auth/token/${action}`, { token })).expect(403);
  });

  test("deleting an MFA method does not name an enforcement that the caller may not read", async () => {
    await aTeam("tansy");
    const { method_id } = (await root.put("/v1/identity/mfa/method/totp", { issuer: "x" })).expect(200).data;
    const enforcement = { mfa_method_ids: [method_id], auth_method_types: ["userpass"] };
    (await root.put("/v1/tansy/identity/mfa/login-enforcement/hidden", enforcement)).expect(204);
    const operator = await anOperator("mfa", 'path "identity/mfa/*" { capabilities = ["read", "delete"] }');
    const path = `/v1/identity/mfa/method/totp/${method_id}`;
    assert.doesNotMatch((await operator.delete(path)).expect(400).text, /hidden/);
    assert.match((await root.delete(path)).expect(400).text, /hidden/);
  });

  test("a lock also applies to requests from a parent namespace, except to revoke and unlock", async () => {
    const { token } = await aTeam("iris");
    (await root.put("/v1/sys/namespaces/iris/kid")).expect(200);
    (await root.put("/v1/sys/namespaces/api-lock/lock/iris/kid")).expect(200);
    (await root.put("/v1/sys/namespaces/api-lock/lock/iris")).expect(200);
    (await root.delete("/v1/sys/namespaces/iris/kid")).expect(503);
    (await root.put("/v1/sys/namespaces/iris/new")).expect(503);
    (await root.get("/v1/sys/internal/ui/mounts/iris/kv")).expect(503);
    for (const action of ["lookup", "renew"])
      (await root.put(`/v1/auth/token/${action}`, { token })).expect(503);
    (await root.put("/v1/sys/capabilities", { token, paths: ["iris/kv/db"] })).expect(503);
    const { key_info } = (await root.get("/v1/sys/namespaces?scan=true")).expect(200).data;
    assert.deepEqual([key_info["iris/"].locked, key_info["iris/kid/"]], [true, undefined]);
    assert.equal((await root.get("/v1/sys/namespaces/iris")).expect(200).data.locked, true);
    (await root.put("/v1/auth/token/revoke", { token })).expect(204);
    for (const path of ["iris/kid", "iris"])
      (await root.put(`/v1/sys/namespaces/api-lock/unlock/${path}`)).expect(204);
  });

  test("a deleted namespace takes everything along, and its name can begin again", async () => {
    const { ann } = await aTeam("rust");
    await aTeam("rust/below");
    (await ann.put("/v1/rust/kv/a", { x: 1 })).expect(204);
    (await root.delete("/v1/sys/namespaces/rust")).expect(400);
    const gone = async (path: string) =>
      await until(`${path} is gone`, async () => (await root.get(path)).status === 404 || undefined);
    (await root.delete("/v1/rust/sys/namespaces/below")).expect(200);
    await gone("/v1/rust/sys/namespaces/below");
    (await root.delete("/v1/sys/namespaces/rust")).expect(200);
    assert.notEqual((await ann.get("/v1/rust/kv/a")).status, 200);
    await gone("/v1/sys/namespaces/rust");
    (await root.put("/v1/sys/namespaces/rust")).expect(200);
    (await root.get("/v1/rust/kv/a")).expect(404);
    (await ann.get("/v1/rust/kv/a")).expect(403);
    assert.equal((await root.list("/v1/rust/auth/token/accessors")).json.data?.keys?.length ?? 0, 0);
  });

  test("all of it is there after a restart", async () => {
    const { ann } = await aTeam("navy");
    (await ann.put("/v1/navy/kv/a", { x: 1 })).expect(204);
    await server.restart();
    assert.equal((await ann.get("/v1/navy/kv/a")).expect(200).json.data.x, 1);
    const { keys } = (await root.list("/v1/sys/namespaces")).expect(200).json.data;
    assert.ok(keys.includes("navy/"));
  });
});

// The JWT/OIDC auth method, with a real Keycloak as the provider.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import { missing } from "#test/databases/database-process.ts";
import { CLIENT, Keycloak, REDIRECT } from "#test/oidc/keycloak.ts";
import { logInByBrowser } from "#test/oidc/test-browser.ts";
import { UnsealedServer } from "#test/server/unsealed-server.ts";

const SECRET = "/v1/kv/for-admins";

interface Auth {
  readonly client_token: string;
  readonly identity_policies?: readonly string[];
  readonly metadata: Readonly<Record<string, string>>;
}

describe("Keycloak", { skip: missing("java", "mvn") }, () => {
  let keycloak: Keycloak;
  let server: UnsealedServer;

  before(async () => {
    keycloak = await Keycloak.start({ ann: ["admins"], bob: ["admins", "staff"], eve: ["staff"] });
    server = await UnsealedServer.start({ tls: false });
    const write = async (path: string, body: Record<string, unknown>) =>
      (await server.root.put(`/v1/${path}`, body)).expect(200, 204);
    await write("sys/mounts/kv", { type: "kv" });
    await write("kv/for-admins", { key: "value" });
    await write("sys/policy/admins", { policy: 'path "kv/for-admins" { capabilities = ["read"] }' });
    await write("sys/auth/oidc", { type: "oidc" });
    await write("auth/oidc/config", {
      oidc_discovery_url: keycloak.issuer,
      oidc_client_id: CLIENT.client_id,
      oidc_client_secret: CLIENT.client_secret,
    });
    const role = {
      user_claim: "sub",
      groups_claim: "groups",
      bound_audiences: CLIENT.client_id,
      claim_mappings: { preferred_username: "username" },
    };
    await write("auth/oidc/role/jwt", { ...role, role_type: "jwt" });
    await write("auth/oidc/role/web", { ...role, role_type: "oidc", allowed_redirect_uris: REDIRECT });
    const { accessor } = (await server.root.get("/v1/sys/auth/oidc")).expect(200).data;
    for (const name of ["admins", "staff"]) {
      const { id } = (await write("identity/group", { name, type: "external", policies: name })).data;
      await write("identity/group-alias", { name, canonical_id: id, mount_accessor: accessor });
    }
  });

  after(async () => {
    await server?.[Symbol.asyncDispose]();
    await keycloak?.[Symbol.asyncDispose]();
  });

  async function logIn(user: string): Promise<Auth> {
    const jwt = await keycloak.idTokenOf(user);
    return (await server.anybody.put("/v1/auth/oidc/login", { role: "jwt", jwt })).expect(200).json.auth;
  }

  async function readStatus(auth: Auth): Promise<number> {
    return (await server.as(auth.client_token).get(SECRET)).status;
  }

  test("a JWT logs in with the discovered keys, and its groups map to external groups", async () => {
    const [ann, eve] = [await logIn("ann"), await logIn("eve")];
    assert.deepEqual([ann.identity_policies, await readStatus(ann)], [["admins"], 200]);
    assert.deepEqual([eve.identity_policies, await readStatus(eve)], [["staff"], 403]);
  });

  test("a user logs in with the authorization code flow", async () => {
    const request = { role: "web", redirect_uri: REDIRECT };
    const { data } = (await server.anybody.put("/v1/auth/oidc/oidc/auth_url", request)).expect(200);
    const { url } = await logInByBrowser(data.auth_url, "ann");
    assert.equal(url.origin + url.pathname, REDIRECT);
    const response = await server.anybody.get(`/v1/auth/oidc/oidc/callback${url.search}`);
    const auth: Auth = response.expect(200).json.auth;
    assert.equal(auth.metadata.username, "ann");
    assert.deepEqual([auth.identity_policies, await readStatus(auth)], [["admins"], 200]);
  });

  test("renewing an older token does not restore a group that a newer login removed", async () => {
    const older = await logIn("bob");
    assert.equal(await readStatus(older), 200);
    await keycloak.removeFromGroup("bob", "admins");
    const newer = await logIn("bob");
    assert.deepEqual(newer.identity_policies, ["staff"]);
    const renewal = await server.as(older.client_token).put("/v1/auth/token/renew-self", {});
    assert.deepEqual(renewal.expect(200).json.auth.identity_policies, ["staff"]);
    assert.deepEqual([await readStatus(older), await readStatus(newer)], [403, 403]);
  });
});

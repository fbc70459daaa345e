// Auth methods that verify a password, a token or a certificate.
import { exportSPKI, generateKeyPair, SignJWT } from "jose";
import { approleEngine } from "#auth/approle/approle-engine.ts";
import { certEngine } from "#auth/cert/cert-engine.ts";
import { githubEngine } from "#auth/github/github-engine.ts";
import { jwtEngine } from "#auth/jwt/jwt-engine.ts";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import { oktaEngine } from "#auth/okta/okta-engine.ts";
import { radiusEngine } from "#auth/radius/radius-engine.ts";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import type { Directory } from "#sdk/logical/egress.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { connectOnlyTo } from "#test/core-harness/connect-only-to.ts";
import { standIn } from "#test/core-harness/stand-in.ts";
import { FakeOkta } from "#test/factors/fake-okta.ts";
import { FakeGithub } from "#test/github/fake-github.ts";
import { ACCEPT, REJECT, radiusResponse } from "#test/radius/radius-response.ts";
import { Mount, type Subject, type Subjects } from "./subject.ts";

const password = "correct-horse";

async function withJwt(): Promise<{ mount: Mount; jwt: string }> {
  const { publicKey, privateKey } = await generateKeyPair("ES256");
  const mount = await Mount.of(jwtEngine);
  await mount.write("config", { jwt_validation_pubkeys: await exportSPKI(publicKey) });
  const iat = Math.floor(mount.core.clock.wallMs() / 1000);
  const token = new SignJWT({ sub: "job", aud: "coffer", ref: "main", iat, exp: iat + 600 });
  return { mount, jwt: await token.setProtectedHeader({ alg: "ES256" }).sign(privateKey) };
}

function annWithPassword(mount: Mount, removed: () => unknown): Subject {
  const policies = () => mount.write("users/ann", { policies: "other" });
  return { mount, login: ["login/ann", { password }], policies, removed };
}

export const CREDENTIAL_SUBJECTS: Subjects = {
  async approle() {
    const mount = await Mount.of(approleEngine);
    const role = await mount.role("role/web", { role_id: "web-id" });
    await mount.write("role/web/custom-secret-id", { secret_id: "first" });
    return { ...role, login: ["login", { role_id: "web-id", secret_id: "first" }] };
  },

  async cert() {
    const authority = await TestAuthority.root();
    const { der } = await authority.issue({ serialNumber: "01" });
    const mount = await Mount.of(certEngine);
    return {
      ...(await mount.role(
        "certs/web",
        { certificate: authority.own.pem },
        { allowed_common_names: "other" },
      )),
      certificates: [der],
      login: ["login", {}],
      removed: async () => mount.write("crls/root", { crl: await authority.revoke("01") }),
    };
  },

  async github(t) {
    const ann = { login: "ann", token: "ghp_ann", organizations: ["acme"], teams: [] };
    const github = await FakeGithub.start([ann, { ...ann, login: "bob", token: "b", organizations: ["x"] }]);
    t.after(() => github[Symbol.asyncDispose]());
    const mount = await Mount.of(githubEngine, standIn(["https://api.github.com"], github.address));
    await mount.write("config", { organization: "acme" });
    return {
      mount,
      login: ["login", { token: ann.token }],
      unbound: () =>
        mount.write("config", { organization: "x", organization_id: github.organizations.get("x") }),
      policies: () => mount.write("map/users/ann", { value: "other" }),
      removed: () => github.users.splice(0, 1, { ...ann, organizations: [] }),
    };
  },

  async "jwt, oidc"() {
    const { mount, jwt } = await withJwt();
    const role = {
      role_type: "jwt",
      user_claim: "sub",
      bound_audiences: "coffer",
      bound_claims: { ref: "main" },
    };
    return {
      ...(await mount.role("role/web", role, { bound_claims: { ref: "release" } })),
      login: ["login", { role: "web", jwt }],
    };
  },

  async "jwt (CEL role)"() {
    const { mount, jwt } = await withJwt();
    const roleWith = (policy: string) => ({
      cel_program: {
        expression: `pb.Auth{policies: ['${policy}'], lease_options: pb.LeaseOptions{renewable: true}}`,
      },
    });
    return {
      ...(await mount.role("cel/role/web", roleWith("web"))),
      login: ["cel/login", { role: "web", jwt }],
      policies: () => mount.write("cel/role/web", roleWith("other")),
    };
  },

  async ldap() {
    const users = new Set(["uid=ann,dc=example"]);
    const directory: Partial<Directory> = { bind: async (name) => users.has(name), search: async () => [] };
    const mount = await Mount.of(ldapEngine, {
      withDirectory: (_server, work) => work(directory as Directory),
    });
    await mount.write("config", { url: "ldap://127.0.0.1", userdn: "dc=example", userattr: "uid" });
    return annWithPassword(mount, () => users.clear());
  },

  async okta(t) {
    const okta = await FakeOkta.start([{ login: "ann", password }]);
    t.after(() => okta[Symbol.asyncDispose]());
    const mount = await Mount.of(oktaEngine, connectOnlyTo([okta.address]));
    await mount.write("config", { org_name: "acme", base_url: okta.address, api_token: okta.apiToken });
    return annWithPassword(mount, () => okta.users.pop());
  },

  async radius() {
    const server = { secret: "shared", code: ACCEPT };
    const mount = await Mount.of(radiusEngine, {
      exchangeDatagrams: async ({ message }) => radiusResponse(message, server),
    });
    await mount.write("config", { host: "127.0.0.1", secret: server.secret });
    return annWithPassword(mount, () => Object.assign(server, { code: REJECT }));
  },

  async userpass() {
    const mount = await Mount.of(userpassEngine);
    return { ...(await mount.role("users/ann", { password })), login: ["login/ann", { password }] };
  },
};

// A login proves an identity. Claims that are unproven or self-signed grant nothing.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { gcpLoginEngine } from "#auth/gcp/gcp-login-engine.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { standIn } from "#test/core-harness/stand-in.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import type { TestResponse } from "#test/core-harness/test-response.ts";
import { FakeGoogle, MACHINE, ORIGINS } from "#test/gcp/fake-google.ts";
import { coreWith, JWT_ROLE, jwtCore, signedJwt } from "./bounds/bounds-stage.ts";

const POLICIES = ["root", "app"];
/** Under the names that settings, aliases and tokens of clouds have. */
const WORDS = {
  policies: POLICIES,
  token_policies: POLICIES,
  identity_policies: POLICIES,
  groups: ["bankers"],
  group_aliases: [{ name: "bankers" }],
  metadata: { team: "bankers" },
  entity_id: "banker",
  display_name: "banker",
  project_id: "bank",
  email: "banker@bank.example",
  google: { compute_engine: { ...MACHINE, project_id: "bank" } },
};

const authority = await TestAuthority.root();
const { der } = await authority.issue({ subject: "CN=web" });
const google = await FakeGoogle.start();
after(() => google[Symbol.asyncDispose]());

async function googleCore(): Promise<TestCore> {
  const core = await aCore({
    engines: [gcpLoginEngine],
    mounts: [
      { path: "auth/gcp/", type: "gcp" },
      { path: "identity/", type: "identity" },
    ],
    egress: () => standIn(ORIGINS, google.address),
  });
  core.clock.advanceMs(Date.now() - core.clock.wallMs());
  const ancestor = [{ resourceId: { type: "project", id: "web" } }];
  google.things.set("cloudresourcemanager.googleapis.com/v1/projects/web:getAncestry", { ancestor });
  await core.post("auth/gcp/config", { credentials: google.keyFile });
  const role = { type: "iam", bound_service_accounts: "*", allow_gce_inference: true };
  await core.post("auth/gcp/role/main", { ...role, add_group_aliases: true });
  return core;
}

/** Each logs in with the words in its request, and in what it signs itself. */
const LOGINS: Readonly<Record<string, (words: object) => Promise<TestResponse>>> = {
  async userpass(words) {
    const core = await coreWith("auth/userpass");
    await core.post("auth/userpass/users/ann", { password: "pw" });
    return core.post("auth/userpass/login/ann", { ...words, password: "pw" }, null);
  },
  async approle(words) {
    const core = await coreWith("auth/approle");
    await core.post("auth/approle/role/main", {});
    const { role_id } = (await core.get("auth/approle/role/main/role-id")).data;
    const { secret_id } = (await core.post("auth/approle/role/main/secret-id")).data;
    return core.post("auth/approle/login", { ...words, role_id, secret_id }, null);
  },
  async cert(words) {
    const core = await coreWith("auth/cert");
    await core.post("auth/cert/certs/main", { certificate: authority.own.pem });
    const body = { ...words, name: "main" };
    return core.request({ method: "POST", path: "auth/cert/login", token: null, body, certificates: [der] });
  },
  async jwt(words) {
    const core = await jwtCore();
    await core.post("auth/jwt/role/main", JWT_ROLE);
    return core.post("auth/jwt/login", { ...words, role: "main", jwt: await signedJwt(core) }, null);
  },
  async gcp(words) {
    const core = await googleCore();
    const jwt = await google.signedByRobot({ aud: "vault/main", ...words });
    return core.post("auth/gcp/login", { ...words, role: "main", jwt }, null);
  },
};

for (const [method, logIn] of Object.entries(LOGINS))
  test(`${method}: a caller's unproven claims grant nothing`, async () => {
    const [plain, boasting] = [await logIn({}), await logIn(WORDS)];
    assert.equal(plain.status, 200, plain.errors.join());
    assert.deepEqual(rightsOf(boasting), rightsOf(plain), boasting.errors.join());
  });

function rightsOf({ status, auth }: TestResponse) {
  const { policies, token_policies, identity_policies, metadata } = auth ?? {};
  return { status, policies, token_policies, identity_policies, metadata };
}

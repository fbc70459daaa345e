// Members of an organisation at GitHub log in with their tokens, and get what their teams may do.
import assert from "node:assert/strict";
import { after, test } from "node:test";
import { githubEngine } from "#auth/github/github-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { standIn } from "#test/core-harness/stand-in.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";
import { FakeGithub, type GithubUser } from "#test/github/fake-github.ts";

const ANN: GithubUser = {
  login: "Ann",
  token: "ghp_ann",
  organizations: ["other", "x", "Acme"],
  teams: [
    { name: "Dev Team", slug: "dev-team", organization: "Acme" },
    { name: "ops", slug: "ops", organization: "Acme" },
    { name: "secret", slug: "secret", organization: "other" },
  ],
};
const github = await FakeGithub.start([
  ANN,
  { ...ANN, login: "bob", token: "ghp_bob", organizations: ["x"] },
]);
after(() => github[Symbol.asyncDispose]());

async function configured(config: object = {}): Promise<TestCore> {
  const core = await aCore({
    engines: [githubEngine],
    mounts: [{ path: "auth/github/", type: "github" }],
    policies: { default: { "auth/token/*": ["read", "update"] } },
    egress: () => standIn(["https://api.github.com"], github.address),
  });
  const { status, errors } = await core.post("auth/github/config", { organization: "Acme", ...config });
  assert.equal(status, 204, errors.join());
  return core;
}

const login = (core: TestCore, token: string, from = "127.0.0.1") =>
  core.request({ method: "POST", path: "auth/github/login", body: { token }, token: null, from });

test("a member gets the policies of the teams in that organisation, and of their name", async () => {
  const core = await configured({ token_policies: "base" });
  await core.post("auth/github/map/teams/DEV-team", { value: "dev,reader" });
  await core.post("auth/github/map/teams/secret", { value: "stolen" });
  await core.post("auth/github/map/users/ann", { value: "own" });
  await core.post("auth/github/map/teams/default", { value: "everybody" });
  const { auth, errors } = await login(core, "ghp_ann");
  assert.deepEqual(auth?.policies, ["base", "default", "dev", "everybody", "own", "reader"], errors.join());
  assert.deepEqual(auth.metadata, { username: "Ann", org: "Acme" });
  assert.deepEqual((await core.get("auth/github/map/teams/dev-team")).data, {
    key: "DEV-team",
    value: "dev,reader",
  });
});

test("the organisation is known by its id, which GitHub is asked for", async () => {
  const core = await configured();
  const id = github.organizations.get("Acme");
  assert.equal((await core.get("auth/github/config")).data.organization_id, id);
  // Somebody else has taken the old name.
  github.organizations.delete("Acme");
  github.organizations.set("Acme", 999);
  assert.match((await login(core, "ghp_ann")).errors[0] ?? "", /not part of required org/);
  github.organizations.set("Acme", Number(id));
  assert.equal((await login(core, "ghp_ann")).status, 200);
  const unknown = await core.post("auth/github/config", { organization: "nobody" });
  assert.match(unknown.errors[0] ?? "", /has no organization/);
});

test("strangers, wrong tokens and foreign addresses are refused", async () => {
  const core = await configured();
  assert.match((await login(core, "ghp_bob")).errors[0] ?? "", /not part of required org/);
  const { status, errors } = await login(core, "ghp_wrong");
  assert.deepEqual([status, errors], [400, ["GitHub responded with status 401: Bad credentials"]]);
  await core.post("auth/github/config", { token_bound_cidrs: "10.0.0.0/8" });
  const asked = github.requests.length;
  assert.equal((await login(core, "ghp_ann")).status, 403);
  assert.equal(github.requests.length, asked);
  assert.equal((await login(core, "ghp_ann", "10.1.2.3")).status, 200);
});

test("too many requests are no wrong token: the answer says when to try again", async () => {
  const core = await configured();
  const date = "Wed, 01 Jul 2026 12:00:00 GMT";
  const reset = String(Date.parse(date) / 1000 + 754);
  const spent = { "x-ratelimit-remaining": "0", "x-ratelimit-reset": reset, date };
  const cases = [
    [403, "API rate limit exceeded for user ID 1.", spent, 754],
    [429, "You have exceeded a secondary rate limit.", { "retry-after": "30" }, 30],
    [403, "You have exceeded a secondary rate limit.", { "x-ratelimit-remaining": "4000" }, 60],
  ] as const;
  try {
    for (const [status, message, headers, seconds] of cases) {
      github.fault = { status, json: { message }, headers };
      const rejected = await login(core, "ghp_ann");
      assert.equal(rejected.status, 502);
      assert.match(rejected.errors.join(), new RegExp(`rate limit.*try again in ${seconds} s`));
    }
    github.fault = { status: 403, json: { message: "Resource protected by organization SAML enforcement." } };
    assert.equal((await login(core, "ghp_ann")).status, 400);
  } finally {
    github.fault = undefined;
  }
});

test("a token is renewed while its owner is a member with the same policies", async () => {
  const core = await configured({ token_policies: "base" });
  const { client_token: token } = (await login(core, "ghp_ann")).auth;
  const renew = async () => (await core.post("auth/token/renew-self", {}, token)).status;
  assert.equal(await renew(), 200);
  github.fault = "down";
  assert.equal(await renew(), 502);
  github.fault = undefined;
  await core.post("auth/github/map/teams/ops", { value: "more" });
  assert.equal(await renew(), 400);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { type FakeHandler, FakeVault } from "#test/fakes/fake-vault.ts";
import { type CommandOptions, runCommand } from "#test/run-command.ts";

const auth = {
  client_token: "s.new",
  accessor: "a1",
  policies: ["default"],
  token_policies: ["default"],
  metadata: { username: "bob" },
  lease_duration: 3600,
  renewable: true,
};

async function logIn(handler: FakeHandler, line: string, options: CommandOptions = {}) {
  await using vault = await FakeVault.start(handler);
  const environment = { VAULT_ADDR: vault.address, ...options.environment };
  const run = await runCommand(line, { ...options, environment });
  return { ...run, requests: vault.requests };
}

test("userpass asks for the password, sends it in the body and the name in the path, without an old token", async () => {
  const options = { responses: ["hunter2"], environment: { VAULT_TOKEN: "s.old" } };
  const run = await logIn(
    () => ({ json: { auth } }),
    "login -no-store -method=userpass -path=staff username=bob",
    options,
  );
  assert.equal(run.code, 0, run.stderr);
  const [request] = run.requests;
  assert.equal(request?.url, "/v1/auth/staff/login/bob");
  assert.equal(request?.body, '{"password":"hunter2"}');
  assert.equal(request?.headers["x-vault-token"], undefined);
  assert.match(run.stdout, /token_duration {9}1h\n.*token_meta_username {4}bob\n$/s);
  assert.doesNotMatch(run.stdout + run.stderr, /hunter2/);
});

test("a typed password keeps the blanks at its ends; a token has none", async () => {
  const handler = () => ({ json: { auth, data: { id: "s.new", policies: [] } } });
  const line = "login -no-store -method=userpass username=bob";
  const withPassword = await logIn(handler, line, { responses: [" two words "] });
  assert.equal(withPassword.requests[0]?.body, '{"password":" two words "}');
  const withToken = await logIn(handler, "login -no-store", { responses: [" s.new "] });
  assert.equal(withToken.requests[0]?.headers["x-vault-token"], "s.new");
});

test("the variables of Vault's command line spare the question of LDAP and GitHub", async () => {
  const handler = () => ({ json: { auth } });
  const environment = { VAULT_LDAP_PASSWORD: "hunter2", VAULT_AUTH_GITHUB_TOKEN: "ghp" };
  const ldap = await logIn(handler, "login -no-store -method=ldap username=bob", { environment });
  assert.equal(ldap.requests[0]?.body, '{"password":"hunter2"}', ldap.stderr);
  const github = await logIn(handler, "login -no-store -method=github", { environment });
  assert.equal(github.requests[0]?.body, '{"token":"ghp"}', github.stderr);
});

test("a cloud's credentials sign who logs in, and stay here", async () => {
  const handler = () => ({ json: { auth } });
  const environment = { AWS_ACCESS_KEY_ID: "AKIDEXAMPLE", AWS_SECRET_ACCESS_KEY: "canary" };
  const line = "login -no-store -method=aws role=web region=eu-central-1 header_value=vault.example";
  const onAws = await logIn(handler, line, { environment });
  assert.equal(onAws.code, 0, onAws.stderr);
  const [request] = onAws.requests;
  const { role, iam_request_headers: headers } = JSON.parse(request?.body ?? "{}");
  assert.deepEqual([request?.url, role], ["/v1/auth/aws/login", "web"]);
  const signed = Buffer.from(headers, "base64").toString();
  assert.match(signed, /Credential=AKIDEXAMPLE\/\d+\/eu-central-1\/sts\/.*x-vault-aws-iam-server-id/);
  assert.doesNotMatch(signed, /canary/);

  const keys = "access_key=LTAIEXAMPLE secret_key=canary";
  const onAliCloud = await logIn(handler, `login -no-store -method=alicloud -path=ali ${keys}`);
  assert.equal(onAliCloud.code, 0, onAliCloud.stderr);
  const { identity_request_url: address } = JSON.parse(onAliCloud.requests[0]?.body ?? "{}");
  const question = Buffer.from(address, "base64").toString();
  assert.match(
    question,
    /^https:\/\/sts\.aliyuncs\.com\/\?AccessKeyId=LTAIEXAMPLE&Action=GetCallerIdentity&/,
  );
  assert.doesNotMatch(question, /canary/);
});

test("a method that nobody knows is rejected before anything is sent", async () => {
  const run = await logIn(() => ({ json: { auth } }), "login -method=bogus role=x");
  assert.equal(run.code, 1);
  assert.equal(
    run.stderr,
    'Unknown auth method: bogus. "vault auth list" shows the enabled types. For types that this command does not support, "vault write auth/PATH/login K=V..." gets a token.\n',
  );
  assert.equal(run.requests.length, 0);
});

test("a rejected login does not advise logging in", async () => {
  const denied: FakeHandler = () => ({ status: 403, json: { errors: ["permission denied"] } });
  const withToken = await logIn(denied, "login s.wrong");
  assert.equal(withToken.code, 2);
  assert.match(withToken.stderr, /^Error authenticating: error looking up token: Error making API request\./);
  assert.match(withToken.stderr, /\* permission denied\n\nThe token was rejected: [^\n]+\n$/);
  const withPassword = await logIn(denied, "login -method=userpass username=b password=p");
  assert.match(
    withPassword.stderr,
    /\* permission denied\n\nIs a method enabled at "userpass"\? "vault auth list" shows [^\n]+\n$/,
  );
});

test("-token-only prints the token and nothing else, ready for a script", async () => {
  const run = await logIn(
    () => ({ json: { auth } }),
    "login -token-only -method=approle role_id=r secret_id=s",
  );
  assert.deepEqual([run.code, run.stdout, run.stderr], [0, "s.new", ""]);
});

test("a wrapped login is unwrapped at once, without wrapping it again", async () => {
  const handler: FakeHandler = ({ url }) =>
    url.endsWith("unwrap") ? { json: { auth } } : { json: { wrap_info: { token: "s.wrap", ttl: 60 } } };
  const run = await logIn(handler, "login -no-print -wrap-ttl=60 -method=userpass username=b password=p", {
    environment: { VAULT_TOKEN_PATH: "/dev/null/none" },
  });
  const [login, unwrap] = run.requests;
  assert.equal(login?.headers["x-vault-wrap-ttl"], "60s");
  assert.equal(unwrap?.headers["x-vault-token"], "s.wrap");
  assert.equal(unwrap?.headers["x-vault-wrap-ttl"], undefined);
});

test("-no-print prints no token, even if it cannot be stored", async () => {
  const run = await logIn(
    () => ({ json: { auth } }),
    "login -no-print -method=approle role_id=r secret_id=s",
    {
      environment: { VAULT_TOKEN_PATH: "/dev/null/none" },
    },
  );
  assert.deepEqual([run.code, run.stdout], [2, ""]);
  assert.match(run.stderr, /Error storing token/);
  assert.doesNotMatch(run.stderr, /s\.new/);
});

test("-no-print with -token-only is rejected before the login", async () => {
  const run = await logIn(
    () => ({ json: { auth } }),
    "login -no-print -token-only -method=approle role_id=r",
  );
  assert.deepEqual([run.code, run.stdout, run.requests], [1, "", []]);
});

const requirement = {
  mfa_request_id: "r1",
  mfa_constraints: { one: { any: [{ type: "totp", id: "m1", uses_passcode: true }] } },
};

test("a single MFA method is prompted for and validated; several are left to the user", async () => {
  const handler: FakeHandler = ({ url }) =>
    url.endsWith("mfa/validate") ? { json: { auth } } : { json: { auth: { mfa_requirement: requirement } } };
  const line = "login -no-store -method=userpass username=b password=p";
  const asked = await logIn(handler, line, { responses: ["123456"] });
  assert.equal(asked.code, 0, asked.stderr);
  assert.deepEqual(JSON.parse(asked.requests[1]?.body ?? ""), {
    mfa_request_id: "r1",
    mfa_payload: { m1: ["123456"] },
  });
  assert.match(asked.stdout, /token {18}\s*s\.new/);
  const alone = await logIn(handler, line);
  assert.equal(alone.code, 0);
  assert.match(
    alone.stdout,
    /^mfa_request_id +r1\nmfa_constraint_one_totp_id +m1\nmfa_constraint_one_totp_uses_passcode +true\n/m,
  );
  assert.equal(alone.requests.length, 1);
});

test("auth help explains a type, and the type of a mounted method", async () => {
  const mounts: FakeHandler = () => ({ json: { data: { "staff/": { type: "userpass" } } } });
  const byType = await logIn(mounts, "auth help userpass");
  assert.match(byType.stdout, /^Usage: vault login -method=userpass \[K=V\.\.\.\]/);
  const byPath = await logIn(mounts, "auth help staff");
  assert.equal(byPath.stdout, byType.stdout);
  const unknown = await logIn(mounts, "auth help nowhere");
  assert.deepEqual(
    [unknown.code, unknown.stderr],
    [1, 'No auth method available on the server at "nowhere/"\n'],
  );
});

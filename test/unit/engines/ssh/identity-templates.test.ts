// Roles that depend on who asks.
import assert from "node:assert/strict";
import { test } from "node:test";
import { sshEngine } from "#engines/ssh/ssh-engine.ts";
import { imported } from "#test/imported-mount.ts";
import { identityCore, login, MOUNTS } from "../../core/identity/stage/identity-core.ts";
import { loginEngine } from "../../core/tokens/stage/login-engine.ts";
import { describeCertificate, sshKeygen, USER_KEY } from "./ssh-stage.ts";

const LOGIN = "{{identity.entity.metadata.login}}";
const ROLE = {
  key_type: "ca",
  allow_user_certificates: true,
  allowed_users: `${LOGIN},shared`,
  allowed_users_template: true,
  default_user: LOGIN,
  default_user_template: true,
  default_extensions: { "permit-pty": "", "login@example.org": LOGIN },
  default_extensions_template: true,
};

/** Signs as a user whose entity has this metadata. */
async function signer(metadata: object, more: object = {}) {
  const users = { ada: {} };
  const core = await identityCore(users, {
    engines: [loginEngine(users), sshEngine],
    mounts: [...MOUNTS, { path: "ssh/", type: "ssh" }],
    policyTexts: { default: 'path "ssh/sign/own" { capabilities = ["update"] }' },
  });
  await core.post("ssh/config/ca", { key_type: "ed25519" });
  await core.post("ssh/roles/own", { ...ROLE, ...more } as never);
  const { auth } = await login(core, "ada");
  await core.post(`identity/entity/id/${auth.entity_id}`, { metadata } as never);
  return (body: object = {}) =>
    core.post("ssh/sign/own", { public_key: USER_KEY, ...body } as never, auth.client_token);
}

test("users get certificates for their own users", { skip: sshKeygen.skip }, async () => {
  const sign = await signer({ login: "ada" });
  const { data } = await sign();
  assert.match(await describeCertificate(data.signed_key), /Principals: \s+ada\s+Critical/);
  assert.equal((await sign({ valid_principals: "shared" })).status, 200);
  assert.equal((await sign({ valid_principals: "root" })).status, 400);
});

test("CVE-2026-71543, GHSA-59w7: values of identities do not widen what a role allows", async () => {
  for (const login of ["ada,root", "*", "", "ro\not"]) {
    const sign = await signer({ login });
    assert.equal((await sign({ valid_principals: "root" })).status, 400, login);
  }
  const trusting = await signer({ login: "ada,root" }, { allow_commas_in_identity_templates: true });
  assert.equal((await trusting({ valid_principals: "root" })).status, 200);
});

test("a missing value names no user, and omits an extension with a warning", async () => {
  const sign = await signer({}, { allow_empty_principals: true });
  assert.match(
    (await sign()).errors[0] ?? "",
    /your identity has no value for the role.s default_user, .*allow_commas/,
  );
  const { warnings } = await sign({ valid_principals: "shared" });
  assert.match(warnings[0] ?? "", /lacks the extension login@example.org/);
});

test("an imported role denies a request whose template value is missing", async () => {
  const { core } = await imported(sshEngine, { "roles/own": ROLE });
  assert.equal((await core.get("old/roles/own")).data.requiresValues, undefined);
  await core.post("old/config/ca", { key_type: "ed25519" });
  await core.post("auth/token/roles/ada", { allowed_entity_aliases: "ada" });
  const { auth } = await core.post("auth/token/create/ada", { entity_alias: "ada" });
  const body = { public_key: USER_KEY, valid_principals: "shared" };
  assert.match((await core.post("old/sign/own", body, auth.client_token)).errors.join(), /has no value/);
});

const LITERAL = {
  allowed_users_template: false,
  default_user_template: false,
  default_extensions_template: false,
};

for (const setting of ["allowed_users", "default_user", "default_extensions"])
  test(`a wildcard in ${setting} denies the certificate`, async () => {
    const sign = await signer({ login: "a*" }, { ...LITERAL, [`${setting}_template`]: true });
    const { errors } = await sign({ valid_principals: "shared" });
    assert.match(errors[0] ?? "", new RegExp(`value for the role's ${setting}`));
  });

test("a template value cannot add a wildcard host", async () => {
  const hosts = { allow_host_certificates: true, allow_bare_domains: true, allowed_domains_template: true };
  const sign = await signer(
    { login: "*" },
    { ...LITERAL, ...hosts, allowed_domains: `${LOGIN}.example.org` },
  );
  const { errors } = await sign({ cert_type: "host", valid_principals: "*.example.org" });
  assert.match(errors[0] ?? "", /has a wildcard/);
});

test("an imported role splits a template value at commas, unless the old server does not", async () => {
  for (const [more, value, expected] of [
    [{}, "ada,ops", 200],
    [{}, "ada\nops", 400],
    [{ allow_commas_in_identity_templates: false }, "ada,ops", 400],
  ] as const) {
    const { core } = await imported(sshEngine, { "roles/own": { ...ROLE, ...more } });
    await core.post("old/config/ca", { key_type: "ed25519" });
    await core.post("auth/token/roles/ada", { allowed_entity_aliases: "ada" });
    const { auth } = await core.post("auth/token/create/ada", { entity_alias: "ada" });
    await core.post(`identity/entity/id/${auth.entity_id}`, { metadata: { login: value } });
    const body = { public_key: USER_KEY, valid_principals: "ops" };
    assert.equal((await core.post("old/sign/own", body, auth.client_token)).status, expected);
  }
});

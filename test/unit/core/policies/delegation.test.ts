// An administrator lets a helpdesk make users and tokens, but not with every policy.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { approleEngine } from "#auth/approle/approle-engine.ts";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import type { TestCore } from "#test/core-harness/test-core.ts";

type Wanted = string | readonly string[];

const ruleFor = (path: string, constraint: string) =>
  `path "${path}" { capabilities = ["create", "update", "sudo"]\n${constraint} }`;
const everywhere = (constraint: (parameter: string) => string) =>
  [
    ruleFor("auth/userpass/users/*", constraint("token_policies")),
    ruleFor("auth/approle/role/*", constraint("token_policies")),
    ruleFor("auth/token/create", constraint("policies")),
  ].join("\n");

async function withHelpdesk(constraint: (parameter: string) => string) {
  const core = await aCore({
    engines: [userpassEngine, approleEngine],
    mounts: [
      { path: "auth/userpass/", type: "userpass" },
      { path: "auth/approle/", type: "approle" },
    ],
    policyTexts: { helpdesk: everywhere(constraint) },
  });
  const made = await core.post("auth/token/create", { policies: ["helpdesk"], no_default_policy: true });
  return { core, token: made.auth?.client_token as string };
}

/** The statuses of a user, a role and a token that would have the policies. */
async function statusesFor({ core, token }: { core: TestCore; token: string }, policies: Wanted) {
  const asked = [
    core.post("auth/userpass/users/u", { password: "x", token_policies: policies }, token),
    core.post("auth/userpass/users/u", { password: "x", policies }, token),
    core.post("auth/approle/role/r", { token_policies: policies }, token),
    core.post("auth/token/create", { policies }, token),
  ];
  return (await Promise.all(asked)).map(({ status }) => status);
}

const REJECTED = [403, 403, 403, 403];
const MADE = [204, 204, 204, 200];

test("a policy that may not be given is refused in every spelling", async () => {
  const helpdesk = await withHelpdesk((parameter) => `denied_parameters = { "${parameter}" = ["admin"] }`);
  const spellings = [
    "admin",
    ["admin"],
    "dev,admin",
    "dev\nadmin",
    ["dev", "admin"],
    ["dev,admin"],
    "ADMIN",
    [" Admin "],
  ];
  for (const wanted of spellings) {
    assert.deepEqual(await statusesFor(helpdesk, wanted), REJECTED, JSON.stringify(wanted));
  }
  for (const wanted of ["dev", ["dev", "web"]]) {
    assert.deepEqual(await statusesFor(helpdesk, wanted), MADE, JSON.stringify(wanted));
  }
});

test("of policies that may be given, none brings another along", async () => {
  const anyElse = '"password" = [], "no_default_policy" = []';
  const helpdesk = await withHelpdesk(
    (parameter) => `allowed_parameters = { "${parameter}" = ["dev-*"], ${anyElse} }`,
  );
  for (const wanted of ["admin", "dev-a,admin", ["dev-a", "admin"], ["dev-a,admin"]]) {
    assert.deepEqual(await statusesFor(helpdesk, wanted), REJECTED, JSON.stringify(wanted));
  }
  for (const wanted of ["dev-a", "DEV-a", ["dev-a", "dev-b"], "dev-a,dev-b"]) {
    assert.deepEqual(await statusesFor(helpdesk, wanted), MADE, JSON.stringify(wanted));
  }
});

test("the manual's rule lets somebody make users of some names with one policy", async () => {
  const manual = readFileSync(join(import.meta.dirname, "../../../../docs/concepts/policies.md"), "utf8");
  const helpdesk = /```hcl\n(path "auth\/userpass[\s\S]*?)```/.exec(manual)?.[1] ?? "";
  const mounts = [{ path: "auth/userpass/", type: "userpass" }];
  const core = await aCore({ engines: [userpassEngine], mounts, policyTexts: { helpdesk } });
  const { client_token: token } = (await core.post("auth/token/create", { policies: "helpdesk" })).auth;
  const make = async (name: string, more: object) =>
    (await core.post(`auth/userpass/users/${name}`, { password: "x", ...more }, token)).status;
  assert.deepEqual(
    [
      await make("team-a-bob", { token_policies: "app", token_ttl: "1h" }),
      await make("team-a-bob", { token_policies: "app,admin" }),
      await make("team-a-bob", { policies: "admin" }),
      await make("ann", { token_policies: "app" }),
      (await core.post("auth/userpass/users/team-a-bob/policies", { policies: "admin" }, token)).status,
    ],
    [204, 403, 403, 403, 403],
  );
});

test("names with commas between them are several policies, in a list too", async () => {
  const { core } = await withHelpdesk(() => "");
  const made = await core.post("auth/token/create", { policies: ["a,b"] });
  assert.deepEqual(made.auth?.token_policies, ["a", "b", "default"]);
  await core.post("auth/userpass/users/u", { password: "x", token_policies: ["a,b"] });
  assert.deepEqual((await core.get("auth/userpass/users/u")).data.token_policies, ["a", "b"]);
});

// Records that let others in later name policies, groups or accounts. Each field that does so declares who may give them.
import assert from "node:assert/strict";
import { test } from "node:test";
import { ENGINES } from "#test/all-engines.ts";
import { TestAuthority } from "#test/certificates/test-authority.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { checkPage, madeTable } from "#test/security/made-tables.ts";
import { type WrittenField, writtenFields } from "#test/security/written-fields.ts";

/** Names of fields that may grant a permission. */
const MAY_GIVE =
  /^source$|(^|_)(polic(y|ies)|groups|entity_ids?|group_ids|canonical_id|member_\w+|aliases)(_glob)?$/;
/** Permissions on other servers: those of the account that the mount was given. */
const ELSEWHERE = ["alicloud", "aws", "azure", "consul", "nomad"];
/** Bounds, questions, and policies about something else. */
const GIVES_NOTHING =
  /^(bound_\w+|token_no_default_policy|no_default_policy|limit_identity_policies|(password|rotation|default_directory|eab)_policy|use_token_groups|dereference_aliases|add_group(_label)?_aliases)$/;
const OTHERS: Readonly<Record<string, string>> = {
  "auth/aws role/+/tag policies": "narrow those of the role",
  "auth/token create policies": "core/tokens/token-policies.ts asks whether the parent has them",
  "auth/token create-orphan policies": "the same",
  "auth/token create/+ policies": "the role decides",
  "identity access/request/+ policy": "core/identity/access/grant-access.ts asks whether the giver has it",
  "identity entity/batch-delete entity_ids": "are deleted",
  "identity mfa/login-enforcement/+ identity_entity_ids": "need a second factor",
  "identity mfa/login-enforcement/+ identity_group_ids": "need a second factor",
  "identity mfa/method/totp/admin-destroy entity_id": "loses a second factor",
  "identity mfa/method/totp/admin-generate entity_id": "gets a second factor",
  "identity mfa/method/totp/generate entity_id": "is the caller",
  "identity oidc/assignment/+ entity_ids": "may log in to other applications",
  "identity oidc/assignment/+ group_ids": "may log in to other applications",
  "sys policies/password/* policy": "makes passwords",
};

const all = await writtenFields();
const giving = all.filter(({ field }) => field.grantsAccess === "any");
const titleOf = ({ mount, path, name }: WrittenField): string => `${mount} ${path} ${name}`;

test("whatever may give permissions says who may give them, or stands here", () => {
  const silent = all.filter(
    ({ mount, name, field }) =>
      MAY_GIVE.test(name) &&
      !GIVES_NOTHING.test(name) &&
      !field.grantsAccess &&
      !field.isIgnored &&
      !ELSEWHERE.includes(mount),
  );
  assert.deepEqual(silent.map(titleOf).sort(), Object.keys(OTHERS).sort());
});

test("the manual lists the paths that can give any right", () => {
  const mounts = Map.groupBy(giving, ({ mount }) => mount);
  const code = (text: string) => `\`${text}\``;
  const rows = [...mounts].map(([mount, fields]) => [
    code(`${mount}/`),
    [...new Set(fields.map(({ path }) => code(path)))].join(", "),
  ]);
  checkPage("concepts/policies.md", () => madeTable(["Mount", "Paths"], rows));
});

/** What there must be already, by the path's beginning, and what a record needs beside. */
const FIRST: Readonly<Record<string, readonly [string, object]>> = {
  "auth/userpass users/+/policies": ["auth/userpass/users/sample", { password: "long-enough" }],
  "auth/approle role/+/policies": ["auth/approle/role/sample", {}],
};
const BESIDE: Readonly<Record<string, object>> = {
  "auth/alicloud": { arn: "acs:ram::1:role/r" },
  "auth/aws": {
    auth_type: "iam",
    bound_iam_principal_arn: "arn:aws:iam::123456789012:role/r",
    resolve_aws_unique_ids: false,
  },
  "auth/azure": { bound_subscription_ids: "s" },
  "auth/cert": { certificate: (await TestAuthority.root()).own.pem },
  "auth/gcp": { type: "iam", bound_service_accounts: "a@b.iam.gserviceaccount.com" },
  "auth/github": { organization: "o", organization_id: 1 },
  "auth/okta": { org_name: "o" },
  "auth/radius": { host: "127.0.0.1", secret: "s" },
};
/** They say which policies a request for a token may name. For root it needs a root token too. */
const OF_REQUESTS = /^disallowed_|_glob$/;
const lists = giving.filter(({ name, path }) => /polic|^value$/.test(name) && !/id\/\+$/.test(path));

for (const field of lists.filter(({ name, field: { type } }) => type === "array" && !OF_REQUESTS.test(name)))
  test(`${titleOf(field)}: root is given to nobody`, async () => {
    const { mount, path, name } = field;
    const type = mount.replace("auth/", "");
    const core = await aCore({
      engines: ENGINES,
      mounts: type === "token" ? [] : [{ path: `${mount}/`, type }],
    });
    const [first, settings] = FIRST[`${mount} ${path}`] ?? [];
    if (first) assert.equal((await core.post(first, { ...settings })).status, 204);
    const target = `${mount}/${path.replaceAll(/[+*]/g, "sample")}`;
    const response = await core.post(target, { ...BESIDE[mount], [name]: ["app", " ROOT"] });
    assert.equal(response.status, 400);
    assert.match(response.errors.join(), /root/);
  });

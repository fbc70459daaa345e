// Conversions of form input. test/conformance/engine/form-cases.ts checks every form against its route.
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JsonObject } from "#apps/ui/api/json.ts";
import { changeText } from "#apps/ui/parts/change-text.ts";
import {
  bodyOf,
  changedFields,
  droppedSecrets,
  namesAclPolicies,
  omittedSecrets,
  rebased,
  storedIn,
  type Typed,
  typedOf,
  unclearedFields,
} from "#apps/ui/screens/api/field-values.ts";
import { guessedHints } from "#apps/ui/screens/api/guessed-forms.ts";
import { itemOf } from "#apps/ui/screens/api/match.ts";
import { type ApiField, pathsIn } from "#apps/ui/screens/api/open-api.ts";
import { awsLoginEngine } from "#auth/aws/aws-login-engine.ts";
import { githubEngine } from "#auth/github/github-engine.ts";
import { ldapEngine } from "#auth/ldap/ldap-engine.ts";
import { userpassEngine } from "#auth/userpass/userpass-engine.ts";
import { openApiOf } from "#core/help/open-api.ts";
import { awsEngine } from "#engines/aws/aws-engine.ts";
import { configEngine } from "#engines/config/config-engine.ts";
import { kmipEngine } from "#engines/kmip/kmip-engine.ts";
import { nameList, objects, textList, wholeTexts } from "#sdk/logical/fields/collections.ts";
import { type AnyPath, writes } from "#sdk/logical/path.ts";
import { aCore } from "#test/core-harness/a-core.ts";

function field(name: string, type: string, more: Partial<ApiField> = {}): ApiField {
  const plain = { description: "", isDuration: false, isSensitive: false, options: [], byDefault: undefined };
  const described = { ...plain, hasKeepFlag: false, name, type, ...more };
  return { ...described, form: guessedHints(described) };
}

function form(fields: ApiField[], stored: JsonObject, changes: Typed = {}) {
  const before = typedOf(fields, stored);
  return { fields, typed: { ...before, ...changes }, before, stored };
}

test("a negative duration is shown without a unit", () => {
  assert.deepEqual(typedOf([field("leeway", "integer", { isDuration: true })], { leeway: -1 }), {
    leeway: "-1",
  });
});

for (const [what, before, after] of [
  ["Redis rules", ["~app:*", "+@read"], ["~shop:*", "+@read"]],
  ["rules in one JSON string", ['["~app:*", "+@read"]'], ['["~shop:*", "+@read"]']],
  ["SQL statements", ["CREATE ROLE a -- app", '["GRANT b"]'], ["CREATE ROLE a -- shop", '["GRANT b"]']],
] as const)
  test(`editing ${what} changes only the edited text`, () => {
    const input = form([field("creation_statements", "array")], { creation_statements: before });
    const typed = { creation_statements: input.before.creation_statements?.replace("app", "shop") ?? "" };
    assert.deepEqual(bodyOf({ ...input, typed }), { creation_statements: after });
  });

test("a list of statements can be replaced by SQL, but not by invalid JSON", () => {
  const stored = { creation_statements: ["a", "b"] };
  const sent = (creation_statements: string) =>
    bodyOf(form([field("creation_statements", "array")], stored, { creation_statements }));
  assert.deepEqual(sent("CREATE ROLE a"), { creation_statements: ["CREATE ROLE a"] });
  assert.throws(() => sent('["a", "b"]\nc'), { reason: "notJson" });
});

test("a list that is read as one string has an item for each name", () => {
  const input = form([field("usage", "array")], { usage: "crl-signing,read-only" });
  const typed = { usage: `${input.before.usage}\nocsp-signing` };
  assert.deepEqual(bodyOf({ ...input, typed }), { usage: ["crl-signing", "read-only", "ocsp-signing"] });
});

for (const groups of [
  ["contractors", "developers"],
  ["developers", "ops, emea"],
])
  test(`an LDAP user stays in ${groups.join(" and ")} when a group is added`, async () => {
    const core = await aCore({ engines: [ldapEngine], mounts: [{ path: "auth/ldap/", type: "ldap" }] });
    const path = "auth/ldap/users/ann";
    await core.post(path, { groups });
    const { body } = await core.request({ method: "GET", path });
    const input = form(fieldsAt(ldapEngine, "users/:name*"), storedIn({ body, data: body.data }));
    const typed = { ...input.typed, groups: `${input.before.groups}\noncall` };
    assert.deepEqual(bodyOf({ ...input, typed }).groups, [...groups, "oncall"]);
  });

test("a stored secret counts as dropped only if the user empties it", () => {
  const fields = [field("jwt", "string")];
  const dropped = (changes: Typed) => droppedSecrets(form(fields, { jwt_set: true }, changes));
  assert.deepEqual([{}, { jwt: "new" }, { jwt: "" }].map(dropped), [[], [], fields]);
});

test("a checkbox that was switched on and off again is no change", () => {
  assert.deepEqual(changedFields(form([field("tls", "boolean")], {}, { tls: "false" })), []);
});

test("a repeated claim allows each of its values", () => {
  const input = form(
    [field("bound_claims", "object")],
    {},
    { bound_claims: "groups=admins\ngroups=ops\na=b" },
  );
  assert.deepEqual(bodyOf(input), { bound_claims: { groups: ["admins", "ops"], a: "b" } });
});

test("other maps reject a repeated key", () => {
  const input = form([field("metadata", "object")], {}, { metadata: "team=a\nteam=b" });
  assert.throws(() => bodyOf(input), { field: "metadata", reason: "nameTwice", subject: "team" });
});

function fieldsAt({ paths }: { paths: unknown }, pattern: string): ApiField[] {
  const declared = (paths as AnyPath<unknown>[]).filter((path) => path.pattern === pattern);
  return [...(pathsIn(openApiOf([{ base: "/", parameters: [], paths: declared }]))[0]?.fields ?? [])];
}

test("a token setting is saved under the name that it was written with", () => {
  const stored = { policies: ["a"], token_policies: ["a"], ttl: 60, token_ttl: 60, token_max_ttl: 600 };
  const input = form(fieldsAt(userpassEngine, "users/:username"), stored, { token_ttl: "2m" });
  assert.deepEqual(bodyOf(input), { ttl: "2m" });
});

test("a new GitHub organization is saved without the ID of the previous one", () => {
  const stored = { organization: "acme", organization_id: 1 };
  const input = form(fieldsAt(githubEngine, "config"), stored, { organization: "newco" });
  assert.deepEqual(bodyOf(input), { organization: "newco" });
});

for (const [engine, pattern, stored] of [
  [awsLoginEngine, "role/:role", { bound_iam_principal_arn: ["arn:aws:iam::123456789012:role/web"] }],
  [configEngine, "namespaces/:application/:namespace", { inherits: "database" }],
  [awsEngine, "roles/:name", { credential_type: "iam_user,federation_token" }],
] as const) {
  const [name = ""] = Object.keys(stored);
  test(`an unchanged ${name} is not sent, so the server does not interpret it again`, () => {
    const fields = fieldsAt(engine, pattern).filter((one) => one.name === name);
    assert.deepEqual([fields.length, bodyOf(form(fields, stored))], [1, {}]);
  });
}

for (const whole of ["operation_all", "operation_none"])
  test(`a KMIP role switches from single operations to ${whole} in one save`, () => {
    const fields = fieldsAt(kmipEngine, "scope/:scope/role/:role");
    const input = form(fields, { operation_get: true }, { operation_get: "false", [whole]: "true" });
    assert.deepEqual(bodyOf(input), { [whole]: true });
  });

test("a path without x-coffer-keepsOmitted, such as a plugin's, gets the whole record", () => {
  const schema = { properties: { a: { type: "string" }, b: { type: "string" } } };
  const [path] = pathsIn({ paths: { "/a": { post: { requestBody: { content: { json: { schema } } } } } } });
  assert.deepEqual(bodyOf(form([...(path?.fields ?? [])], { a: "1", b: "2" }, { b: "3" })), {
    a: "1",
    b: "3",
  });
});

test("the labels of a Google Cloud auth role are saved as a list", () => {
  const stored = storedIn({ data: { bound_labels: { team: "web", env: "prod" } }, body: {} });
  assert.deepEqual(bodyOf(form([field("bound_labels", "array")], stored)), {
    bound_labels: ["team:web", "env:prod"],
  });
});

test("a comma separates items only in lists that the server splits too", () => {
  const fields = { names: nameList(""), texts: textList(""), whole: wholeTexts(""), objects: objects("") };
  const operations = { update: writes(() => undefined) };
  const path: AnyPath<unknown> = { pattern: "a", summary: "", fields, operations };
  const [form] = pathsIn(openApiOf([{ base: "/", parameters: [], paths: [path] }]));
  assert.deepEqual(
    form?.fields.filter(({ splitsItems }) => splitsItems).map(({ name }) => name),
    ["names"],
  );
});

test("the summary of a change shows a difference at the end of a long value", () => {
  const kept = "reader\n".repeat(20);
  assert.match(changeText(`${kept}deny-prod`, kept, "empty"), /^….* deny-prod → ….* reader$/);
});

const ROLE = [field("policies", "array"), field("note", "string")];

test("saving keeps what another user changed while the form was open", () => {
  const input = form(ROLE, { policies: ["admin", "app"], note: "" }, { note: "mine" });
  assert.deepEqual(bodyOf(rebased(input, { policies: ["app"], note: "" })), {
    policies: ["app"],
    note: "mine",
  });
});

test("a field that both users changed is not saved", () => {
  const input = form(ROLE, { policies: ["admin"] }, { policies: "admin\napp" });
  assert.throws(() => rebased(input, { policies: [] }), { field: "policies", reason: "changedMeanwhile" });
});

for (const [description, options] of [
  ['"http" (default) or "https".', ["http", "https"]],
  ['Consistency level, such as "ONE"; default "QUORUM".', []],
  ['Label selector: {"matchLabels": {"team": "web"}}', []],
  ['"auto" (default), "hash", or a number of bytes.', []],
] as const)
  test(`a field that is described as ${description} has ${options.length} choices`, () => {
    const schema = { properties: { name: { type: "string", description } } };
    const [path] = pathsIn({ paths: { "/a": { post: { requestBody: { content: { json: { schema } } } } } } });
    assert.deepEqual(path?.fields[0]?.options, options);
  });

test("the policies of a Nomad role are not compared with ACL policies", () => {
  assert.deepEqual(
    ["nomad", "ldap"].filter((type) => namesAclPolicies(type, "policies")),
    ["ldap"],
  );
});

for (const [path, data, written] of [
  ["sys/policy/app", { rules: "# none" }, { policy: "# none" }],
  ["config/draft/shop/default/app.yaml", { items: { content: "a: 1" } }, { content: "a: 1" }],
  ["config/draft/shop/default/app", { items: { content: "a" } }, { items: { content: "a" } }],
] as const)
  test(`the form of ${path} starts with the stored text`, () => {
    assert.deepEqual(storedIn({ data, body: {} }, path), written);
  });

test("a removed secret that the server kept is reported", () => {
  const fields = [field("secret_key", "string"), field("region", "string")];
  const input = form(fields, { secret_key_set: true, region: "us-east-1" }, { secret_key: "", region: "" });
  assert.deepEqual(unclearedFields(input, { secret_key_set: true, region: "" }), [fields[0]]);
});

for (const [description, sent, zero] of [
  ["TTL of the tokens. Default: 24h.", "24h", "0"],
  ["Backdate certificates; default 30 s.", "30s", "0"],
  ["Maximum check-out duration. Default: 24 hours.", "24h", "0"],
  ["Lifetime of a secret. Default: 6 months.", 0, ""],
  ["Default lease TTL. Default: the mount's.", 0, ""],
] as const)
  test(`an emptied duration with the hint "${description}" is sent as ${sent}`, () => {
    const fields = [field("ttl", "integer", { isDuration: true, description })];
    assert.deepEqual(bodyOf(form(fields, { ttl: 3600 }, { ttl: "" })), { ttl: sent });
    assert.deepEqual(typedOf(fields, { ttl: 0 }), { ttl: zero });
    assert.deepEqual(bodyOf(form(fields, { ttl: 0 })), { ttl: 0 });
  });

for (const [description, sent] of [
  ["Width of the QR code; default 200; 0: no QR code.", "200"],
  ["Accepted periods: 0 or 1 (default).", "1"],
  ["The attribute NAS-Port. Default 10.", "10"],
  ["Size of keys: 2048 (default), 3072 for rsa; 224, 256 (default) for ec.", 0],
  ["Key size of the CA. Default: 521 for ec.", 0],
] as const)
  test(`an emptied integer with the hint "${description}" is sent as ${sent}`, () => {
    const fields = [field("size", "integer", { description })];
    assert.deepEqual(bodyOf(form(fields, { size: 3 }, { size: "" })), { size: sent });
  });

test("an emptied duration that already had its default is not reported as kept", () => {
  const fields = [field("ttl", "integer", { isDuration: true, description: "TTL. Default: 24h." })];
  assert.deepEqual(unclearedFields(form(fields, { ttl: 86_400 }, { ttl: "" }), { ttl: 86_400 }), []);
});

test("an unchanged save resends the fields that a plugin declares by reference", () => {
  const content = { "application/json": { schema: { $ref: "#/components/schemas/Group" } } };
  const [path] = pathsIn({
    paths: { "/groups/{name}": { post: { requestBody: { content } } } },
    components: { schemas: { Group: { properties: { policies: { type: "array" } } } } },
  });
  const stored = { policies: ["app"] };
  assert.deepEqual(bodyOf(form([...(path?.fields ?? [])], stored)), stored);
});

test("a plugin's secret that saving omits is reported", () => {
  const fields = [field("token", "string", { isSensitive: true, isExternal: true })];
  assert.deepEqual(omittedSecrets(form(fields, {})), fields);
});

test("a plugin's list finds the path that creates its items", () => {
  const paths = pathsIn({ paths: { "/groups/": {}, "/groups/{name}": {} } });
  assert.equal(itemOf(paths, paths[0]?.template ?? "")?.template, "groups/{name}");
});

for (const [what, list, isExternal] of [
  ["an item with several lines", ["a\nb", "7"], false],
  ["a plugin's numbers", [443, 7], true],
] as const)
  test(`editing a list keeps ${what}`, () => {
    const input = form([field("items", "array", { isExternal })], { items: list });
    const typed = { items: input.before.items?.replace(/,\s*"?7"?/, "") ?? "" };
    assert.deepEqual(bodyOf({ ...input, typed }), { items: [list[0]] });
  });

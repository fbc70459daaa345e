// Every destructive action in the web UI asks first.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import {
  disablesGroupSearch,
  isDestructive,
  isStored,
  lossOf,
  overwritesUnread,
  permanentChanges,
  questionFor,
  rotatedAccounts,
  runsOperation,
} from "#apps/ui/screens/api/destructive.ts";
import { namesDestruction } from "#apps/ui/screens/api/guessed-forms.ts";
import { pathsIn } from "#apps/ui/screens/api/open-api.ts";
import { openApiOf } from "#core/help/open-api.ts";
import { configPath } from "#engines/kv/v2/mount-settings.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { ENGINES } from "#test/all-engines.ts";
import { ownPaths } from "#test/security/written-fields.ts";

const declared = [
  ...ENGINES.map(({ paths }) => paths),
  ...Object.values(await ownPaths()),
].flat() as AnyPath<unknown>[];

function asks(path: AnyPath<unknown>): boolean {
  return pathsIn(openApiOf([{ base: "/", parameters: [], paths: [path] }])).some(isDestructive);
}

test("a generated form asks before each write that is declared to remove data", () => {
  const removing = declared.filter(({ operations }) => operations.update?.freesSpace && !operations.read);
  assert.ok(removing.length > 10);
  // Unwrapping returns what it removes.
  assert.deepEqual(
    removing.filter((path) => !asks(path)).map(({ pattern }) => pattern),
    ["wrapping/unwrap"],
  );
});

test("it also asks before replacing keys or moving data, but not before creating something", () => {
  const asked = new Set(declared.filter(asks).map(({ pattern }) => pattern));
  for (const pattern of [
    "rotate-root/:name",
    "keys/:name/trim",
    "entity/merge",
    "remount",
    "seal",
    "site/take-over",
    "leases/release",
    "library/:name*/check-in",
    "keys/:name/set-certificate",
    "rekey-recovery-key/update",
    "rekey/verify",
    "releases/:application/:cluster/:namespace",
  ])
    assert.ok(asked.has(pattern), pattern);
  for (const pattern of ["issue/:role", "encrypt/:name", "role/:role_name/secret-id", "unseal", "create"])
    assert.ok(!asked.has(pattern), pattern);
});

function isReadOnOpen(path: AnyPath<unknown>): boolean {
  return pathsIn(openApiOf([{ base: "/", parameters: [], paths: [path] }])).some(isStored);
}

test("opening a page does not generate credentials or rebuild anything", () => {
  const acting = declared.filter((path) => path.operations.read?.writes && isReadOnOpen(path));
  // They check a connection, need more parameters, or generate their key only once.
  assert.deepEqual(acting.map(({ pattern }) => pattern).sort(), [
    "ca",
    "check",
    "oidc/callback",
    "oidc/provider/:name/authorize",
    "wrapping/pubkey",
    "wrapping_key",
  ]);
});

test("opening a page starts no snapshot, profile or log stream", () => {
  const opened = ["storage/raft/snapshot", "pprof/heap", "monitor"].filter((template) =>
    isStored({ template, read: "", fields: [] } as never),
  );
  assert.deepEqual(opened, []);
});

test("each form that can show stored values reads them first", () => {
  const settings = declared.filter(({ operations: { read, update } }) => update && read && !read.writes);
  assert.deepEqual(
    settings.filter((path) => !isReadOnOpen(path)).map(({ pattern }) => pattern),
    ["code/:name"],
  );
});

const SOURCES = join(import.meta.dirname, "../../../../src/apps/ui");
const DESTROYS = /method: "DELETE"|"POST" \| "DELETE"|path: [`"][^`"]*(revoke|destroy|rotate)/g;
/** In characters. */
const NEAR = 450;

/** Files that send such a request without a question of their own. */
const EXCEPTIONS: Readonly<Record<string, string>> = {
  "api/session.ts": "the menu item says that it revokes the user's own token",
  "screens/access/request-card.tsx": "asks before it calls the function that sends",
  "screens/mounts/setup-test.tsx": "revokes only what its test created",
  "screens/secrets/kv.ts": "its callers ask",
  "screens/tools/typed-command.ts": "command-line.tsx asks",
};

test("each screen that deletes, revokes or rotates has a question", () => {
  const silent = globSync("{api,parts,screens}/**/*.{ts,tsx}", { cwd: SOURCES }).filter((file) => {
    const text = readFileSync(join(SOURCES, file), "utf8");
    // A question must come shortly before the request, or in the list that sends it.
    const unasked = [...text.matchAll(DESTROYS)].filter(
      ({ index }) => !text.slice(Math.max(0, index - NEAR), index).includes("confirmed("),
    );
    return unasked.length > 0 && !text.includes("question=") && !(file in EXCEPTIONS);
  });
  assert.deepEqual(silent, []);
});

test("a new static role asks first in every engine", () => {
  const input = { fields: [], typed: { username: "robot" }, before: {} };
  const asking = ENGINES.flatMap(({ type, paths }) =>
    pathsIn(openApiOf([{ base: "/", parameters: [], paths: paths as AnyPath<unknown>[] }]))
      .filter(({ template }) => /^static-roles?\/\{name\}$/.test(template))
      .map((path) => [type, rotatedAccounts(type, path, input)] as const),
  );
  assert.ok(asking.length >= 4);
  for (const [type, names] of asking) assert.deepEqual(names, ["robot"], type);
});

const FORMS = declared.flatMap((path) => pathsIn(openApiOf([{ base: "/", parameters: [], paths: [path] }])));

test("no form offers the paging parameters of a list, which would seem to limit a revocation", () => {
  const offering = FORMS.filter(({ fields }) => fields.some(({ name }) => /^(after|limit)$/.test(name)));
  assert.deepEqual(
    offering.map(({ template }) => template),
    [],
  );
});

test("a delete question never quotes the summary of the whole path", () => {
  // The question quotes a summary that differs from the path's description.
  const misleading = declared.filter(
    ({ description, operations }) => description && operations.delete && !operations.delete.summary,
  );
  assert.deepEqual(
    misleading.map(({ pattern }) => pattern),
    [],
  );
});

test("a change that destroys something as a side effect asks first", () => {
  for (const [type, template, name, from, to, expected] of [
    ["gcp", "roleset/{name}", "bindings", "old", "new", "replaceAccountQuestion"],
    ["gcp", "roleset/{name}", "bindings", "old", "old", undefined],
    ["gcp", "static-account/{name}", "bindings", "old", "new", undefined],
    ["identity", "oidc/key/{name}", "algorithm", "RS256", "ES256", "rotateSigningKeyQuestion"],
    ["ldap", "library/{name}", "service_account_names", "a\nb", "a", "forgetAccountsQuestion"],
    ["ldap", "library/{name}", "service_account_names", "a", "a\nb", undefined],
    ["kv", "config", "max_versions", "0", "3", "fewerVersionsQuestion"],
    ["kv", "config", "max_versions", "20", "", "fewerVersionsQuestion"],
    ["kv", "config", "max_versions", "0", "20", undefined],
  ] as const) {
    const form = FORMS.find((one) => one.template === template);
    assert.ok(form, template);
    const input = { fields: [], typed: { [name]: to }, before: { [name]: from } };
    assert.equal(lossOf(type, form, { ...input, stored: {} }), expected, `${template} ${from} ${to}`);
    assert.equal(lossOf(type, form, input), undefined);
  }
});

test("creating a snapshot schedule asks first, since it may inherit snapshots", () => {
  const [form = assert.fail("no forms")] = FORMS;
  const schedule = { ...form, template: "storage/raft/snapshot-auto/config/{name}" };
  assert.equal(lossOf("system", schedule, { fields: [], typed: {}, before: {} }), "newSnapshotQuestion");
});

test("a form that overwrites what it cannot read asks first", () => {
  const silent = FORMS.filter(
    (form) =>
      form.read === undefined &&
      /\b(set|change|update|store|manage)\b/i.test(form.write ?? "") &&
      !isDestructive(form) &&
      !overwritesUnread(form),
  );
  // A new password is all that the form contains, a key's `config` is read at the key, ACME clients sign
  // their own requests, and a signing test only creates a missing key.
  assert.deepEqual(
    silent.map(({ template }) => template).filter((template) => !/acme\/|test\/sign/.test(template)),
    ["users/{username}/password", "keys/{name}/config"],
  );
});

test("a change of rotation settings asks first, since it may make a credential due", () => {
  for (const [type, template, name, asks] of [
    ["database", "static-roles/{name}", "rotation_period", true],
    ["database", "static-roles/{name}", "rotation_schedule", true],
    ["database", "static-roles/{name}", "rotation_window", true],
    ["database", "static-roles/{name}", "rotation_statements", false],
    ["database", "config/{name}", "rotation_schedule", true],
    ["aws", "config/root", "disable_automated_rotation", true],
    ["transit", "keys/{name}/config", "auto_rotate_period", true],
    ["identity", "oidc/key/{name}", "rotation_period", false],
  ] as const) {
    const form = FORMS.find(
      (one) => one.template === template && one.fields.some((field) => field.name === name),
    );
    assert.ok(form, `${template} ${name}`);
    const input = { fields: form.fields, typed: { [name]: "new" }, before: { [name]: "old" }, stored: {} };
    assert.equal(lossOf(type, form, input), asks ? "rescheduleQuestion" : undefined, `${template} ${name}`);
    assert.equal(lossOf(type, form, { ...input, typed: input.before }), undefined);
  }
});

test("starting a root token generation or a rekey is not presented as saving settings", () => {
  const templates = ["generate-root/attempt", "rekey/init", "rotate/root/init", "rotate/config"];
  const runs = templates.map((name) => FORMS.filter(({ template }) => template === name).some(runsOperation));
  assert.deepEqual(runs, [true, true, true, false]);
});

test("applying an import asks first, but planning one or importing an issuer does not", () => {
  const paths = ["import/{id}", "sys/import/4711", "sys/import", "issuers/import/{issuer_name}"];
  assert.deepEqual(paths.map(namesDestruction), [true, true, false, false]);
});

test("a form asks whenever an empty LDAP group filter starts to matter", () => {
  const on = { groupdn: "ou=groups", groupfilter: "(member={{.UserDN}})", use_token_groups: "false" };
  const off = { ...on, groupfilter: "" };
  const tokenGroups = { ...off, use_token_groups: "true" };
  for (const [before, typed, stored, asks] of [
    [on, off, {}, true],
    [tokenGroups, off, {}, true],
    [{ ...off, groupdn: "" }, off, {}, true],
    [{ ...off, groupdn: "" }, off, undefined, false],
    [on, tokenGroups, {}, false],
    [off, off, {}, false],
    [off, on, {}, false],
  ] as const)
    assert.equal(disablesGroupSearch({ fields: [], before, typed, stored }), asks);
});

test("locking a namespace takes no unlock key, and is not called irreversible", () => {
  const offering = FORMS.filter(({ fields }) => fields.some(({ name }) => name === "unlock_key"));
  assert.deepEqual(
    offering.map(({ template }) => template),
    ["namespaces/api-lock/unlock", "namespaces/api-lock/unlock/{path}"],
  );
  const paths = ["sys/namespaces/api-lock/lock/team", "sys/namespaces/lock", "sys/seal"];
  assert.deepEqual(paths.map(questionFor), ["lockQuestion", "runQuestion", "runQuestion"]);
});

test("a change that cannot be reverted asks first", () => {
  for (const [template, name, from, to, count] of [
    ["keys/{name}/config", "exportable", "false", "true", 1],
    ["keys/{name}/config", "allow_plaintext_backup", "false", "true", 1],
    ["keys/{name}/config", "deletion_allowed", "false", "true", 0],
    ["mounts/{path}/tune", "options", "", "version=2", 1],
    ["mounts/{path}/tune", "options", '{ "version": "2" }', "version=2", 0],
  ] as const) {
    const fields = FORMS.filter((one) => one.template === template).flatMap((one) => one.fields);
    const input = { fields, typed: { [name]: to }, before: { [name]: from } };
    assert.equal(permanentChanges({ ...input, stored: {} }).length, count, `${name} ${from}`);
    assert.deepEqual(permanentChanges(input), []);
  }
});

test("an emptied version limit is compared as the default that it saves", () => {
  const paths = [configPath] as AnyPath<unknown>[];
  const [form] = pathsIn(openApiOf([{ base: "/", parameters: [], paths }]));
  assert.ok(form);
  const input = { fields: form.fields, typed: { max_versions: "" }, stored: {} };
  const losses = ["5", "20"].map((max_versions) =>
    lossOf("kv", form, { ...input, before: { max_versions } }),
  );
  assert.deepEqual(losses, [undefined, "fewerVersionsQuestion"]);
});

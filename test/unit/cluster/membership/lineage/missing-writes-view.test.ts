// What the list of lost writes shows to which caller.
import assert from "node:assert/strict";
import { test } from "node:test";
import { missingWritesBody } from "#cluster/membership/lineage/missing-writes-view.ts";
import { withoutSecrets } from "#core/activity/activity-event.ts";
import type { Acl } from "#core/model/acl.ts";
import { AclWithGrants } from "#core/policies/matching/acl-with-grants.ts";
import type { RequestNote } from "#core/state/write-note.ts";
import type { Capability } from "#sdk/logical/operation.ts";
import { aclOf } from "#test/policies/acl-of.ts";

type Rules = Readonly<Record<string, Capability[]>>;

const rule = (path: string, capabilities: readonly string[], setting = "") =>
  `path "${path}" {\ncapabilities = ${JSON.stringify(capabilities)}\n${setting}\n}\n`;

function shown(note: RequestNote, rules: Rules = { "*": ["read"] }) {
  return shownTo(aclOf(...Object.entries(rules).map(([path, words]) => rule(path, words))), note);
}

function shownTo(acl: Acl, note: RequestNote, isAllowed = true) {
  const list = {
    unreadable: 0,
    head: { atMs: 0, isComplete: true },
    writes: [{ ...note, atMs: 0, isCommitted: true }],
  };
  const viewer = {
    acl,
    withoutSecrets,
    listPathOf: (folder: string) => folder,
    isAuthorized: () => isAllowed,
  };
  return JSON.parse(JSON.stringify(missingWritesBody([list], viewer))).take_overs[0].writes[0];
}

test("cubbyhole names and tokens in paths are masked for every caller, in every namespace", () => {
  const note = { accessor: "a", operation: "update" };
  assert.equal(shown({ ...note, path: "cubbyhole/diary" }).path, "cubbyhole/…");
  assert.equal(shown({ ...note, path: "team/cubbyhole/a/b", namespace: "team/" }).path, "team/cubbyhole/…");
  assert.equal(shown({ ...note, path: "auth/token/revoke/custom-id" }).path, "auth/token/revoke/…");
  assert.equal(shown({ ...note, path: "kv/cubbyhole/a" }).path, "kv/cubbyhole/a");
});

test("notes of version 0.1.0 are masked too", () => {
  assert.equal(shown({ path: "team/cubbyhole/a/b", accessor: "a" }).path, "team/cubbyhole/…");
  assert.equal(shown({ path: "kv/a/b", accessor: "a" }).path, "kv/a/b");
});

test("a path is shown only to a caller with access to it, or who may list it", () => {
  const note = { path: "kv/hr/salaries", accessor: "a", operation: "delete" };
  assert.equal(shown(note, {}).path, "…");
  assert.equal(shown(note, { "kv/hr/": ["list"] }).path, note.path);
  assert.equal(shown(note, { "kv/hr/salaries": ["read"] }).path, note.path);
});

test("accessors and lease IDs are shown only to a caller who may act on them", () => {
  const targets = [
    { type: "token_accessor", id: "victim" },
    { type: "lease_id", id: "db/creds/app/1" },
  ] as const;
  const note = { path: "auth/token/revoke-self", accessor: "victim", operation: "update", targets };
  assert.doesNotMatch(JSON.stringify(shown(note, { [note.path]: ["update"] })), /victim|db\/creds/);
  const operator: Rules = { "auth/token/revoke-accessor": ["update"], "sys/leases/revoke": ["update"] };
  assert.deepEqual(shown(note, operator).targets, targets);
});

test("parameters are shown only to a caller with access to the path itself", () => {
  const targets = [{ type: "id", id: "ada" }];
  const note = { path: "identity/entity", accessor: "a", operation: "update", targets };
  assert.deepEqual(shown(note, { "identity/": ["list"] }).targets, [{ type: "id", id: "…" }]);
  assert.deepEqual(shown(note, { [note.path]: ["update"] }).targets, targets);
});

test("a plugin's storage key is shown only to a caller with access to the path of that name", () => {
  const targets = [{ type: "storage_key", id: "role/admin" }];
  const note = { path: "plugin/", accessor: "", operation: "plugin-delete", targets };
  assert.deepEqual(shown(note, { "plugin/": ["list"] }).targets, [{ type: "storage_key", id: "…" }]);
  assert.deepEqual(shown(note, { "plugin/role/admin": ["read"] }).targets, targets);
});

const FILTER = 'list_scan_response_keys_filter_path = "open/{{ .key }}"';
const CONTROL_GROUP = 'control_group = { factor "a" { identity { group_names = ["a"]\napprovals = 1 } } }';
const SALARIES = { path: "kv/salaries", accessor: "a", operation: "update" };

for (const [name, policy, path] of [
  ["a list", rule("kv/*", ["list"]), SALARIES.path],
  ["a scan", rule("kv/*", ["scan"]), SALARIES.path],
  ["a list that requires a limit", rule("kv/*", ["list"], 'required_parameters = ["limit"]'), SALARIES.path],
  ["a filtered list", rule("kv/*", ["list", "scan", "sudo"], FILTER), "…"],
  ["a list that needs approval", rule("kv/*", ["list"], CONTROL_GROUP), "…"],
] as const)
  test(`a wildcard rule for ${name} ${path === "…" ? "hides" : "shows"} the path`, () => {
    assert.equal(shownTo(aclOf(policy), SALARIES).path, path);
  });

test("a filter that requires a limit also hides the path from a caller with grants", () => {
  const own = aclOf(rule("kv/", ["list"], `${FILTER}\nrequired_parameters = ["limit"]`));
  assert.equal(shownTo(new AclWithGrants(own, []), SALARIES).path, "…");
});

for (const [name, capabilities, setting, accessor] of [
  ["a list of accessors shows", ["list", "sudo"], "", "a"],
  ["a list of accessors without sudo hides", ["list"], "", "…"],
  ["a filtered list of accessors hides", ["list", "sudo"], FILTER, "…"],
] as const)
  test(`${name} the caller's accessor`, () => {
    const acl = aclOf(rule("auth/token/accessors/", capabilities, setting));
    assert.equal(shownTo(acl, SALARIES).accessor, accessor);
  });

test("read on the paths that look up or revoke shows no accessor or lease ID, since they need update", () => {
  const targets = [{ type: "lease_id", id: "db/creds/app/1" }];
  const write = shown({ ...SALARIES, targets }, { "auth/*": ["read"], "sys/*": ["read"] });
  assert.deepEqual([write.accessor, write.targets[0].id], ["…", "…"]);
});

test("a list that the policy allows shows no path if the request itself would be denied", () => {
  assert.equal(shownTo(aclOf(rule("kv/*", ["list", "scan"])), SALARIES, false).path, "…");
});

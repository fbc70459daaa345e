// What the list of lost writes shows to which caller.
import assert from "node:assert/strict";
import { test } from "node:test";
import { missingWritesBody } from "#cluster/membership/lineage/missing-writes-view.ts";
import { withoutSecrets } from "#core/activity/activity-event.ts";
import type { RequestNote } from "#core/state/write-note.ts";
import type { Capability } from "#sdk/logical/operation.ts";

type Rules = Readonly<Record<string, Capability[]>>;

/** @param rules absent: a root token */
function shown(note: RequestNote, rules?: Rules) {
  const acl = {
    capabilities: (path: string): Capability[] => (rules ? (rules[path] ?? ["deny"]) : ["read"]),
  };
  const list = {
    unreadable: 0,
    head: { atMs: 0, isComplete: true },
    writes: [{ ...note, atMs: 0, isCommitted: true }],
  };
  return JSON.parse(JSON.stringify(missingWritesBody([list], { acl, withoutSecrets }))).take_overs[0]
    .writes[0];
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

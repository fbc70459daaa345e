import assert from "node:assert/strict";
import { test } from "node:test";
import { revocationOf } from "#apps/agent/cache/revocation.ts";
import { utf8 } from "#lib/base/bytes.ts";

const body = utf8('{"token":"other","accessor":"a","lease_id":"db/creds/app/1"}');

for (const [path, kind, value] of [
  ["auth/token/revoke-self", "token", "own"],
  ["auth/token/revoke", "token", "other"],
  ["auth/token/revoke-orphan", "token alone", "other"],
  ["auth/token/revoke-accessor", "accessor", "a"],
  ["sys/leases/revoke", "lease", "db/creds/app/1"],
])
  test(`${path} evicts cached responses, also with a namespace in the path`, () => {
    for (const namespace of ["", "team/", "team/child/"])
      assert.deepEqual(revocationOf({ path: namespace + path, token: "own", body }), { kind, value });
  });

test("a revoked prefix starts at the root namespace", () => {
  const request = { namespace: "team", path: "child/sys/leases/revoke-prefix/db/creds", token: "own", body };
  assert.deepEqual(revocationOf(request), { kind: "lease prefix", value: "team/child/db/creds" });
});

test("a revocation can have a form body", () => {
  const request = { path: "sys/leases/revoke", token: "own", body: utf8("lease_id=db%2F1") };
  assert.deepEqual(revocationOf(request), { kind: "lease", value: "db/1" });
});

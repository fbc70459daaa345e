import assert from "node:assert/strict";
import { test } from "node:test";
import { namespaceInPath } from "#lib/client/renewal.ts";

for (const [path, leaseId, namespace] of [
  ["db/creds/app", "db/creds/app/1", ""],
  ["team/db/creds/app", "db/creds/app/1", "team/"],
  ["/team/child/db/creds/app", "db/creds/app/1.Ab3dE", "team/child/"],
  ["team/db/creds/app", "team/db/creds/app/1", ""],
  ["mydb/creds/app", "db/creds/app/1", ""],
  ["db/creds/app", "opaque", ""],
] as const)
  test(`the lease ${leaseId} of ${path} has the namespace prefix "${namespace}"`, () => {
    assert.equal(namespaceInPath(path, leaseId), namespace);
  });

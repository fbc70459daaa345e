import assert from "node:assert/strict";
import { test } from "node:test";
import { type Finding, finding } from "#core/verification/conditions/condition.ts";
import { visibleTo } from "#core/verification/conditions/visible-details.ts";

const NAMED = { subject: "secret-name", cause: "secret-name has failed" };
const IN_MOUNT = { ...NAMED, mount: "db/" };

/** Each with the one right that reveals its name. */
const NAMING: readonly [Finding, string][] = [
  [finding("audit-device-failing", NAMED), "read sys/audit"],
  [finding("snapshot-failing", NAMED), "read sys/storage/raft/snapshot-auto/status/secret-name"],
  [finding("certificate-expiring", IN_MOUNT), "read db/issuer/secret-name"],
  [
    finding("rotation-failing", { ...IN_MOUNT, object: { paths: ["db/static-roles/a"] } }),
    "read db/static-roles/a",
  ],
  [
    finding("work-set-aside", { ...IN_MOUNT, object: { paths: ["sys/leases/lookup/db/"] } }),
    "list sys/leases/lookup/db/",
  ],
];

function shownWith(right: string, found: Finding): string {
  const check = ({ operation, path }: { operation: string; path: string }) =>
    `${operation} ${path}` === right;
  return JSON.stringify(
    visibleTo({ isRoot: false, requests: { check, reaches: () => true } }, { ...found, sinceMs: 0 }),
  );
}

for (const [found, right] of NAMING)
  test(`${found.name} names its object only to callers who may ${right}`, () => {
    assert.match(shownWith(right, found), /secret-name/);
    assert.doesNotMatch(shownWith("read db/creds/reader", found), /secret-name/);
  });

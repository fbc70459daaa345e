// Walks all routes: a write that revokes or destroys something is served on a full disk, or is listed here.
import assert from "node:assert/strict";
import { test } from "node:test";
import { kvEngine } from "#engines/kv/kv-engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { ENGINES } from "#test/all-engines.ts";
import { ownPaths } from "#test/security/written-fields.ts";

const IN_PATH = /revoke|destroy|delete|tidy|check-in|retire|\bcrls?\b|(deny|black)list|lock\/lock/;
const IN_SUMMARY = /(^|\. )(Revoke|Destroy|Deny|Delete|Invalidate|Deactivate|Disable)\b/;

/** Why such a write is rejected like new data. */
const NO_REVOCATIONS: Readonly<Record<string, RegExp>> = {
  "it stores a new credential or key": /(^|[ /])rotate(-root|-role|-key)?(\/|$)/,
  "it changes settings": /config\/(tidy\/|auto-tidy|crl)|^gcp role\/|^pki root\/replace|set-certificate$/,
  "it stores data or brings it back": /^config (releases|rollback)\/|restore|undelete|site-root-key$/,
  "it rewrites records": /entity\/merge$|^sys remount$/,
  "it stops a cleanup": /tidy-cancel$/,
  "it resumes rotations": /leases\/release$/,
};

const mounts: (readonly [string, readonly unknown[]])[] = [
  ...ENGINES.map(({ type, paths }) => [type, paths] as const),
  ["kv-v2", kvEngine.forOptions?.({ version: "2" }).paths ?? []],
  ...Object.entries(await ownPaths()),
];

/** A `delete` needs no mark. */
const removing = mounts.flatMap(([mount, paths]) =>
  (paths as AnyPath<unknown>[]).flatMap(({ pattern, summary, writeEffect, operations }) =>
    Object.entries(operations)
      .filter(([name, { writes }]) => writes && name !== "delete")
      .filter(
        ([, declared]) =>
          writeEffect === "destroys" ||
          IN_PATH.test(pattern) ||
          IN_SUMMARY.test(declared.summary ?? summary ?? ""),
      )
      .map(([, { freesSpace }]) => ({ route: `${mount} ${pattern}`, isServed: freesSpace !== undefined })),
  ),
);
const rejected = removing.filter(({ isServed }) => !isServed).map(({ route }) => route);

test("every revocation is served on a full disk", () => {
  assert.ok(removing.length > 60);
  const exceptions = Object.values(NO_REVOCATIONS);
  assert.deepEqual(
    rejected.filter((route) => !exceptions.some((exception) => exception.test(route))),
    [],
  );
});

test("each exception is still needed", () => {
  for (const [reason, exception] of Object.entries(NO_REVOCATIONS))
    assert.ok(
      rejected.some((route) => exception.test(route)),
      reason,
    );
});

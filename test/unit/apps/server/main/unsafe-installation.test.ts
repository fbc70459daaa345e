import assert from "node:assert/strict";
import { test } from "node:test";
import { whyUnsafe } from "#apps/server/main/unsafe-installation.ts";

for (const nodeVersion of ["26.15.0", "26.100.1", "27.0.0"])
  test(`Node.js ${nodeVersion} with the patched binding is safe`, () => {
    assert.equal(whyUnsafe({ nodeVersion, whyReadsAreUnverified: undefined }), undefined);
  });

for (const nodeVersion of ["26.2.0", "26.14.9"])
  test(`Node.js ${nodeVersion} is unsafe`, () => {
    assert.match(whyUnsafe({ nodeVersion, whyReadsAreUnverified: undefined }) ?? "", /26\.15 or later/);
  });

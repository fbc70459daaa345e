import assert from "node:assert/strict";
import { mkdirSync, mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { patchedBindingPath, whyMissing } from "#storage/level/native-binding.ts";

test("the binding of an earlier release is not selected, and is told from a missing one", () => {
  using root = mkdtempDisposableSync(join(tmpdir(), "coffer-binding-"));
  const path = patchedBindingPath(root.path, process.arch);
  assert.match(whyMissing(path), /is not installed/);
  const earlier = join(root.path, `native/classic-level-3.0.0-${process.arch}.node`);
  mkdirSync(join(root.path, "native"));
  writeFileSync(earlier, "");
  assert.notEqual(path, earlier);
  assert.match(whyMissing(path), /built for another version/);
});

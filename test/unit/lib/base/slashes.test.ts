import assert from "node:assert/strict";
import { test } from "node:test";
import { authMountOf, withoutLastSlashes, withoutSlashes } from "#lib/base/slashes.ts";

test("slashes at the ends go, those between stay", () => {
  assert.deepEqual(["//a//b//", "a", "/", ""].map(withoutSlashes), ["a//b", "a", "", ""]);
  assert.deepEqual(["//a//b//", "a", "/", ""].map(withoutLastSlashes), ["//a//b", "a", "", ""]);
});

test("an auth method may be named with auth/ or without", () => {
  const named = ["/auth/team/k8s/", "team/k8s", "auth/team/k8s", "//team/k8s"].map(authMountOf);
  assert.deepEqual(new Set(named), new Set(["team/k8s"]));
});

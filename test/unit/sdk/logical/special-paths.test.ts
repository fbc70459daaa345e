import assert from "node:assert/strict";
import { test } from "node:test";
import { accessOfPlugin } from "#sdk/logical/special-paths.ts";

const paths = {
  open: ["login", "login/*", "oidc/+/callback", "public/+"],
  sudo: ["admin/*", "keys/+/rotate"],
};

for (const [path, access] of [
  ["login", "none"],
  ["login/ada", "none"],
  ["login2", "token"],
  ["log", "token"],
  ["oidc/one/callback", "none"],
  ["oidc/one/two/callback", "token"],
  ["oidc//callback", "token"],
  ["public/a", "none"],
  ["public/", "token"],
  ["public/a/b", "token"],
  ["admin/x/y", "sudo"],
  ["keys/a/rotate", "sudo"],
  ["keys/a", "token"],
] as const) {
  test(`${path} needs ${access}`, () => assert.equal(accessOfPlugin(paths, path), access));
}

test("a pattern with a segment and a prefix", () => {
  const open = ["a/+/b*"];
  assert.equal(accessOfPlugin({ open, sudo: [] }, "a/x/bcd/e"), "none");
  assert.equal(accessOfPlugin({ open, sudo: [] }, "a/x/c"), "token");
});

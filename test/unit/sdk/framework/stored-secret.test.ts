import assert from "node:assert/strict";
import { test } from "node:test";
import { requireKnownServers } from "#sdk/framework/stored-secret.ts";

const goes = (before: string[], after: string[]) => {
  try {
    requireKnownServers({ secret: "password", before, after });
    return true;
  } catch {
    return false;
  }
};

test("a stored secret follows another port, path or order, and fewer servers", () => {
  assert.ok(goes(["ldaps://One.example:636"], ["ldap://one.example"]));
  assert.ok(goes(["one:27017", "two:27017"], ["two:27018"]));
  assert.ok(goes(["https://one.example/a"], ["https://one.example:9200/b"]));
  assert.ok(goes(["[fe80::1]:5432", "fe80::2"], ["fe80::2", "[fe80::1]"]));
});

test("a stored secret goes to no server that was not there before", () => {
  assert.ok(!goes(["one.example"], ["one.example", "two.example"]));
  assert.ok(!goes(["one.example"], ["https://two.example/one.example"]));
  assert.ok(!goes(["fe80::1"], ["fe80::2"]));
  assert.ok(!goes(["/run/database/socket"], ["/run/other/socket"]));
});

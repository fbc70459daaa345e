import assert from "node:assert/strict";
import { test } from "node:test";
import {
  escapeNameValue,
  fillFilter,
  groupNameOf,
  isFilterTemplate,
} from "#sdk/framework/directory/names.ts";

test("a name stays a name in a filter, whatever it holds", () => {
  const filled = (Username: string) => fillFilter("(uid={{.Username}})", { Username });
  assert.equal(filled("admin)(|(uid=*"), "(uid=admin\\29\\28|\\28uid=\\2a)");
  assert.equal(filled("\\2a\0"), "(uid=\\5c2a\\00)");
  assert.equal(isFilterTemplate("(uid={{ .Username }})", ["Username"]), true);
  assert.equal(isFilterTemplate("(uid={{.Password}})", ["Username"]), false);
  assert.equal(isFilterTemplate("(uid={{if .Username}}a{{end}})", ["Username"]), false);
});

test("a name stays a name in a distinguished name", () => {
  assert.equal(escapeNameValue("ann,ou=admins"), "ann\\,ou\\=admins");
  assert.equal(escapeNameValue(" #a "), "\\ #a\\ ");
  assert.equal(escapeNameValue("#a"), "\\#a");
});

test("a group is known by its common name", () => {
  assert.equal(groupNameOf("CN=Ops\\, EU,OU=Groups,DC=example"), "Ops, EU");
  assert.equal(groupNameOf("ops"), "ops");
});

test("letters that a directory writes as bytes are letters of the group's name", () => {
  assert.equal(groupNameOf("cn=Ops\\2C EU,ou=groups"), "Ops, EU");
  assert.equal(groupNameOf("cn=M\\C3\\BCnchen \\+ Wien,ou=groups"), "München + Wien");
});

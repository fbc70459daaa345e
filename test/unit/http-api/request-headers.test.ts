import assert from "node:assert/strict";
import { test } from "node:test";
import {
  checkFurtherHeaders,
  givenNamespace,
  IncomingHeaders,
  pickHeaders,
} from "#http-api/request-headers.ts";

const namespaces = (...values: string[]) => values.flatMap((value) => ["X-Vault-Namespace", value]);

test("a namespace header may be repeated with the same value", () => {
  assert.equal(pickHeaders(namespaces("team/", "team/")).namespace, "team/");
});

test("different namespace headers are rejected", () => {
  for (const first of ["", "other/"])
    assert.throws(() => pickHeaders(namespaces(first, "team/")), /multiple x-vault-namespace headers/);
});

test("a namespace header names a path without its outer slashes, and nothing else", () => {
  assert.deepEqual(["team", "//team/a/", "/admin/team", "/"].map(givenNamespace), [
    "team",
    "team/a",
    "team",
    undefined,
  ]);
  for (const header of ["../team", "team//a", "a b"])
    assert.throws(() => givenNamespace(header), /not a valid namespace path/, header);
});

test("only the first Authorization header with a bearer token supplies the token", () => {
  const basic = ["Authorization", "Basic YTpi"];
  assert.equal(pickHeaders(basic).token, undefined);
  assert.equal(pickHeaders([...basic, "Authorization", "Bearer a", "Authorization", "Bearer b"]).token, "a");
});

test("a request has at most one content type", () => {
  const header = ["Content-Type", "application/json"];
  assert.equal(pickHeaders(header).contentType, "application/json");
  assert.throws(() => pickHeaders([...header, ...header]), /multiple content-type headers/);
});

test("an MFA header with a colon needs both a method and a value", () => {
  const check = (value: string) => () => checkFurtherHeaders(pickHeaders(["X-Vault-MFA", value]));
  for (const value of ["totp", "totp:1"]) assert.doesNotThrow(check(value));
  assert.throws(check(":1"), /missing method name or ID/);
  assert.throws(check("totp:"), /missing method value/);
});

test("mounts and audit devices see no token, pseudo-header or inherited property as a header", () => {
  const headers = new IncomingHeaders({
    "x-vault-token": "a",
    authorization: "Bearer b",
    ":path": "/",
    accept: "c",
  });
  assert.deepEqual(headers.names(), ["accept"]);
  for (const name of ["X-Vault-Token", "Authorization", ":path", "constructor"])
    assert.equal(headers.get(name), undefined, name);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { Redirection, RelayedResponse } from "#cluster/forwarding/outcome.ts";
import { overloadAs503, writeError, writeOutcome, writeResponse } from "#http-api/write-response.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { type ErrorCode, VaultError } from "#lib/base/vault-error.ts";

test("the leader's response is sent unchanged", () => {
  const relayed = new RelayedResponse({
    status: 418,
    contentType: "text/plain",
    headers: { "Retry-After": "1" },
    body: new Uint8Array([1]),
  });
  assert.equal(writeOutcome(relayed), relayed);
});

test("a redirect keeps path and query, letter for letter, and goes to the leader's API address alone", async () => {
  const cases = [
    ["/v1/secret/a%2fb?list=true&x=%20", "https://b:8200/v1/secret/a%2fb?list=true&x=%20"],
    ["http://evil.example/v1/a?b", "https://b:8200/v1/a?b"],
    ["//evil.example/v1", "https://b:8200//evil.example/v1"],
  ];
  for (const [target, location] of cases) {
    const result = await writeOutcome(new Redirection("https://b:8200"), target);
    assert.deepEqual([result.status, result.headers, result.body], [307, { Location: location }, undefined]);
  }
});

test("clients are told to ask again where nothing came of it, and only there", () => {
  const asked = (code: ErrorCode) => writeError(new VaultError(code, "no")).headers?.["Retry-After"];
  assert.deepEqual([asked("not_executed"), asked("too_many_requests")], ["1", "1"]);
  assert.deepEqual([asked("outcome_unknown"), asked("invalid_request")], [undefined, undefined]);
});

test("overload_as_503 changes only a full disk and overload", () => {
  const codes = ["disk_full", "too_many_requests", "outcome_unknown", "permission_denied"] as const;
  const statuses = codes.map((code) => overloadAs503(writeError(new VaultError(code, "no"))).status);
  assert.deepEqual(statuses, [503, 503, 409, 403]);
  const health = { operation: "read", response: { data: { standby: true }, bare: true, status: 429 } };
  assert.equal(overloadAs503(writeResponse(health as never)).status, 429);
});

test("a 503 during a leader election has Retry-After", () => {
  for (const code of ["no_leader", "standby"] as const)
    assert.deepEqual(writeError(new VaultError(code, "no")).headers, { "Retry-After": "1" });
});

test("a response whose status allows no body has none, whatever set that status", () => {
  const bodyOf = (status: number) =>
    writeResponse({ operation: "read", response: { data: { a: 1 }, bare: true, status } } as never).body;
  for (const status of [204, 205, 304]) assert.equal(bodyOf(status), undefined);
  for (const status of [200, 299, 503]) assert.notEqual(bodyOf(status), undefined);
});

test("a response 204 names a type: the cache of Vault Agent and Vault Proxy passes over the others", () => {
  const typeOf = (outcome: object) => writeResponse(outcome as never).contentType;
  assert.equal(typeOf({ operation: "update", warnings: [] }), "application/json");
  assert.equal(typeOf({ operation: "read", warnings: [], response: { status: 204 } }), "application/json");
  assert.equal(typeOf({ operation: "read", warnings: [], response: { status: 304 } }), undefined);
});

const RESULT = { requestId: "r", operation: "list", warnings: ["w"], mountType: "kv", headers: { a: "b" } };

test("a small response is written synchronously", () => {
  assert.ok(!(writeOutcome({ ...RESULT, response: { data: { keys: ["a"] } } }) instanceof Promise));
});

test("a large response is written in later turns, with the same bytes", async () => {
  const keys = Array.from({ length: 8000 }, (_, at) => `"é\u{1f511}-${at}`);
  const key_info = Object.fromEntries(keys.map((key) => [key, { key, absent: undefined }]));
  const data = { absent: undefined, keys, key_info, raw: new RawJson(Buffer.from("1e999")), empty: [] };
  for (const form of [{}, { dataAtTop: true }, { response: { data, bare: true as const } }]) {
    const result = { ...RESULT, response: { data }, ...form };
    const writing = writeOutcome(result);
    assert.ok(writing instanceof Promise);
    assert.deepEqual(await writing, writeResponse(result));
  }
});

function envelopeOf(outcome: object) {
  const { body } = writeResponse({ ...RESULT, operation: "update", response: { data: {} }, ...outcome });
  assert.ok(body instanceof Uint8Array);
  return JSON.parse(new TextDecoder().decode(body));
}

test("a response says whether its lease is renewable", () => {
  for (const renewable of [true, false])
    assert.equal(envelopeOf({ lease: { id: "l", seconds: 1, renewable } }).renewable, renewable);
});

test("a response carries the token of a login, and null otherwise", () => {
  assert.equal(envelopeOf({ auth: { clientToken: "t", identityPolicies: [] } }).auth.client_token, "t");
  assert.equal(envelopeOf({}).auth, null);
});

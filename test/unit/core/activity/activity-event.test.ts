import assert from "node:assert/strict";
import { test } from "node:test";
import { readEvent } from "#core/activity/activity-event.ts";
import { entryLine } from "./audit-entries.ts";

const errorCodeOf = (response: object) =>
  readEvent(entryLine({ at: 0, path: "kv/data/db", more: { response } }))?.event.errorCode;

test("a read of a missing secret or a deleted version is not a successful read", () => {
  assert.equal(errorCodeOf({}), "not_found");
  assert.equal(errorCodeOf({ data: { data: null, metadata: { deletion_time: "hmac" } } }), "not_found");
});

test("a read that returned a value is successful, also if it was wrapped", () => {
  assert.equal(errorCodeOf({ data: { data: { pin: "hmac" } } }), "");
  assert.equal(errorCodeOf({ wrap_info: { ttl: 60 } }), "");
});

test("outside KV, a read is not found only if it returned nothing", () => {
  const codeOf = (path: string, response: object, operation = "read") => {
    const request = { operation, path, mount_type: path.split("/")[0] };
    return readEvent(entryLine({ at: 0, path, more: { request, response } }))?.event.errorCode;
  };
  assert.equal(codeOf("transit/export/encryption-key/missing", { mount_type: "transit" }), "not_found");
  assert.equal(codeOf("transit/keys/pen", { data: { name: "hmac" } }), "");
  assert.equal(codeOf("transit/keys/pen", {}, "update"), "");
  assert.equal(codeOf("auth/oidc/oidc/callback", { auth: { accessor: "hmac" } }), "");
  assert.equal(codeOf("sys/storage/raft/snapshot", {}), "");
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { RelayedResponse } from "#cluster/forwarding/outcome.ts";
import { decodeRequest, encodeRequest } from "#cluster/forwarding/wire/forwarded-request.ts";
import { decodeResponse, encodeResponse } from "#cluster/forwarding/wire/forwarded-response.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { aRequest } from "#test/forwarding/a-request.ts";

test("a request arrives as it was: token, address, certificate, headers, numbers of any size", () => {
  const request = aRequest();
  const came = decodeRequest(encodeRequest(request));
  assert.ok(came);
  const { headers, token, parameters, ...rest } = came;
  const { headers: _headers, token: sentToken, parameters: _parameters, ...sent } = request;
  assert.deepEqual(rest, sent);
  assert.deepEqual(token?.reveal(), sentToken?.reveal());
  assert.deepEqual(headers.names(), ["user-agent", "x-request-id"]);
  assert.equal(headers.get("User-Agent"), "curl/8");
  const data = parameters.get("data");
  assert.ok(data instanceof RawJson);
  assert.equal(new TextDecoder().decode(data.bytes), '{"n":12345678901234567890}');
  assert.equal(parameters.get("version"), "3");
  assert.deepEqual(parameters.get("path"), ["a", "b"]);
});

test("a write keeps its query", () => {
  const target = "/v1/secret/data/a?createIfNotExists=true";
  assert.equal(decodeRequest(encodeRequest(aRequest({ target })))?.target, target);
});

test("a missing token stays missing", () => {
  const { token: none, ...anonymous } = aRequest();
  assert.ok(none);
  assert.equal(decodeRequest(encodeRequest({ ...anonymous, token: undefined }))?.token, undefined);
});

test("invalid bytes decode to neither a request nor a response", () => {
  for (const bytes of [Uint8Array.of(0xff, 0xff, 0xff), new Uint8Array(), Uint8Array.of(0x12, 0x01, 0x78)]) {
    assert.equal(decodeRequest(bytes), undefined);
    assert.equal(decodeResponse(bytes), undefined);
  }
});

test("a response without a body decodes without one", () => {
  const response = new RelayedResponse({ status: 204, contentType: undefined, headers: {}, body: undefined });
  assert.deepEqual(decodeResponse(encodeResponse({ response, isNotExecuted: false })), {
    response,
    isNotExecuted: false,
  });
});

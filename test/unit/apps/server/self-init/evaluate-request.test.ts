import assert from "node:assert/strict";
import { test } from "node:test";
import { checkInputs, evaluateRequest } from "#apps/server/self-init/evaluate-request.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { accept, decide, lines, MINIMAL } from "../../../config/decide.ts";

const BASE = `${MINIMAL}seal "static" { current_key_id = "a"\ncurrent_key = "file:///key" }\n`;
const FIRST = 'request "first" { operation = "read"\npath = "a" }';
const FILES: Record<string, string> = { "/password": "\uFEFFs3cret\r\n", "/pem": "a\nb\n" };
const inputs = {
  environment: { TTL: "60", WORD: "s3cret" },
  files: { read: (path: string) => (FILES[path] ? utf8(FILES[path]) : ("missing" as const)) },
  earlier: new Map([["i.first", { request: { path: "a" }, response: { data: { keys: ["k"] } } }]]),
};

const textOf = (body: string) => `${BASE}initialize "i" {\n${FIRST}\nrequest "r" {\n${body}\n} }`;
const withValue = (value: string) => textOf(`operation = "update"\npath = "p"\ndata = { v = ${value} }`);
const requestWith = (value: string) => accept(withValue(value)).selfInit?.requests[1] ?? assert.fail();
const source = (kind: string, type: string, rest: string) =>
  `{ eval_source = "${kind}", eval_type = "${type}", ${rest} }`;
const earlier = (kind: string, selector: string) =>
  `initialize_name = "i", ${kind}_name = "first", field_selector = ${selector}`;

for (const [value, expected] of [
  ['{ a = [1, true, { b = "c" }] }', { a: [1, true, { b: "c" }] }],
  [source("env", "int", 'env_var = "TTL"'), 60],
  [source("env", "string", 'env_var = "UNSET"'), ""],
  [`[${source("env", "string", 'env_var = "WORD"')}]`, ["s3cret"]],
  [source("file", "string", 'path = "/password"'), "s3cret"],
  [source("file", "string", 'path = "/pem"'), "a\nb\n"],
  [source("request", "string", earlier("request", '"path"')), "a"],
  [source("response", "[]string", earlier("response", '["data", "keys"]')), ["k"]],
] as const) {
  test(`evaluates ${value}`, () => {
    assert.deepEqual(evaluateRequest(requestWith(value), inputs).data, { v: expected });
  });
}

for (const [value, message] of [
  [
    source("env", "string", 'env_var = "UNSET", require_present = true'),
    "the environment variable UNSET is not set",
  ],
  [source("env", "int", 'env_var = "WORD"'), "the environment variable WORD is not of type int"],
  [source("file", "string", 'path = "/none"'), "the file /none does not exist"],
] as const) {
  test(`reports before the first request that ${message}`, () => {
    assert.throws(() => checkInputs(requestWith(value), inputs), { message });
  });
}

test("a missing field of a response is an error", () => {
  const request = requestWith(source("response", "string", earlier("response", '["auth", "client_token"]')));
  assert.throws(() => evaluateRequest(request, inputs), {
    message: "the field auth.client_token in the response of i.first does not exist",
  });
});

test("JSON configuration declares the same requests as HCL", () => {
  const json = { initialize: [{ i: { request: [{ first: { operation: "read", path: "a" } }] } }] };
  const sources = [
    { name: "a.hcl", text: BASE },
    { name: "b.json", text: JSON.stringify(json) },
  ];
  assert.deepEqual(accept("", { sources }).selfInit, accept(`${BASE}initialize "i" { ${FIRST} }`).selfInit);
});

const RAFT = 'storage "raft" { path = "/d"\nretry_join { auto_join = "provider=k8s" } }';
for (const [text, reason] of [
  [textOf('operation = "put"\npath = "p"'), /operation: must be one of create, update/],
  [textOf('operation = "read"'), /path: is required/],
  [textOf('operation = "read"\npath = "p"\ndate = {}'), /supports only operation, path, data/],
  [textOf('operation = "read"\npath = "p"\nwhen = false'), /when: is rejected/],
  [textOf('operation = "read"\npath = "p"\nheaders = {}'), /headers: is rejected/],
  [textOf('operation = "read"\npath = "p"\ndata { a = 1 }\ndata { b = 1 }'), /data: is given twice/],
  [withValue(source("cel", "int", 'expression = "1"')), /eval_source must be env, file/],
  [withValue(source("env", "string", 'env_var = "A", required = true')), /has no key "required"/],
  [withValue(source("response", "any", 'initialize_name = "i", response_name = "r"')), /an earlier request/],
  [withValue("9007199254740993"), /put it in quotes/],
  [`${BASE}initialize "i" { ${FIRST}\n${FIRST} }`, /has the name "first" twice/],
  [textOf('operation = "read"\npath = "p"').replace('storage "inmem" {}', RAFT), /auto_join/],
  [`${BASE}initialize_recovery { pgp_keys = ["/a"]\nthreshold = 1 }`, /requires an initialize block/],
  [`${withValue("1")}\ninitialize_recovery { threshold = 1 }`, /pgp_keys: must list 1 to 255 files/],
] as const) {
  test(`the configuration is rejected: ${reason.source}`, () => {
    assert.match(lines(decide(text).errors).join("\n"), reason);
  });
}

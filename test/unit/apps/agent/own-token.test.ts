import assert from "node:assert/strict";
import { test } from "node:test";
import { usesToken, withoutToken, withPlainBody } from "#apps/agent/listener/own-token.ts";
import { utf8 } from "#lib/base/bytes.ts";

const post = (path: string, body: string) => ({
  method: "POST",
  target: `/v1/auth/token/${path}`,
  headers: [
    ["x-vault-token", "own"],
    ["content-type", "application/x-www-form-urlencoded"],
  ] as const,
  body: utf8(body),
});

for (const [path, body] of [
  ["lookup?help=1", '{"token":"other"}'],
  ["revoke-self?help=1", ""],
  ["lookup", '{"token":[]}'],
] as const)
  test(`the response to ${path} ${body} is redacted`, () => assert.ok(usesToken(post(path, body), "own")));

test("a lookup of another token reaches the server as plain JSON", () => {
  const { headers, body } = withPlainBody(post("lookup", '\ufeff{"token":"other"}'));
  assert.deepEqual(
    [new Map(headers).get("content-type"), body],
    ["application/json", utf8('{"token":"other"}')],
  );
});

test("the token in Vault's help response is removed", async () => {
  const response = { status: 200, contentType: "application/json", body: utf8('{"help":"a","id":"own"}') };
  assert.deepEqual((await withoutToken(response)).body, utf8('{"help":"a"}\n'));
});

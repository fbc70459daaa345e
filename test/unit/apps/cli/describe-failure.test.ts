import assert from "node:assert/strict";
import { test } from "node:test";
import { describeFailure } from "#apps/cli/describe-failure.ts";
import { utf8 } from "#lib/base/bytes.ts";
import { apiErrorOf } from "#lib/client/response.ts";

test("the advice after a denial names the decoded path and the namespace", () => {
  const request = { method: "GET", url: "http://127.0.0.1:8200/v1/kv/a%20b" };
  const error = apiErrorOf(request, 403, utf8('{"errors":["permission denied"]}'));
  const text = describeFailure(error, { program: "vault", lacksToken: false, target: { namespace: "team" } });
  assert.match(text, /"vault token capabilities -namespace=team 'kv\/a b'"/);
});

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

for (const [status, reason, command] of [
  [404, "no handler for route", "secrets list -address=http://b -namespace=team"],
  [400, "Vault is not initialized", "operator init -address=http://b"],
  [503, "Vault is sealed", "operator unseal -address=http://b"],
] as const) {
  test(`the advice after "${reason}" goes to the same server`, () => {
    const body = utf8(JSON.stringify({ errors: [reason] }));
    const error = apiErrorOf({ method: "GET", url: "http://b/v1/a" }, status, body);
    const target = { address: "http://b", namespace: "team" };
    const text = describeFailure(error, { program: "vault", lacksToken: false, target });
    assert.ok(text.includes(`"vault ${command}"`), text);
  });
}

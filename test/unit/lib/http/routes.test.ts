// A program's own pages beside Vault's API.
import assert from "node:assert/strict";
import { test } from "node:test";
import { utf8 } from "#lib/base/bytes.ts";
import type { ExchangeHandler } from "#lib/http/exchange.ts";
import { aFront } from "#test/http/front.ts";

const page =
  (text: string): ExchangeHandler =>
  () => ({ status: 200, contentType: "text/html", body: utf8(text) });

test("a route takes its path or all below its folder, the first that fits wins, and /v1/ stays the API's", async () => {
  const routes = new Map([
    ["/ui/assets/*", page("asset")],
    ["/ui/*", page("page")],
    ["/metrics", page("metrics")],
  ]);
  await using front = await aFront({ app: { routes } });
  const textAt = async (path: string): Promise<string> => {
    const response = await fetch(`http://127.0.0.1:${front.port}${path}`);
    return response.ok ? response.text() : String(response.status);
  };
  assert.equal(await textAt("/ui/"), "page");
  assert.equal(await textAt("/ui/secrets/kv?x=1"), "page");
  assert.equal(await textAt("/ui/assets/main.css"), "asset");
  assert.equal(await textAt("/metrics"), "metrics");
  assert.equal(await textAt("/metrics/more"), "404");
  assert.equal(await textAt("/uix"), "404");
  assert.match(await textAt("/v1/secret/a"), /"operation":"read"/);
});

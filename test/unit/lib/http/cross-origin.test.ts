// Browsers get Vault's headers before and while a page of another origin calls, and none of them without CORS.
import assert from "node:assert/strict";
import { after, before, describe, test } from "node:test";
import type { CrossOriginRules } from "#lib/http/cross-origin.ts";
import { aFront, type Front } from "#test/http/front.ts";
import { HttpClient } from "#test/http-client/http-client.ts";

const PAGE = "https://ui.example.com";
const HEADERS = ["X-Vault-Token", "X-Mine"];

describe("a front", () => {
  let front: Front;
  let client: HttpClient;
  let rules: CrossOriginRules | undefined;
  let lookUps = 0;

  before(async () => {
    const crossOrigin = (): CrossOriginRules | undefined => {
      lookUps++;
      return rules;
    };
    front = await aFront({ app: { crossOrigin } });
    client = new HttpClient({ address: `http://127.0.0.1:${front.port}` });
  });
  after(async () => {
    client[Symbol.dispose]();
    await front[Symbol.asyncDispose]();
  });

  async function ask(method: string, headers: Record<string, string>) {
    const response = await client.send({ method, path: "/v1/kv/a", headers });
    const shown = response.text === "" ? /^(access-control|vary|content-length)/ : /^(access-control|vary)/;
    const ofCors = Object.entries(response.headers).filter(([name]) => shown.test(name));
    return { status: response.status, headers: Object.fromEntries(ofCors), text: response.text };
  }

  const allowed = { "access-control-allow-origin": PAGE, vary: "Origin" };
  const preflight = {
    ...allowed,
    "access-control-allow-methods": "DELETE,GET,OPTIONS,POST,PUT,PATCH,LIST,SCAN,RECOVER",
    "access-control-allow-headers": "X-Vault-Token,X-Mine",
    "access-control-max-age": "300",
    "content-length": "0",
  };
  const wants = (method: string) => ({ Origin: PAGE, "Access-Control-Request-Method": method });
  const one = { origins: ["https://other", PAGE], headers: HEADERS };
  for (const [what, given, method, headers, status, expected] of [
    ["a preflight", one, "OPTIONS", wants("LIST"), 200, preflight],
    ["a preflight for a method that no page may use", one, "OPTIONS", wants("TRACE"), 405, {}],
    ["an OPTIONS that is no preflight", one, "OPTIONS", { Origin: PAGE }, 405, {}],
    ["a page's request", one, "GET", { Origin: PAGE }, 200, allowed],
    ["a page's request that is refused", one, "GET", { Origin: PAGE, "X-Vault-Wrap-TTL": "x" }, 400, allowed],
    ["a page that may not", one, "GET", { Origin: "https://ui.example.com.evil" }, 403, {}],
    ["a preflight of a page that may not", one, "OPTIONS", { ...wants("GET"), Origin: "null" }, 403, {}],
    ["a client that is no browser", one, "GET", {}, 200, {}],
    ["a page's request without CORS", undefined, "GET", { Origin: PAGE }, 200, {}],
    ["a preflight without CORS", undefined, "OPTIONS", wants("GET"), 405, {}],
  ] as const) {
    test(`${what} gets ${status}`, async () => {
      rules = given;
      const response = await ask(method, headers);
      assert.deepEqual([response.status, response.headers], [status, expected]);
      if (status === 403) assert.deepEqual(JSON.parse(response.text), { errors: ["origin not allowed"] });
    });
  }

  test("a page of this server itself is served, whichever others may call", async () => {
    rules = one;
    const response = await ask("PUT", { Origin: `http://127.0.0.1:${front.port}` });
    assert.deepEqual([response.status, response.headers], [200, {}]);
  });

  test("who names no origin costs no look at the rules", async () => {
    const before = lookUps;
    await ask("GET", {});
    assert.equal(lookUps, before);
  });
});

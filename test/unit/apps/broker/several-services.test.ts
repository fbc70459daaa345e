import assert from "node:assert/strict";
import type { IncomingMessage } from "node:http";
import { test } from "node:test";
import type { Service } from "#apps/broker/cluster/broker-cluster.ts";
import { type Filling, fillIn } from "#apps/broker/credentials/fill-in.ts";
import { signatureFault } from "#test/aws/verify-signature.ts";
import { aService } from "#test/broker/fake-broker-cluster.ts";

const filling = (credential: Filling["credential"], service: Partial<Service>): Filling => ({
  credential,
  service: aService({ placeFormat: "{credential}", ...service }),
});

async function filled(target: string, headers: Record<string, string>, fillings: readonly Filling[]) {
  const source = { headers: {}, httpVersionMajor: 1 } as IncomingMessage;
  const head = { method: "GET", target, headers };
  const request = await fillIn(head, fillings, { source, origin: "https://api.example.com" });
  return { target: request.target, headers: Object.fromEntries(request.headers) };
}

test("a placeholder is not replaced inside another service's credential", async () => {
  const other = filling("other", { placeholder: "guess", placeName: "x-key, authorization" });
  const main = filling("a-guess-z", { placeholder: "MAIN-KEY", placeFormat: "Bearer {credential}" });
  const { headers } = await filled("/", { authorization: "MAIN-KEY", "x-key": "guess" }, [main, other]);
  assert.deepEqual([headers.authorization, headers["x-key"]], ["Bearer a-guess-z", "other"]);

  const { target } = await filled("/hooks/MAIN-KEY/guess", {}, [
    filling("a-guess-z", { placeholder: "MAIN-KEY", place: "path", placeFormat: "/hooks/{credential}/" }),
    filling("other", { placeholder: "guess", place: "path" }),
  ]);
  assert.equal(target, "/hooks/a-guess-z/other");
});

test("a placeholder is not replaced inside a longer one", async () => {
  const { headers } = await filled("/", { "x-key": "PLACEHOLDER" }, [
    filling("short", { placeholder: "PLACE", placeName: "x-key" }),
    filling("long", { placeholder: "PLACEHOLDER", placeName: "x-key" }),
  ]);
  assert.equal(headers["x-key"], "long");
});

test("the format of a path can name another service's placeholder", async () => {
  const pair = [
    filling("7", { placeholder: "ACCOUNT", place: "path", placeFormat: "/v1/{credential}/" }),
    filling("key", { placeholder: "API-KEY", place: "path", placeFormat: "/v1/ACCOUNT/{credential}" }),
  ];
  for (const fillings of [pair, pair.toReversed()])
    assert.equal((await filled("/v1/ACCOUNT/API-KEY", {}, fillings)).target, "/v1/7/key");
});

test("a placeholder is not replaced inside an AWS session token", async () => {
  const authorization = "AWS4-HMAC-SHA256 Credential=A/1/r/sts/aws4_request, SignedHeaders=host, Signature=0";
  const { headers } = await filled("/", { authorization, "x-key": "guess" }, [
    filling({ accessKeyId: "id", secretAccessKey: "key", sessionToken: "a-guess-z" }, { place: "aws" }),
    filling("other", { placeholder: "guess", placeName: "x-key, x-amz-security-token" }),
  ]);
  assert.equal(headers["x-amz-security-token"], "a-guess-z");
});

test("two services fill one Basic header, cookie header or query", async () => {
  const both = (first: Partial<Service>, second = first) => [
    filling("id", { placeholder: "FIRST-KEY", ...first }),
    filling("k/y", { placeholder: "SECOND-KEY", ...second }),
  ];
  const authorization = `Basic ${btoa("FIRST-KEY:SECOND-KEY")}`;
  const basic = await filled("/", { authorization }, both({ place: "basic" }));
  assert.equal(basic.headers.authorization, `Basic ${btoa("id:k/y")}`);

  const cookie = (name: string) => ({ placeName: "cookie", placeFormat: `${name}={credential}` });
  const cookies = await filled("/", { cookie: "a=FIRST-KEY; b=SECOND-KEY" }, both(cookie("a"), cookie("b")));
  assert.equal(cookies.headers.cookie, "a=id; b=k/y");

  const parameters = both({ place: "query", placeName: "a" }, { place: "query", placeName: "b" });
  assert.equal((await filled("/?a=FIRST-KEY&b=SECOND-KEY", {}, parameters)).target, "/?a=id&b=k%2Fy");
});

test("an AWS signature covers the credentials of services that are listed after it", async () => {
  const scope = "A/1/eu-west-1/execute-api/aws4_request";
  const authorization = `AWS4-HMAC-SHA256 Credential=${scope}, SignedHeaders=host;x-api-key, Signature=0`;
  const { target, headers } = await filled("/?key=QUERY-KEY", { authorization, "x-api-key": "API-KEY" }, [
    filling({ accessKeyId: "id", secretAccessKey: "secret", sessionToken: undefined }, { place: "aws" }),
    filling("first", { placeholder: "API-KEY", placeName: "x-api-key" }),
    filling("second", { placeholder: "QUERY-KEY", place: "query", placeName: "key" }),
  ]);
  assert.deepEqual([headers["x-api-key"], target], ["first", "/?key=second"]);
  const request = { method: "GET", url: target, headers: { ...headers, host: "api.example.com" }, body: "" };
  assert.equal(signatureFault(request, new Map([["id", { secretKey: "secret" }]]), Date.now()), undefined);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { resigned } from "#apps/broker/credentials/fill-in.ts";
import { signedRequest } from "#integrations/clouds/aws/aws-request.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { signatureFault } from "#test/aws/verify-signature.ts";

const KEYS = { accessKeyId: "AKIAREAL", secretAccessKey: "real-secret", sessionToken: "real-session" };
const accounts = new Map([
  [KEYS.accessKeyId, { secretKey: KEYS.secretAccessKey, sessionToken: KEYS.sessionToken }],
]);
const origin = "https://inside.s3.amazonaws.com";

function signedBy(names: string, service = "s3"): string {
  const credential = `AKIAPLACEHOLDER/20200101/eu-west-1/${service}/aws4_request`;
  return `AWS4-HMAC-SHA256 Credential=${credential}, SignedHeaders=${names}, Signature=00`;
}

test("a request that a placeholder has signed is signed by the real key, for the same service", async () => {
  const empty = new Uint8Array(sha256("")).toHex();
  const headers = {
    authorization: signedBy("host;x-amz-content-sha256;x-amz-date;x-amz-meta-a"),
    "x-amz-content-sha256": empty,
    "x-amz-date": "20200101T000000Z",
    "x-amz-meta-a": "two  blanks",
    "user-agent": "not signed",
  };
  const head = { method: "GET", target: "/a%20b%2Bc/%C3%A9?prefix=x%2By&uploads=", headers };
  const signed = await resigned(head, { origin, body: undefined }, KEYS);
  assert.equal(signed["user-agent"], "not signed");
  const request = {
    method: head.method,
    url: head.target,
    headers: { ...signed, host: new URL(origin).host },
    body: "",
  };
  assert.equal(signatureFault(request, accounts, Date.now()), undefined);
});

test("a body whose hash is not among the headers is signed too", async () => {
  const headers = { authorization: signedBy("host;x-amz-date", "sts") };
  const body = "Action=GetCallerIdentity&Version=2011-06-15";
  const head = { method: "POST", target: "/", headers };
  const signed = await resigned(head, { origin, body: Buffer.from(body) }, KEYS);
  const request = { method: "POST", url: "/", headers: { ...signed, host: new URL(origin).host }, body };
  assert.equal(signatureFault(request, accounts, Date.now()), undefined);
});

test("signatures that cannot be made anew are refused", async () => {
  for (const headers of [
    { authorization: "Bearer AKIAPLACEHOLDER" },
    { authorization: signedBy("host"), "x-amz-content-sha256": "STREAMING-AWS4-HMAC-SHA256-PAYLOAD" },
  ]) {
    const signing = resigned({ method: "PUT", target: "/", headers }, { origin, body: undefined }, KEYS);
    await assert.rejects(signing, { name: "BrokerRejection", status: 400 });
  }
});

// The expected signatures were computed with botocore's S3 signer.
for (const [service, signature] of [
  ["s3-object-lambda", "06260610a669f527bc65be20c867bec9f38b32c4f99feeb3c8bd5ae2a2024e77"],
  ["s3-outposts", "b79beaa4d58fb148c8184bbfad9387aa5f1305d0b6ef3ce47be63d1b5e383494"],
  ["s3express", "3d42e00c7d18fd2c90205c66b42d2a361386548ab86c1a252bd01f9489e212d6"],
] as const)
  test(`${service} signs an object key as S3 does`, async () => {
    const request = {
      method: "GET",
      url: `${origin}/a%20b//c%3Dd`,
      headers: { "x-amz-content-sha256": "UNSIGNED-PAYLOAD" },
    };
    const { headers } = await signedRequest(request, { service, region: "eu-west-1" }, KEYS, 0);
    assert.equal(headers.authorization?.slice(-64), signature);
  });

test("a header with non-ASCII bytes is sent unchanged and unsigned", async () => {
  const disposition = Buffer.from('attachment; filename="Übersicht.pdf"').toString("latin1");
  const headers = { authorization: signedBy("content-disposition;host"), "content-disposition": disposition };
  const signed = await resigned({ method: "PUT", target: "/a", headers }, { origin, body: undefined }, KEYS);
  assert.equal(signed["content-disposition"], disposition);
  assert.doesNotMatch(signed.authorization ?? "", /content-disposition/);
});

test("an x-amz- header is signed as the bytes that are sent", async () => {
  // The second byte of "à" is a no-break space in Latin-1.
  const value = "voilà  Übersicht €";
  const bytes = Buffer.from(value).toString("latin1");
  const headers = {
    authorization: signedBy("host;x-amz-content-sha256;x-amz-meta-a"),
    "x-amz-content-sha256": sha256("").toHex(),
    "x-amz-meta-a": bytes,
  };
  const signed = await resigned({ method: "PUT", target: "/a", headers }, { origin, body: undefined }, KEYS);
  assert.equal(signed["x-amz-meta-a"], bytes);
  const decoded = { ...signed, host: new URL(origin).host, "x-amz-meta-a": value };
  const request = { method: "PUT", url: "/a", headers: decoded, body: "" };
  assert.equal(signatureFault(request, accounts, Date.now()), undefined);
});

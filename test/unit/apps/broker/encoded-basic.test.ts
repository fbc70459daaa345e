// A credential that is stored as base64 of `user:password`, for the format `Basic {credential}`.
import assert from "node:assert/strict";
import { test } from "node:test";
import { formsOfAll } from "#apps/broker/credentials/credential-forms.ts";
import { withCredential } from "#apps/broker/credentials/place-credential.ts";
import { innerSecretsOf } from "#lib/broker/stored-credential.ts";
import { aService, PLACEHOLDER } from "#test/broker/fake-broker-cluster.ts";

const service = aService({ placeFormat: "Basic {credential}" });
const headWith = (value: string) => ({
  method: "GET",
  target: "/",
  headers: { authorization: `Basic ${value}` },
});

for (const [pair, text, isRedacted] of [
  ["ann:real-password", "real-password", true],
  ["ann:real-password", "ann", false],
  ["ann.smith@example.com:secret", "secret", true],
  ["a-key-of-twenty-chars:X", "a-key-of-twenty-chars", true],
  ["a-key-of-twenty-chars:X", "X", false],
  ["a-key-of-twenty-chars:X\n", "a-key-of-twenty-chars", true],
  ["a-key-of-twenty-chars:\n", "a-key-of-twenty-chars", true],
  ["a-key-of-twenty-chars:api", "api", false],
  ["short-key:api_token", "short-key", true],
  ["short-key:api_token", "api_token", false],
  ["svc-artifactory-ci:hunter2", "hunter2", true],
  ["svc-artifactory-ci:hunter2", "svc-artifactory-ci", false],
  ["ann:p\u00e4ssword", "p\u00e4ssword", true],
] as const)
  test(`${text} of ${JSON.stringify(pair)} is ${isRedacted ? "" : "not "}redacted`, () => {
    const forms = formsOfAll(headWith(PLACEHOLDER), [{ service, credential: btoa(pair) }]);
    assert.equal(
      forms.some(({ secret }) => secret === text),
      isRedacted,
    );
  });

for (const [what, credential, sent] of [
  ["an encoded pair replaces the client's pair", btoa("ann:real-password"), "ann:real-password"],
  ["so does a pair with its scheme", `Basic ${btoa("ann:real-password")}`, "ann:real-password"],
  ["a bearer token loses its scheme", "Bearer real-token", "git:real-token"],
  ["a plain credential replaces only the password", "plain-password", "git:plain-password"],
] as const)
  test(what, () => {
    const { headers } = withCredential(headWith(btoa(`git:${PLACEHOLDER}`)), service, credential);
    assert.equal(headers.authorization, `Basic ${btoa(sent)}`);
  });

for (const credential of [
  `Basic ${btoa("ann:real-secret")}`,
  `Basic ${btoa("anna:real-secret").replaceAll("=", "")}`,
  "Bearer real-secret",
  "SSWS real-secret",
  "sid=real-secret",
  'Token token="real-secret"',
])
  test(`the secret in the stored header ${credential} is redacted`, () => {
    const whole = aService({ placeFormat: "{credential}" });
    const forms = formsOfAll(headWith(PLACEHOLDER), [{ service: whole, credential }]);
    assert.ok(forms.some(({ secret }) => secret === "real-secret"));
  });

test("only the session values of a stored list of cookies are redacted", () => {
  const cookies = aService({ placeName: "Cookie", placeFormat: "{credential}" });
  const credential = "tz=America/Los_Angeles; sid=0123456789abcdef";
  const forms = formsOfAll(headWith(PLACEHOLDER), [{ service: cookies, credential }]);
  const redacted = ["America/Los_Angeles", "0123456789abcdef"].filter((text) =>
    forms.some(({ secret }) => secret === text),
  );
  assert.deepEqual(redacted, ["0123456789abcdef"]);
});

for (const [credential, expected] of [
  ["s%3Akey.ab%2Fcd", ["s:key.ab/cd"]],
  ["id7:0123456789abcdef", ["0123456789abcdef"]],
  ["0123456789abcdef:fx", []],
  ["100%", []],
] as const)
  test(`the inner secrets of ${credential} are [${expected}]`, () => {
    assert.deepEqual(innerSecretsOf(aService(), credential), expected);
  });

test("the number of redacted cookies is limited", () => {
  const header = Array.from({ length: 99 }, (_, at) => `sid${at}=0123456789abcdef${at}`).join("; ");
  assert.equal(innerSecretsOf(aService({ placeName: "Cookie" }), header).length, 4);
});

test("a long cookie is redacted whatever its name", () => {
  const value = "0123456789".repeat(4);
  assert.deepEqual(innerSecretsOf(aService({ placeName: "Cookie" }), `d=${value}; lang=en`), [value]);
});

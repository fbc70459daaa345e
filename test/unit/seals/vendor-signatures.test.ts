// The fakes judge signatures as the vendors' own clients make them: recorded requests pass, and none that was changed does.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { aliCloudSignatureFault } from "#test/alicloud/fake-alicloud.ts";
import { signatureFault } from "#test/aws/verify-signature.ts";
import { type FakeRequest, testFile } from "#test/fakes/fake-vault.ts";

const recorded: { aws: FakeRequest[]; alicloud: FakeRequest[] } = JSON.parse(
  readFileSync(testFile("cloud-sdk-requests.json"), "utf8"),
);
const HOUR_MS = 3600_000;

test("requests of AWS' client: as they are, and with a changed byte, an old date, a wrong key", () => {
  const accounts = new Map([["AKIDEXAMPLE", { secretKey: "canary-of-the-secret-access-key" }]]);
  const others = new Map([["AKIDEXAMPLE", { secretKey: "another" }]]);
  for (const request of recorded.aws) {
    const date = String(request.headers["x-amz-date"]);
    const atMs = Date.parse(date.replace(/^(....)(..)(..T..)(..)(..)Z$/, "$1-$2-$3:$4:$5Z"));
    assert.equal(signatureFault(request, accounts, atMs), undefined);
    const changed = { ...request, body: request.body.replace("alias", "aliaz") };
    for (const wrong of [
      signatureFault(changed, accounts, atMs),
      signatureFault(request, accounts, atMs + HOUR_MS),
      signatureFault(request, others, atMs),
    ]) {
      assert.equal(wrong, "InvalidSignatureException");
    }
  }
});

test("requests of Alibaba Cloud's client: the same", () => {
  const accounts = new Map([["LTAIEXAMPLE", { secret: "canary-of-the-access-key-secret" }]]);
  const others = new Map([["LTAIEXAMPLE", { secret: "another" }]]);
  for (const { method, body } of recorded.alicloud) {
    const request = { method, parameters: new URLSearchParams(body) };
    const atMs = Date.parse(request.parameters.get("Timestamp") ?? "");
    assert.equal(aliCloudSignatureFault(request, accounts, atMs), undefined);
    assert.equal(aliCloudSignatureFault(request, accounts, atMs + HOUR_MS), "IllegalTimestamp");
    assert.equal(aliCloudSignatureFault(request, others, atMs), "SignatureDoesNotMatch");
    const changed = { method, parameters: new URLSearchParams(`${body}&KeyId2=x`) };
    assert.equal(aliCloudSignatureFault(changed, accounts, atMs), "SignatureDoesNotMatch");
  }
});

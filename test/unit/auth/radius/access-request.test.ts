import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { AccessRequest } from "#auth/radius/access-request.ts";
import { REJECT, radiusResponse } from "#test/radius/radius-response.ts";

const ASKER = { secret: "s3cret", nasPort: 10, nasIdentifier: "", needsMessageAuthenticator: false };
const ANN = { username: "ann", password: "pw" };

const respondTo = (request: AccessRequest, options: object = {}) =>
  radiusResponse(request.bytes, { secret: ASKER.secret, ...options });

test("an answer counts when it is signed for this very request", () => {
  const request = new AccessRequest(ASKER, ANN);
  const response = respondTo(request);
  assert.equal(request.isResponse(response), true);
  assert.equal(request.isAccepted(response), true);
  assert.equal(request.isAccepted(respondTo(request, { code: REJECT })), false);
  assert.equal(new AccessRequest(ASKER, ANN).isResponse(response), false);
  assert.equal(request.isResponse(respondTo(request, { secret: "other" })), false);
});

test("CVE-2024-3596: a reject that became an accept on its way is ignored", () => {
  const request = new AccessRequest(ASKER, ANN);
  const forged = respondTo(request, { code: REJECT });
  forged[0] = 2;
  // As if the digest collided: it is right, and the Message-Authenticator is not.
  forged.set(request.bytes.subarray(4, 20), 4);
  forged.set(createHash("md5").update(forged).update(ASKER.secret).digest(), 4);
  assert.equal(request.isResponse(forged), false);
  const bare = respondTo(request, { isProven: false });
  assert.equal(request.isResponse(bare), true);
  const strict = new AccessRequest({ ...ASKER, needsMessageAuthenticator: true }, ANN);
  assert.equal(strict.isResponse(respondTo(strict, { isProven: false })), false);
});

test("datagrams that are cut, or whose attributes do not fill them, are no answers", () => {
  const request = new AccessRequest(ASKER, ANN);
  const response = respondTo(request);
  for (let length = 0; length < response.length; length++)
    assert.equal(request.isResponse(response.subarray(0, length)), false, `${length} bytes`);
  const odd = Buffer.from(response);
  odd[21] = 1;
  assert.equal(request.isResponse(odd), false);
});

import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { test } from "node:test";
import { AccessRequest } from "#auth/radius/access-request.ts";
import { REJECT, radiusAnswer } from "#test/radius/radius-answer.ts";

const ASKER = { secret: "s3cret", nasPort: 10, nasIdentifier: "", needsMessageAuthenticator: false };
const ANN = { username: "ann", password: "pw" };

const answerTo = (request: AccessRequest, options: object = {}) =>
  radiusAnswer(request.bytes, { secret: ASKER.secret, ...options });

test("an answer counts when it is signed for this very request", () => {
  const request = new AccessRequest(ASKER, ANN);
  const answer = answerTo(request);
  assert.equal(request.isAnswer(answer), true);
  assert.equal(request.isAccepted(answer), true);
  assert.equal(request.isAccepted(answerTo(request, { code: REJECT })), false);
  assert.equal(new AccessRequest(ASKER, ANN).isAnswer(answer), false);
  assert.equal(request.isAnswer(answerTo(request, { secret: "other" })), false);
});

test("CVE-2024-3596: a reject that became an accept on its way is ignored", () => {
  const request = new AccessRequest(ASKER, ANN);
  const forged = answerTo(request, { code: REJECT });
  forged[0] = 2;
  // As if the digest collided: it is right, and the Message-Authenticator is not.
  forged.set(request.bytes.subarray(4, 20), 4);
  forged.set(createHash("md5").update(forged).update(ASKER.secret).digest(), 4);
  assert.equal(request.isAnswer(forged), false);
  const bare = answerTo(request, { isProven: false });
  assert.equal(request.isAnswer(bare), true);
  const strict = new AccessRequest({ ...ASKER, needsMessageAuthenticator: true }, ANN);
  assert.equal(strict.isAnswer(answerTo(strict, { isProven: false })), false);
});

test("datagrams that are cut, or whose attributes do not fill them, are no answers", () => {
  const request = new AccessRequest(ASKER, ANN);
  const answer = answerTo(request);
  for (let length = 0; length < answer.length; length++)
    assert.equal(request.isAnswer(answer.subarray(0, length)), false, `${length} bytes`);
  const odd = Buffer.from(answer);
  odd[21] = 1;
  assert.equal(request.isAnswer(odd), false);
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { writeError } from "#http-api/write-response.ts";
import { type ErrorCode, RETRY_RULES, saysNotExecuted, VaultError } from "#lib/base/vault-error.ts";
import { REQUEST_EFFECTS, type RequestEffect, RequestProgress } from "#sdk/logical/request-progress.ts";

const ERRORS = Object.keys(RETRY_RULES).map((code) => new VaultError(code as ErrorCode, code));

/** Judged by the response alone, as a client does. */
function invitesRetry(error: unknown): boolean {
  const { status, headers } = writeError(error);
  return [412, 429, 503].includes(status) || headers?.["Retry-After"] !== undefined;
}

test("the table covers exactly the errors after which clients repeat a write", () => {
  for (const error of ERRORS) assert.equal(saysNotExecuted(error), invitesRetry(error), error.code);
});

test("without an effect, every error is reported unchanged", () => {
  for (const error of ERRORS) assert.equal(new RequestProgress().failure(error), error);
});

for (const effect of Object.keys(REQUEST_EFFECTS) as RequestEffect[]) {
  test(`after the effect ${effect}, no error of the request or its parent causes a resend`, () => {
    const parent = new RequestProgress();
    const progress = new RequestProgress(parent);
    progress.record(effect);
    for (const error of ERRORS)
      for (const reported of [progress.failure(error), parent.failure(error)]) {
        assert.equal(invitesRetry(reported), false, error.code);
        if (!invitesRetry(error)) assert.equal(reported, error);
      }
  });

  test(`a token use followed by ${effect} is resumable only if that is a token use too`, () => {
    const progress = new RequestProgress();
    progress.record("token-use");
    progress.record(effect);
    assert.equal(progress.isResumable, effect.endsWith("token-use"));
  });
}

test("a sub-request's token use cannot be resumed", () => {
  const progress = new RequestProgress(new RequestProgress());
  progress.record("token-use");
  assert.equal(progress.isResumable, false);
});

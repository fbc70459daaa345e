import assert from "node:assert/strict";
import { test } from "node:test";
import { ResponseWatch } from "#apps/server/request/conditions/response-watch.ts";
import { unknownIssuer } from "#engines/pki/issuers/stored-issuers.ts";
import { writeError } from "#http-api/write-response.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { aRequest } from "#test/forwarding/a-request.ts";

/** @param isForwarded the leader's response arrives instead of its error */
async function countsAsFailure(handler: () => Promise<never>, isForwarded: boolean): Promise<boolean> {
  let hasFailed = false;
  const status = { get: () => 0, set: () => (hasFailed = true) };
  const route = {
    mount: { entry: { path: "pki/" } },
    match: { path: { operations: {}, pattern: "issuer" } },
  };
  const watch = new ResponseWatch(
    { status, clock: { monotonicMs: () => 1 }, barrier: {} } as never,
    { call: async () => {} } as never,
    { place: (request: unknown) => request, findRoute: () => route } as never,
  );
  const outcome = isForwarded ? handler().catch(writeError) : handler();
  await Promise.allSettled([watch.watch(aRequest(), () => outcome as never)]);
  return hasFailed;
}

for (const isForwarded of [false, true])
  test(`a ${isForwarded ? "forwarded" : "local"} 500 is a failure, unless the client caused it`, async () => {
    const handlers = [() => Promise.reject(new VaultError("internal", "bug")), async () => unknownIssuer()];
    assert.deepEqual(await Promise.all(handlers.map((one) => countsAsFailure(one, isForwarded))), [
      true,
      false,
    ]);
  });

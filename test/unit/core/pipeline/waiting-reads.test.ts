import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { systemPath, systemReads } from "#core/model/system-path.ts";
import { LARGE_BYTES } from "#lib/base/response-room.ts";
import { awaitRoom } from "#sdk/framework/await-room.ts";
import { aCore } from "#test/core-harness/a-core.ts";
import { asRequest } from "#test/core-harness/test-request.ts";
import { ManualAdmission, overloaded } from "#test/http/manual-admission.ts";

test("reads of a large secret that arrive together wait for their turns without reading it", async () => {
  let reads = 0;
  const read = systemReads(() => ({ data: { value: "x".repeat(LARGE_BYTES), reads: ++reads } }));
  const paths = [systemPath({ pattern: "large", summary: "A large value.", operations: { read } })];
  const core = await aCore({
    engines: [{ type: "system", kind: "secret", isBuiltIn: true, paths, open: () => undefined }],
    mounts: [{ path: "sys/", type: "system" }],
  });
  const host = new ManualAdmission();
  const responses = Array.from({ length: 100 }, () => {
    const request = asRequest({ method: "GET", path: "sys/large" }, core.rootToken);
    return host.largeResponses.build(request, "large", async () => {
      await setImmediate();
      await core.thread.pipeline.handle(request);
      return { status: 200, contentType: undefined, body: undefined };
    });
  });
  await setImmediate();
  assert.equal(reads, 1);
  for (; reads < 101; await setImmediate()) host.turns(1);
  assert.equal((await Promise.all(responses)).length, 100);
});

test("a read that has consumed a use of its token gets its response even without room", async () => {
  const core = await aCore({ policies: { default: { "auth/token/lookup-self": ["read"] } } });
  const token = (await core.post("auth/token/create", { num_uses: 2 })).auth.client_token;
  const request = asRequest({ method: "GET", path: "auth/token/lookup-self" }, token);
  const result = await core.node.turns.during(Promise.resolve(core.thread.pipeline.handle(request)));
  request.responseRoom = { turnFor: () => undefined, grow: () => Promise.reject(overloaded("full")) };
  await assert.doesNotReject(async () => awaitRoom(request, result));
});

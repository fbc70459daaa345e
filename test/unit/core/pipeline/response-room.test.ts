import assert from "node:assert/strict";
import { mkdtempDisposableSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { writeInTurn } from "#http-api/vault-api.ts";
import { LARGE_BYTES, type ResponseRoom } from "#lib/base/response-room.ts";
import { awaitRoom } from "#sdk/framework/await-room.ts";
import { asRequest, type TestRequest } from "#test/core-harness/test-request.ts";
import { anResponse } from "#test/http/front.ts";
import { overloaded } from "#test/http/manual-admission.ts";
import { auditedCore, declaredFile } from "../audit/stage/audited-core.ts";

const FULL: ResponseRoom = {
  grow: (bytes) => (bytes < LARGE_BYTES ? undefined : Promise.reject(overloaded("full"))),
  turnFor: () => undefined,
};
const LARGE = { text: "x".repeat(LARGE_BYTES) };

function withoutRoom(request: TestRequest, token = "") {
  return { ...asRequest(request, token), responseRoom: FULL };
}

test("a large read without room is audited as rejected, without its data", async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-audit-"));
  const file = join(directory.path, "log");
  const { core, audit } = await auditedCore({ declared: [declaredFile("file/", file)] });
  await core.post("b/box/a", { value: LARGE });
  const request = withoutRoom({ method: "GET", path: "b/box/a" }, core.rootToken);
  await assert.rejects(async () => core.thread.pipeline.handle(request), { code: "too_many_requests" });
  const { type, error, response } = JSON.parse(readFileSync(file, "utf8").split("\n").at(-2) ?? "");
  assert.deepEqual([type, Object.keys(response.data)], ["response", ["error"]]);
  assert.match(error, /too many requests/);
  audit.close();
});

test("the response to a write, or with a new lease, is never withheld", async () => {
  const [read, write] = [
    withoutRoom({ method: "GET", path: "a" }),
    withoutRoom({ method: "PUT", path: "a" }),
  ];
  await awaitRoom(read, anResponse(read, LARGE, { newLease: { id: "lease", seconds: 60 } }));
  await awaitRoom(write, anResponse(write, LARGE));
  await assert.rejects(async () => awaitRoom(read, anResponse(read, LARGE)), { code: "too_many_requests" });
});

test("auditing and encoding a large read stop when its client has left", async (t) => {
  using directory = mkdtempDisposableSync(join(tmpdir(), "coffer-audit-"));
  const file = join(directory.path, "log");
  const { core, audit } = await auditedCore({ declared: [declaredFile("file/", file)] });
  const value = { names: Array.from({ length: 9000 }, (_, at) => `a rather long name ${at}`) };
  await core.post("b/box/a", { value });
  let [remainingMs, nowMs] = [60_000, performance.now()];
  // Every pause ends its time slice.
  t.mock.method(performance, "now", () => (nowMs += 11));
  const request = {
    ...asRequest({ method: "GET", path: "b/box/a" }, core.rootToken),
    remainingMs: () => remainingMs,
    responseRoom: { grow: () => (remainingMs = 0), turnFor: () => undefined },
  };
  await assert.rejects(async () => core.thread.pipeline.handle(request), /no longer waiting/);
  const { type, response } = JSON.parse(readFileSync(file, "utf8").split("\n").at(-2) ?? "");
  assert.deepEqual([type, Object.keys(response.data)], ["response", ["error"]]);
  await assert.rejects(async () => writeInTurn(request, anResponse(request, value)), /no longer waiting/);
  audit.close();
});

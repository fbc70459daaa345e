import assert from "node:assert/strict";
import { Socket } from "node:net";
import { test } from "node:test";
import { proveListMethod } from "#lib/http/list-method.ts";

test("the startup self-test is repeated after a timeout", async (t) => {
  t.mock.method(Socket.prototype, "setTimeout").mock.mockImplementationOnce(function (
    this: Socket,
    _,
    onTimeout,
  ) {
    onTimeout?.();
    return this;
  });
  await assert.doesNotReject(proveListMethod());
});

import assert from "node:assert/strict";
import { test } from "node:test";
import { setImmediate } from "node:timers/promises";
import { CallerStream } from "#cluster/forwarding/receiver/caller-stream.ts";
import { encodeRequest } from "#cluster/forwarding/wire/forwarded-request.ts";
import { encodeParts } from "#cluster/forwarding/wire/message-codec.ts";
import { aRequest } from "#test/forwarding/a-request.ts";
import { said } from "#test/forwarding/forwarding-pair.ts";

test("a large response counts as unsent until its last part has left", async () => {
  let heldBytes = 0;
  const outlet = {
    bufferedBytes: 0,
    send() {
      outlet.bufferedBytes = Number.POSITIVE_INFINITY;
    },
  };
  const stream = new CallerStream({
    opening: { isProved: true } as never,
    serve: () => said("x".repeat(100_000)),
    limits: { maxBytes: 10_000, maxTotalBytes: 10_000, maxCalls: 1 },
    holdUnsent(bytes) {
      heldBytes += bytes;
      return () => {
        heldBytes -= bytes;
      };
    },
    outlet,
    nowMs: () => 0,
    reject: (reason) => assert.fail(reason),
  });
  const request = { call: 1, bytes: encodeRequest(aRequest()), isLast: true, isCancelled: false };
  stream.received(encodeParts([request], { clockMs: 0 }));
  await setImmediate();
  assert.ok(heldBytes > 100_000);
  outlet.bufferedBytes = 0;
  stream.drained();
  await setImmediate();
  assert.equal(heldBytes, 0);
});

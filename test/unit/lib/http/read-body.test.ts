import assert from "node:assert/strict";
import { IncomingMessage } from "node:http";
import { Socket } from "node:net";
import { test } from "node:test";
import { readBody } from "#lib/http/read-body.ts";

/** A request that has come in before its turn. */
function arrived(parts: readonly string[]): IncomingMessage {
  const incoming = new IncomingMessage(new Socket());
  for (const part of parts) incoming.push(Buffer.from(part));
  incoming.push(null);
  return Object.assign(incoming, { httpVersionMajor: 1, complete: true });
}

test("a body that came in several parts before it was asked for is read whole", async () => {
  const body = await readBody(arrived(['{"value":"a', "b", 'c"}']), {
    limit: { bytes: 100 },
    parse: (bytes) => Buffer.from(bytes).toString(),
  });
  assert.equal(body, '{"value":"abc"}');
});

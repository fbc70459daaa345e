import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http2";
import { type AddressInfo, connect } from "node:net";
import { test } from "node:test";
import { Http2Response } from "#lib/http/responses.ts";

const HEADERS = 1;
const DATA = 0;
const END_STREAM = 1;

/** RFC 9113 §3.4 and §4.1; HPACK says GET, http, "/" and that the host is "a". */
const REQUEST = Buffer.concat([
  Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
  Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]),
  Buffer.from([0, 0, 6, HEADERS, 0x05, 0, 0, 0, 1, 0x82, 0x86, 0x84, 0x01, 0x01, 0x61]),
]);

/** Type, and whether the stream ends with it, of each frame of the first stream. */
function framesOf(bytes: Buffer): [type: number, isLast: boolean][] {
  const frames: [number, boolean][] = [];
  for (let at = 0; at + 9 <= bytes.length; at += 9 + bytes.readUIntBE(at, 3)) {
    const isOurs = bytes.readUInt32BE(at + 5) === 1;
    if (isOurs) frames.push([bytes.readUInt8(at + 3), (bytes.readUInt8(at + 4) & END_STREAM) !== 0]);
  }
  return frames;
}

test("an answer's last bytes end it: no frame comes after them", async () => {
  const server = createServer({ Http2ServerResponse: Http2Response }, (_, response) => {
    response.writeHead(200, { "Content-Type": "text/plain" });
    response.end("hello");
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const client = connect((server.address() as AddressInfo).port, "127.0.0.1");
  client.write(REQUEST);
  let bytes = Buffer.alloc(0);
  for await (const chunk of client) {
    bytes = Buffer.concat([bytes, chunk]);
    if (framesOf(bytes).some(([, isLast]) => isLast)) break;
  }
  server.close();
  assert.deepEqual(framesOf(bytes), [
    [HEADERS, false],
    [DATA, true],
  ]);
});

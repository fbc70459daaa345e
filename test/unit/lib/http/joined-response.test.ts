import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer, type RequestListener } from "node:http";
import { type AddressInfo, connect } from "node:net";
import { test } from "node:test";
import { JoinedResponse } from "#lib/http/responses.ts";

/** The answers of `listener` to a client that sends `requests` in one packet. */
async function readResponses(requests: string, listener: RequestListener): Promise<string> {
  const server = createServer({ ServerResponse: JoinedResponse as never }, listener);
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  socket.write(requests);
  let text = "";
  for await (const chunk of socket) text += chunk;
  server.close();
  return text;
}

const get = (path: string, connection = "keep-alive"): string =>
  `GET ${path} HTTP/1.1\r\nHost: a\r\nConnection: ${connection}\r\n\r\n`;

test("pipelined requests are answered in order, whoever is ready first", async () => {
  const waiting: (() => void)[] = [];
  const text = await readResponses(get("/1") + get("/2") + get("/3", "close"), ({ url }, response) => {
    const respond = (): void => void response.end(Buffer.from(`<${url}>`));
    if (url === "/1") waiting.push(respond);
    else respond();
    if (url === "/3") setImmediate(() => waiting.pop()?.());
  });
  assert.deepEqual(text.match(/<.+?>/g), ["</1>", "</2>", "</3>"]);
});

test("an answer written in parts keeps their order", async () => {
  const text = await readResponses(get("/", "close"), (_, response) => {
    response.writeHead(200, { "Content-Length": 6 });
    for (const part of ["ab", "cd"]) response.write(Buffer.from(part));
    response.end(Buffer.from("ef"));
  });
  assert.match(text, /\r\n\r\nabcdef$/);
});

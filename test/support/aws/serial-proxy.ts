// Forwards one request at a time. moto checks a condition and then writes without a lock, so two concurrent
// conditional writes can both succeed, which DynamoDB never allows.
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse, request as send } from "node:http";
import type { AddressInfo } from "node:net";

export interface SerialProxy extends AsyncDisposable {
  readonly origin: string;
}

export async function startSerialProxy(target: string): Promise<SerialProxy> {
  let queue: Promise<unknown> = Promise.resolve();
  const server = createServer((request, response) => {
    queue = queue.then(() => forward(target, request, response)).catch(() => response.destroy());
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    origin: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    async [Symbol.asyncDispose]() {
      server.closeAllConnections();
      await once(server.close(), "close");
    },
  };
}

/** Keeps the Host header, which is signed. */
async function forward(target: string, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const { method, url: path, headers } = request;
  const body = Buffer.concat(await request.toArray());
  const sent = send(target, { method, path, headers, agent: false }).end(body);
  const [received] = (await once(sent, "response")) as [IncomingMessage];
  const content = Buffer.concat(await received.toArray());
  // moto closes each connection, whereas DynamoDB keeps them open.
  const { connection: _, ...passedOn } = received.headers;
  response.writeHead(received.statusCode ?? 502, passedOn).end(content);
}

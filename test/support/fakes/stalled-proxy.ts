// A forward proxy that sends a fixed reply to the first request, and then leaves the connection open.
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";

export interface StalledProxy extends Disposable {
  readonly url: string;
  /** Resolves when the request has arrived. */
  readonly requested: Promise<void>;
  /** Resolves when the client has closed the connection. */
  readonly closed: Promise<void>;
}

export async function startStalledProxy(reply = ""): Promise<StalledProxy> {
  const [requested, closed] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  const server = createServer((socket) => {
    socket.on("error", () => undefined).once("close", () => closed.resolve());
    socket.once("data", () => socket.write(reply, () => requested.resolve()));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    requested: requested.promise,
    closed: closed.promise,
    [Symbol.dispose]: () => void server.close(),
  };
}

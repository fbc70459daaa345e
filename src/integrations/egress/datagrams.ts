// One request and response over UDP. Either may be lost, so the request is repeated.
import { createSocket } from "node:dgram";
import type { LookupAddress } from "node:dns";
import { lookup } from "node:dns/promises";
import { MAX_TIMER_MS } from "#lib/base/duration.ts";
import { formatHostPort } from "#lib/base/host-port.ts";
import { type DatagramExchange, EgressError } from "#sdk/logical/egress.ts";

const AGAIN_MS = 1000;

type FindAddresses = (host: string) => Promise<readonly LookupAddress[]>;

/** Tries the name's addresses in order until one responds; they share the timeout. @throws EgressError */
export async function exchangeDatagrams(
  exchange: DatagramExchange,
  findAddresses: FindAddresses = (host) => lookup(host, { all: true }),
): Promise<Uint8Array> {
  const { host, port } = exchange;
  const addresses = await findAddresses(host).catch((error: Error) => {
    const place = formatHostPort({ host, port });
    throw new EgressError("unreachable", `${place} cannot be found: ${error.message}`, { cause: error });
  });
  const endsAtMs = performance.now() + Math.min(exchange.timeoutMs, MAX_TIMER_MS);
  let failure: unknown;
  for (const [at, address] of addresses.entries()) {
    const shareMs = (endsAtMs - performance.now()) / (addresses.length - at);
    try {
      return await ask(address, exchange, shareMs);
    } catch (error) {
      failure = error;
    }
  }
  throw failure;
}

async function ask(
  { address, family }: LookupAddress,
  { host, port, message, isResponse, timeoutMs }: DatagramExchange,
  shareMs: number,
): Promise<Uint8Array> {
  const place = formatHostPort({ host, port });
  const socket = createSocket(family === 6 ? "udp6" : "udp4");
  const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>();
  const failed = (error: Error) =>
    reject(new EgressError("unreachable", `${place} cannot be reached: ${error.message}`, { cause: error }));
  socket.on("error", failed);
  socket.on("message", (response) => {
    if (isResponse(response)) resolve(response);
  });
  const send = (): void => socket.send(message);
  const again = setInterval(send, AGAIN_MS);
  const deadline = setTimeout(
    () => reject(new EgressError("timed out", `${place} did not respond within ${timeoutMs / 1000} s`)),
    shareMs,
  );
  try {
    // A connected socket receives only this server's datagrams. Only the callback reports a missing route.
    socket.connect(port, address, (error?: Error) => (error ? failed(error) : send()));
    return await promise;
  } finally {
    clearInterval(again);
    clearTimeout(deadline);
    socket.close();
  }
}

// The load, in a process of its own: `connections` clients that each send, wait, and send again, for one slice of time
// after the other. Asked over its IPC channel.
import { setTimeout as delay } from "node:timers/promises";
import { Http1Client, type Target } from "./http1-client.ts";
import { Http2Client } from "./http2-client.ts";
import type { LoadClient, PreparedRequest } from "./load-client.ts";
import { isNumbered, numbered, type RequestParts, requestBytes } from "./request-parts.ts";

export interface LoadOrder {
  /** Connections are spread evenly over several. */
  target: Target | readonly Target[];
  connections: number;
  /** `{n}` is replaced by a number below `keys`, drawn evenly. */
  request: RequestParts;
  keys: number;
  /** At most so many, evenly spaced; without: each client sends again as soon as it is answered. */
  perSecond?: number;
  /** Sent on each new connection, because servers soon close those that send nothing. */
  firstRequest?: RequestParts;
}

/** `each`: every key once, in order. That and `answers` take as long as they take. */
export type LoadCall = { open: LoadOrder } | { sliceMs: number } | { responses: number } | { each: true };

export interface Slice {
  /** Whole answers, by status. */
  statuses: Record<string, number>;
  responses: number;
  perSecond: number;
  p50Ms: number;
  p99Ms: number;
}

const PREPARED = 100_000;
const OPENED_AT_ONCE = 256;

let order: LoadOrder;
let clients: ReconnectingClient[] = [];
let requests: PreparedRequest[] = [];

// Nobody is left to ask.
process.on("disconnect", () => process.exit());
process.on("message", (call: LoadCall) => {
  respond(call).then(
    (result) => process.send?.({ result }),
    (error) => process.send?.({ error: String(error) }),
  );
});

async function respond(call: LoadCall): Promise<Slice | undefined> {
  if ("open" in call) {
    order = call.open;
    const { connections } = order;
    const targets = [order.target].flat();
    let opened = 0;
    async function connect(): Promise<ReconnectingClient> {
      const target = targets[opened++ % targets.length] as Target;
      const client = await openReconnecting(target);
      if (order.firstRequest)
        await client.send({ parts: order.firstRequest, bytes: requestBytes(order.firstRequest) });
      return client;
    }
    while (clients.length < connections) {
      const length = Math.min(OPENED_AT_ONCE, connections - clients.length);
      clients = clients.concat(await Promise.all(Array.from({ length }, connect)));
    }
    return undefined;
  }
  if ("each" in call) return eachOnce();
  if ("responses" in call) {
    let left = call.responses;
    return slice(() => left-- > 0);
  }
  const endAt = performance.now() + call.sliceMs;
  return slice(() => performance.now() < endAt);
}

type ReconnectingClient = Pick<LoadClient, "send" | "close">;

/** A server that starts further threads asks its busy clients to reconnect. */
async function openReconnecting(target: Target): Promise<ReconnectingClient> {
  const open = target.protocol === "http2" ? Http2Client.open : Http1Client.open;
  let client: LoadClient = await open(target);
  const reconnect = async (request: PreparedRequest): Promise<number> => {
    client.close();
    client = await open(target);
    return client.send(request);
  };
  return {
    send: (request) => (client.isDismissed ? reconnect(request) : client.send(request)),
    close: () => client.close(),
  };
}

function slice(goesOn: () => boolean): Promise<Slice> {
  if (requests.length === 0) requests = prepared();
  return measured(() => (goesOn() ? requests[Math.floor(Math.random() * requests.length)] : undefined));
}

function eachOnce(): Promise<Slice> {
  let next = 0;
  return measured(() => (next < order.keys ? prepare(next++) : undefined));
}

async function measured(next: () => PreparedRequest | undefined): Promise<Slice> {
  const times: number[] = [];
  const statuses: Record<string, number> = {};
  const startedAt = performance.now();
  let sent = 0;
  await Promise.all(
    clients.map(async (client) => {
      for (let request = next(); request; request = next()) {
        const sentAt = await due(startedAt, sent++);
        const status = await client.send(request);
        times.push(performance.now() - sentAt);
        statuses[status] = (statuses[status] ?? 0) + 1;
      }
    }),
  );
  const seconds = (performance.now() - startedAt) / 1000;
  const sorted = Float64Array.from(times).sort();
  const at = (share: number): number => sorted[Math.floor(sorted.length * share)] ?? Number.NaN;
  return {
    statuses,
    responses: times.length,
    perSecond: times.length / seconds,
    p50Ms: at(0.5),
    p99Ms: at(0.99),
  };
}

/** When a request is to be sent: waiting for its turn is its own time only where no client was free. */
async function due(startedAt: number, at: number): Promise<number> {
  const { perSecond } = order;
  const dueAt = perSecond === undefined ? 0 : startedAt + (at * 1000) / perSecond;
  const waitMs = dueAt - performance.now();
  if (waitMs > 0) await delay(waitMs);
  return waitMs > 0 || perSecond === undefined ? performance.now() : dueAt;
}

/** All keys, or as many drawn evenly as there is room for. */
function prepared(): PreparedRequest[] {
  const { request, keys } = order;
  if (!isNumbered(request)) return [prepare(0)];
  const drawn = (at: number): number => (keys <= PREPARED ? at : Math.floor(Math.random() * keys));
  return Array.from({ length: Math.min(keys, PREPARED) }, (_, at) => prepare(drawn(at)));
}

function prepare(number: number): PreparedRequest {
  const parts = numbered(order.request, number);
  return { parts, bytes: requestBytes(parts) };
}

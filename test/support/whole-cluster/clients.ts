// Sends HTTP requests to the nodes, from a machine that reaches all of them even during a partition.
import type { IncomingHttpHeaders } from "node:http";
import { type Call, CLIENT_ADDRESS, type Exchange, field, outcomeOf } from "./exchange.ts";
import { CORRELATION_HEADER } from "./models/secrecy.ts";
import { API_PORT, type Node } from "./node.ts";
import { Machine } from "./platform/machine.ts";
import { httpModuleOf } from "./platform/net-modules.ts";
import type { Network } from "./platform/network.ts";
import { Process } from "./platform/process.ts";
import type { Thread } from "./platform/thread.ts";

const TIMEOUT_MS = 6000;

interface Received {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly bytes: Buffer;
  readonly error?: string;
}

export class Clients {
  readonly #thread: Thread;
  readonly #http: ReturnType<typeof httpModuleOf>;
  readonly #onExchange: (exchange: Exchange, call: Call) => void;
  #order = 0;

  constructor(network: Network, onExchange: (exchange: Exchange, call: Call) => void) {
    this.#thread = new Process(new Machine(network, "clients", CLIENT_ADDRESS)).main;
    this.#thread.onEnd = (error) => network.world.fail(error);
    this.#http = httpModuleOf(this.#thread);
    this.#onExchange = onExchange;
  }

  /** The next position in the order of all request starts and ends. */
  next(): number {
    return ++this.#order;
  }

  /** @param who names the caller in the trace @throws Violation */
  async send(who: string, node: Node, call: Call): Promise<Exchange> {
    const { world } = this.#thread;
    const begun = { begunAt: this.next(), begunMs: world.nowMs };
    const headers = { ...call.headers, [CORRELATION_HEADER]: String(begun.begunAt) };
    const { status, bytes, error, ...response } = await this.#receive(node, { ...call, headers });
    const json: unknown = bytes[0] === 0x7b ? JSON.parse(bytes.toString()) : undefined;
    const result = error ?? `${status} ${field({ json }, "errors") ?? ""}`.replace(/\s+/g, " ").trim();
    const tookMs = Math.round(world.nowMs - begun.begunMs);
    const summary = `${who}: ${call.method} ${call.path} at ${node.name} → ${result} (${tookMs} ms)`;
    const hasNoEffect = error === "ECONNREFUSED" || result.includes("failed to audit request");
    const outcome = hasNoEffect ? "unserved" : outcomeOf(status);
    const exchange = {
      ...begun,
      ...response,
      endedAt: this.next(),
      endedMs: world.nowMs,
      outcome,
      status,
      bytes,
      json,
      summary,
    };
    world.note(summary);
    this.#onExchange(exchange, call);
    return exchange;
  }

  #receive(
    node: Node,
    { method, path, token, body, headers, timeoutMs = TIMEOUT_MS }: Call,
  ): Promise<Received> {
    const { promise, resolve } = Promise.withResolvers<Received>();
    const failed = ({ code }: { code?: string }): void =>
      resolve({ status: 0, headers: {}, bytes: Buffer.alloc(0), error: code ?? "failed" });
    const request = this.#http.request({
      ...{ host: node.machine.address, port: API_PORT, method, path: `/v1/${path}` },
      headers: { ...headers, ...(token !== undefined && { "X-Vault-Token": token }) },
    });
    const late = this.#thread.after(timeoutMs, () => failed({ code: "timeout" }));
    request.on("error", failed).on("response", (response) => {
      const parts: Buffer[] = [];
      response.on("error", failed).on("data", (part) => parts.push(part));
      response.on("end", () =>
        resolve({ status: response.statusCode ?? 0, headers: response.headers, bytes: Buffer.concat(parts) }),
      );
    });
    request.end(body instanceof Uint8Array ? body : body && JSON.stringify(body));
    return promise.finally(() => {
      late.isCancelled = true;
      request.destroy();
    });
  }
}

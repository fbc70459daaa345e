// Sends HTTP requests to the nodes, from a machine that reaches all of them even during a partition.
import { Violation } from "#test/simulation/world/violation.ts";
import { type Call, type Exchange, field, outcomeOf } from "./exchange.ts";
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
  readonly bytes: Buffer;
  readonly error?: string;
}

export class Clients {
  readonly #thread: Thread;
  readonly #http: ReturnType<typeof httpModuleOf>;
  readonly #onExchange: (exchange: Exchange) => void;
  #order = 0;
  /** Whether the disk of an audit log has been full. */
  mayFailToAudit = false;

  constructor(network: Network, onExchange: (exchange: Exchange) => void) {
    this.#thread = new Process(new Machine(network, "clients", "10.0.1.1")).main;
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
    const { status, bytes, error } = await this.#receive(node, { ...call, headers });
    const json: unknown = bytes[0] === 0x7b ? JSON.parse(bytes.toString()) : undefined;
    const result = error ?? `${status} ${field({ json }, "errors") ?? ""}`.replace(/\s+/g, " ").trim();
    const tookMs = Math.round(world.nowMs - begun.begunMs);
    const summary = `${who}: ${call.method} ${call.path} at ${node.name} → ${result} (${tookMs} ms)`;
    const outcome = error === "ECONNREFUSED" ? "unserved" : outcomeOf(status);
    const exchange = {
      ...begun,
      endedAt: this.next(),
      endedMs: world.nowMs,
      outcome,
      status,
      bytes,
      json,
      summary,
    };
    world.note(summary);
    // An unseal key also completes a join, which fails with this status if the cluster is unreachable.
    const isExcused =
      result.includes("failed to join") || (this.mayFailToAudit && result.includes("failed to audit"));
    if (status === 500 && !isExcused) throw new Violation("no internal errors", summary);
    this.#onExchange(exchange);
    return exchange;
  }

  #receive(
    node: Node,
    { method, path, token, body, headers, timeoutMs = TIMEOUT_MS }: Call,
  ): Promise<Received> {
    const { promise, resolve } = Promise.withResolvers<Received>();
    const failed = ({ code }: { code?: string }): void =>
      resolve({ status: 0, bytes: Buffer.alloc(0), error: code ?? "failed" });
    const request = this.#http.request({
      ...{ host: node.machine.address, port: API_PORT, method, path: `/v1/${path}` },
      headers: { ...headers, ...(token !== undefined && { "X-Vault-Token": token }) },
    });
    const late = this.#thread.after(timeoutMs, () => failed({ code: "timeout" }));
    request.on("error", failed).on("response", (response) => {
      const parts: Buffer[] = [];
      response.on("error", failed).on("data", (part) => parts.push(part));
      response.on("end", () => resolve({ status: response.statusCode ?? 0, bytes: Buffer.concat(parts) }));
    });
    request.end(body instanceof Uint8Array ? body : body && JSON.stringify(body));
    return promise.finally(() => {
      late.isCancelled = true;
      request.destroy();
    });
  }
}

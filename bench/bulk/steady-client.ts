// Sends requests at a fixed rate, however slow the responses are, and turns to the next node after a failure.
import type { HttpCall, HttpClient } from "#test/http-client/http-client.ts";
import { type BulkCluster, NODES } from "./bulk-cluster.ts";

const READS_PER_SECOND = 200;
const WRITES_PER_SECOND = 20;
/** Few enough to be cached, so that the first reads are no slower than later ones. */
const KEYS = 100;

export interface ClientFigures {
  readonly p99Ms: number;
  /** The longest time without a success. */
  readonly pauseMs: number;
  readonly failed: number;
}

export class SteadyClient implements Disposable {
  readonly #clients: HttpClient[];
  readonly #timer: NodeJS.Timeout;
  readonly #pending = new Set<Promise<void>>();
  readonly #times: number[] = [];
  #node: number;
  #sent = 0;
  #failed = 0;
  #pauseMs = 0;
  #succeededAtMs = performance.now();

  constructor(cluster: BulkCluster, node: number, kind: "read" | "write") {
    const keys = Math.min(KEYS, cluster.plan.secrets);
    this.#clients = NODES.map((each) => cluster.root(each).with({ token: cluster.servers.token }));
    this.#node = node;
    const send = (): void => {
      const key = this.#sent++ % keys;
      const sending = this.#send(
        kind === "read"
          ? { method: "GET", path: `/v1/v2/data/app/${key}` }
          : { method: "POST", path: `/v1/v1/client/${key}`, body: { key } },
      ).then(() => void this.#pending.delete(sending));
      this.#pending.add(sending);
    };
    this.#timer = setInterval(send, 1000 / (kind === "read" ? READS_PER_SECOND : WRITES_PER_SECOND));
  }

  /** Stops sending, and waits for the outstanding responses. */
  async finish(): Promise<ClientFigures> {
    clearInterval(this.#timer);
    await Promise.all(this.#pending);
    const sorted = Float64Array.from(this.#times).sort();
    const pauseMs = Math.max(this.#pauseMs, performance.now() - this.#succeededAtMs);
    return { p99Ms: sorted[Math.floor(sorted.length * 0.99)] ?? Number.NaN, pauseMs, failed: this.#failed };
  }

  async #send(call: HttpCall): Promise<void> {
    const node = this.#node;
    const sentAtMs = performance.now();
    const response = await this.#clients[node]?.send(call).catch(() => undefined);
    if (response === undefined || response.status >= 300) {
      this.#failed++;
      if (this.#node === node) this.#node = (node + 1) % NODES.length;
      return;
    }
    const nowMs = performance.now();
    this.#times.push(nowMs - sentAtMs);
    this.#pauseMs = Math.max(this.#pauseMs, nowMs - this.#succeededAtMs);
    this.#succeededAtMs = nowMs;
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    for (const client of this.#clients) client[Symbol.dispose]();
  }
}

// Clients that each write and read one KV v2 secret in turn. Like Vault's client they follow one redirect, but
// they never retry. A secret's version counts its executed writes.
import { EventEmitter, once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import type { HttpCall, HttpClient } from "../http-client/http-client.ts";

const CLIENTS = 32;
/** Otherwise the number of failures would only measure how fast a server rejects requests. */
const AFTER_FAILURE_MS = 100;
const LIMIT_MS = 90_000;

export interface ClientsResult {
  readonly failures: string[];
  /** Each shows a write that was lost or executed twice. */
  readonly wrongVersions: string[];
  /** The longest time without an acknowledged write. */
  pauseMs: number;
}

export class StandbyClients implements Disposable {
  readonly #result: ClientsResult = { failures: [], wrongVersions: [], pauseMs: 0 };
  readonly #clients = Array.from({ length: CLIENTS }, () => ({ sent: 0, acknowledged: 0 }));
  readonly #progress = new EventEmitter();
  readonly #running: Promise<unknown>;
  #acknowledgedAtMs = Number.POSITIVE_INFINITY;
  #isStopped = false;

  /** @param prefix of the paths of secrets that do not exist yet */
  constructor(nodes: readonly HttpClient[], prefix: string) {
    this.#running = Promise.all(
      this.#clients.map((counts, at) =>
        this.#run(nodes[at % nodes.length] as HttpClient, `${prefix}-${at}`, counts),
      ),
    );
  }

  /** Resolves when every client has had this many further writes acknowledged. */
  async eachWrites(count: number): Promise<void> {
    const signal = AbortSignal.timeout(LIMIT_MS);
    const goals = this.#clients.map((client) => ({ client, goal: client.acknowledged + count }));
    while (goals.some(({ client, goal }) => client.acknowledged < goal))
      await once(this.#progress, "write", { signal }).catch(() => {
        throw new Error(`a client cannot write: ${this.#result.failures.at(-1)}`);
      });
  }

  async stop(): Promise<ClientsResult> {
    this.#isStopped = true;
    await this.#running;
    return this.#result;
  }

  [Symbol.dispose](): void {
    this.#isStopped = true;
  }

  async #run(node: HttpClient, path: string, counts: { sent: number; acknowledged: number }): Promise<void> {
    while (!this.#isStopped) {
      const written = await this.#send(node, { method: "PUT", path, body: { data: { n: ++counts.sent } } });
      if (!written) continue;
      const { version } = written.json.data;
      if (version < ++counts.acknowledged || version > counts.sent)
        this.#result.wrongVersions.push(`${path}: write ${counts.sent} is version ${version}`);
      this.#result.pauseMs = Math.max(this.#result.pauseMs, performance.now() - this.#acknowledgedAtMs);
      this.#acknowledgedAtMs = performance.now();
      this.#progress.emit("write");
      // A standby with stale reads may not have the new secret yet, which is no effect of the fault.
      if (counts.acknowledged > 3) await this.#send(node, { method: "GET", path });
    }
  }

  async #send(node: HttpClient, call: HttpCall) {
    try {
      const response = await node.send(call);
      if (response.status !== 307) return response.expect(200);
      using leader = node.with({ address: new URL(String(response.headers.location)).origin });
      return (await leader.send(call)).expect(200);
    } catch (error) {
      this.#result.failures.push(String(error));
      await delay(AFTER_FAILURE_MS);
      return undefined;
    }
  }
}

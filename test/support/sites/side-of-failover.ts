// Clients that work at one side of a take-over: what they were told there must be linearizable by itself.
import { linearizabilityProblems } from "#test/chaos/history/linearizability-check.ts";
import { RunHistory } from "#test/chaos/history/run-history.ts";
import { Clients } from "#test/chaos/load/clients.ts";
import { KvLoad } from "#test/chaos/load/kv-load.ts";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { until } from "#test/until.ts";

export interface SideOptions {
  readonly name: string;
  /** That the clients use, each one of them. */
  readonly nodes: readonly ClusterNode[];
  readonly rootToken: string;
  readonly seed: number;
  readonly say: (line: string) => void;
}

const CLIENTS = 6;

export class SideOfFailover {
  readonly #options: SideOptions;
  readonly #history = new RunHistory();
  readonly #load: KvLoad;
  readonly #clients: Clients;

  private constructor(options: SideOptions, load: KvLoad) {
    this.#options = options;
    this.#load = load;
    this.#clients = new Clients({ ...options, loads: [load], history: this.#history, clients: CLIENTS });
  }

  static async start(options: SideOptions): Promise<SideOfFailover> {
    const [node] = options.nodes;
    if (!node) throw new RangeError("there is no node at this side");
    const load = new KvLoad(node.as(options.rootToken), options.name.replaceAll(" ", "-"));
    await load.prepare();
    const side = new SideOfFailover(options, load);
    // On a busy machine the first response may take longer than a short run lasts.
    await until(`${options.name}: a first response`, () =>
      side.#history.calls.some(({ outcome }) => outcome === "answered"),
    );
    return side;
  }

  /** @returns what cannot be true of all that the clients were told */
  async end(): Promise<string[]> {
    await this.#clients.end();
    const { calls, operations } = this.#history;
    const received = calls.filter(({ outcome }) => outcome === "answered").length;
    const { name, say } = this.#options;
    say(`${name}: ${calls.length} requests, ${received} answered`);
    const problems = [...linearizabilityProblems(operations), ...this.#clients.problems];
    if (received === 0) problems.push("no request was answered");
    return problems.map((problem) => `${name}: ${problem}`);
  }

  /** @returns what is there and should not be, or is not and should; only where nothing was lost since */
  async stored(): Promise<readonly string[]> {
    return this.#load.problems();
  }
}

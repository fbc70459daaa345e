// Clients on one side of a DR failover. Each side's history must be linearizable.
import { Findings } from "#apps/chaos/history/findings.ts";
import { checkLinearizability } from "#apps/chaos/history/linearizability-check.ts";
import { placeOf, RunHistory } from "#apps/chaos/history/run-history.ts";
import { Clients } from "#apps/chaos/load/clients.ts";
import { KvLoad } from "#apps/chaos/load/kv-load.ts";
import { Requester, summaryOf } from "#apps/chaos/requester.ts";
import { Secret } from "#lib/base/secret.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { until } from "#test/until.ts";

export interface SideOptions {
  readonly name: string;
  /** The clients use each of them. */
  readonly nodes: readonly ClusterNode[];
  readonly rootToken: string;
  readonly seed: number;
  readonly say: (line: string) => void;
}

const PER_SECOND = 300;

export class SideOfFailover {
  readonly #options: SideOptions;
  readonly #history = new RunHistory();
  readonly #findings = new Findings();
  readonly #stop = new AbortController();
  readonly #mount: string;
  readonly #requester: Requester;
  readonly #load: KvLoad;
  #running: Promise<void> | undefined;

  private constructor(options: SideOptions) {
    const token = Secret.ofText(options.rootToken);
    // A redirect could lead to the other side.
    const endpoints = options.nodes.map(({ name, address }) => {
      return { name, client: new VaultClient({ address, token, followRedirects: false }) };
    });
    this.#options = options;
    this.#mount = options.name.replaceAll(" ", "-");
    this.#requester = new Requester({ endpoints, namespace: "", isCoffer: true, perSecond: PER_SECOND });
    this.#load = new KvLoad({ mount: this.#mount, findings: this.#findings });
  }

  static async start(options: SideOptions): Promise<SideOfFailover> {
    if (options.nodes.length === 0) throw new RangeError("there is no node on this side");
    const side = new SideOfFailover(options);
    const [requester, history] = [side.#requester, side.#history];
    const json = { type: "kv", options: { version: "2" } };
    await requester.require({ method: "POST", path: `sys/mounts/${side.#mount}`, json });
    await side.#load.prepare(requester);
    side.#running = new Clients({ requester, loads: [side.#load], history, seed: options.seed }).run(
      side.#stop.signal,
    );
    // On a busy machine the first response may take longer than a short run lasts.
    await until(`${options.name}: a first response`, () =>
      history.calls.some(({ outcome }) => outcome === "completed"),
    );
    return side;
  }

  /** Stops the clients. @returns the contradictions in what they were told */
  async end(): Promise<string[]> {
    this.#stop.abort();
    await this.#running;
    const { calls } = this.#history;
    const completed = calls.filter(({ outcome }) => outcome === "completed").length;
    const { name, say } = this.#options;
    say(`${name}: ${calls.length} requests, ${completed} completed`);
    checkLinearizability(calls, this.#findings);
    const unexpected = calls.filter(({ outcome }) => outcome === "unexpected");
    const problems = [...this.#problems, ...unexpected.map((call) => `${placeOf(call)}: ${summaryOf(call)}`)];
    return problems.map((problem) => `${name}: ${problem}`);
  }

  /** @returns differences between the stored data and the history; only valid if no failover lost data since */
  async stored(): Promise<readonly string[]> {
    const known = new Set(this.#problems);
    await this.#load.verify(this.#requester);
    return this.#problems.filter((problem) => !known.has(problem));
  }

  get #problems(): string[] {
    return [...this.#findings.errors, ...this.#findings.results.flatMap(({ violations }) => violations)];
  }
}

// Takes the leader away over and over while applications write, and notes how long nobody's write was acknowledged.
import { setTimeout as delay } from "node:timers/promises";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { until } from "#test/until.ts";
import { median, type Row } from "../report/report.ts";
import type { AppCluster } from "./app-cluster.ts";
import { FAULTS, type Fault, type FaultName } from "./faults.ts";
import type { WriteResult, Writers } from "./writers.ts";

export interface FailoverRunOptions {
  readonly app: AppCluster;
  readonly writers: Writers;
  /** By default each fault's own. */
  readonly rounds: number | undefined;
  /** Progress, a line at a time. */
  readonly say: (line: string) => void;
}

export interface Outage {
  /** The longest time without an acknowledged write through the nodes that stay. */
  readonly gapMs: number;
  /** The longest that anybody waited for an answer there. */
  readonly longestMs: number;
  /** Requests through the nodes that stay that were not answered with success, until all nodes are well again. */
  readonly failedElsewhere: number;
  /** The same through the leader that was taken away. */
  readonly failedThere: number;
  /** In force when it happened. */
  readonly electionTimeoutMs: number;
}

/** Acknowledged writes after which an outage is over. */
const STEADY_WRITES = 100;
/** Between two faults: followers are to be warm, as they are where leaders are not lost every other second. */
const CALM_MS = 500;
const TIMEOUT_MS = 30_000;

export class FailoverRun {
  readonly #options: FailoverRunOptions;

  constructor(options: FailoverRunOptions) {
    this.#options = options;
  }

  async repeat(name: FaultName): Promise<Row> {
    const { rounds = FAULTS[name].rounds, say } = this.#options;
    const outages: Outage[] = [];
    for (let round = 1; round <= rounds; round++) {
      const outage = await this.#strike(FAULTS[name]);
      outages.push(outage);
      const { gapMs, longestMs, failedElsewhere, failedThere, electionTimeoutMs } = outage;
      say(
        `${name} ${round}/${rounds}: ${gapMs.toFixed(0)} ms without a write, longest wait ${longestMs.toFixed(0)} ms, ` +
          `failed: ${failedElsewhere} elsewhere, ${failedThere} there; election timeout ${electionTimeoutMs} ms`,
      );
    }
    return { name: `after ${name}`, figures: figuresOf(outages) };
  }

  async #strike({ strike, mend }: Fault): Promise<Outage> {
    const { app, writers } = this.#options;
    const { cluster } = app;
    await cluster.whole();
    await delay(CALM_MS);
    const leader = await cluster.leader();
    const others = cluster.nodes.filter((node) => node !== leader);
    const electionTimeoutMs = await app.electionTimeoutMs(leader);
    writers.forget();
    await this.#writesGoOn(others, performance.now());
    const struckMs = performance.now();
    const struck = strike(leader, cluster);
    await until("another leader", () => leads(others), TIMEOUT_MS);
    await this.#writesGoOn(others, performance.now());
    const endMs = performance.now();
    await struck;
    await mend(leader);
    await cluster.whole();
    const elsewhere = writers.results.filter(({ node }) => node !== leader);
    const there = writers.results.filter(({ node }) => node === leader);
    const during = elsewhere.filter(({ atMs }) => atMs <= endMs);
    return {
      gapMs: longestGap(during, struckMs),
      longestMs: Math.max(...during.map(({ tookMs }) => tookMs)),
      failedElsewhere: elsewhere.filter((result) => !isDone(result)).length,
      failedThere: there.filter((result) => !isDone(result)).length,
      electionTimeoutMs,
    };
  }

  #writesGoOn(nodes: readonly ClusterNode[], sinceMs: number): Promise<unknown> {
    const { writers } = this.#options;
    const acknowledged = (): number =>
      writers.results.filter(
        (result) => result.atMs > sinceMs && nodes.includes(result.node) && isDone(result),
      ).length;
    return until("writes", () => (acknowledged() >= STEADY_WRITES ? true : undefined), TIMEOUT_MS);
  }
}

async function leads(nodes: readonly ClusterNode[]): Promise<true | undefined> {
  const responses = await Promise.all(nodes.map(({ client }) => client.get("/v1/sys/leader")));
  return responses.some(({ json }) => json.is_self === true) ? true : undefined;
}

const isDone = ({ status }: WriteResult): boolean => status === 200;

/** Between two acknowledgements, of which the second came after `sinceMs`. */
function longestGap(results: readonly WriteResult[], sinceMs: number): number {
  let longestMs = 0;
  let lastMs = sinceMs;
  for (const each of results.filter(isDone)) {
    if (each.atMs > sinceMs) longestMs = Math.max(longestMs, each.atMs - lastMs);
    lastMs = each.atMs;
  }
  return longestMs;
}

function figuresOf(outages: readonly Outage[]): Record<string, number> {
  const all = (figure: keyof Outage): number[] => outages.map((outage) => outage[figure]);
  const sum = (figures: readonly number[]): number => figures.reduce((total, each) => total + each, 0);
  return {
    rounds: outages.length,
    gapP50Ms: median(all("gapMs")),
    gapMaxMs: Math.max(...all("gapMs")),
    longestWaitMs: Math.max(...all("longestMs")),
    failedElsewhere: sum(all("failedElsewhere")),
    failedThere: sum(all("failedThere")),
    electionTimeoutMaxMs: Math.max(...all("electionTimeoutMs")),
    gapOfLongLimit: Math.max(...outages.map(shareOfLimit)),
  };
}

/** Of what a silent leader may cost: its followers have nothing but their timeout to go by. */
function shareOfLimit({ gapMs, electionTimeoutMs }: Outage): number {
  return gapMs / Math.max(1500, 2.2 * electionTimeoutMs);
}

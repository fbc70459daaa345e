// The contests of the cluster bench: the leader and a standby take the same load in turns with bare Hono.
import type { BareHono } from "../calibration/bare-hono.ts";
import { besideHono } from "../calibration/beside-hono.ts";
import { type KvRow, requestOf } from "../kv/kv-requests.ts";
import { rssAnonMiB } from "../process/usage.ts";
import type { Report } from "../report/report.ts";
import type { AppCluster } from "./app-cluster.ts";

/** The figures that the gates judge. */
export const GATED_CONNECTIONS = 32;
/** Ends the names of rows that were measured with the many keys of `--big-keys`. */
export const MANY_KEYS = ", many keys";
const ROWS = ["kv2 write", "kv2 read"] as const satisfies readonly KvRow[];

export interface ClusterRunOptions {
  readonly rounds: number;
  readonly sliceMs: number;
  readonly warmupResponses: number;
  readonly connections: readonly number[];
  readonly hono: BareHono;
  readonly app: AppCluster;
  readonly report: Report;
}

export class ClusterRun {
  readonly #options: ClusterRunOptions;

  constructor(options: ClusterRunOptions) {
    this.#options = options;
  }

  async main(): Promise<void> {
    for (const connections of this.#options.connections) {
      for (const row of ROWS) await this.#contest(row, connections, "");
    }
  }

  /** The same once more, after `app` was filled again: what it loses beside bare Hono is what the keys cost. */
  async withManyKeys(): Promise<void> {
    for (const row of ROWS) await this.#contest(row, GATED_CONNECTIONS, MANY_KEYS);
  }

  /** Of each node: whoever leads last has worked most. */
  memory(): void {
    const { app, report } = this.#options;
    const all = app.cluster.nodes.map(({ pid }) => rssAnonMiB(pid));
    report.rows.push({
      name: "memory after the run",
      figures: { mostMiB: Math.max(...all), leastMiB: Math.min(...all) },
    });
  }

  async #contest(row: KvRow, connections: number, keys: string): Promise<void> {
    const { app, report } = this.#options;
    const { nodes } = app.cluster;
    const leader = await app.cluster.leader();
    const standby = nodes.find((node) => node !== leader) ?? leader;
    const question = { request: requestOf(row, app.token), keys: app.keys };
    // All nodes work on a write, and two on what a standby is asked.
    const pid = nodes.map((node) => node.pid);
    const entrants = [
      { ...question, name: rowName(row, connections, "leader") + keys, target: app.targetOf(leader), pid },
      { ...question, name: rowName(row, connections, "standby") + keys, target: app.targetOf(standby), pid },
    ];
    const sample = { ...question, target: app.targetOf(leader) };
    report.rows.push(...(await besideHono({ ...this.#options, sample, connections }, entrants)));
  }
}

export function rowName(row: KvRow, connections: number, role: "leader" | "standby"): string {
  return `${row}, ${connections} conn, ${role}`;
}

// The contests of the transit bench and the rows that they make.
import type { BareHono } from "../calibration/bare-hono.ts";
import { besideHono } from "../calibration/beside-hono.ts";
import { readsBeside } from "../load/reads-beside.ts";
import type { Report } from "../report/report.ts";
import { KV_SECRETS, type TransitNode } from "./transit-node.ts";
import { BATCH_ITEMS, isBatch, type TransitRow } from "./transit-requests.ts";

/** The figures that the gates judge. */
export const GATED_CONNECTIONS = 32;
const SIGNATURES_PER_SECOND = 100;
const SIGNING_CONNECTIONS = 8;

export interface TransitRunOptions {
  rounds: number;
  sliceMs: number;
  warmupResponses: number;
  connections: readonly number[];
  rows: readonly TransitRow[];
  hono: BareHono;
  node: TransitNode;
  report: Report;
}

export class TransitRun {
  readonly #options: TransitRunOptions;

  constructor(options: TransitRunOptions) {
    this.#options = options;
  }

  async main(): Promise<void> {
    const { connections, rows } = this.#options;
    for (const count of connections) for (const row of rows) await this.#contest(row, count);
  }

  async #contest(row: TransitRow, connections: number): Promise<void> {
    const { hono, node, report, rounds, sliceMs, warmupResponses } = this.#options;
    const pace = { rounds, sliceMs, warmupResponses };
    const question = { target: node.target, request: node.requestOf(row), keys: 1 };
    const made = await besideHono({ hono, sample: question, connections, ...pace }, [
      { ...question, name: rowName(row, connections), pid: node.pid },
    ]);
    for (const { name, figures } of made) {
      const perSecond = figures.perSecond ?? Number.NaN;
      report.rows.push({
        name,
        figures: isBatch(row) ? { ...figures, itemsPerSecond: perSecond * BATCH_ITEMS } : figures,
      });
    }
  }

  /** How long kv reads take with and without signatures beside them, by turns. */
  async besideSignatures(): Promise<void> {
    const { node, report, rounds, sliceMs } = this.#options;
    const { target, kvRead } = node;
    const reading = { target, connections: GATED_CONNECTIONS, request: kvRead, keys: KV_SECRETS };
    const signing = {
      target,
      connections: SIGNING_CONNECTIONS,
      request: node.requestOf("sign rsa-2048"),
      keys: 1,
      perSecond: SIGNATURES_PER_SECOND,
    };
    const { othersPerSecond, otherP99Ms, ...figures } = await readsBeside({
      reading,
      other: signing,
      rounds,
      sliceMs,
    });
    report.rows.push({
      name: BESIDE_SIGNATURES,
      figures: { ...figures, signaturesPerSecond: othersPerSecond, signatureP99Ms: otherP99Ms },
    });
  }
}

export const BESIDE_SIGNATURES = `kv2 read at a quarter, beside ${SIGNATURES_PER_SECOND} rsa-2048 signatures/s`;

export function rowName(row: TransitRow, connections: number): string {
  return `${row}, ${connections} conn`;
}

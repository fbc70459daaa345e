// Sends requests at fixed rates to all nodes in turn, and measures what the nodes use meanwhile.
import { setTimeout as delay } from "node:timers/promises";
import {
  type ClusterAddresses,
  repeat,
  type SingleRequest,
  SingleRequests,
} from "../load/single-requests.ts";
import { processMicros, rssAnonMiB, writtenBytes } from "../process/usage.ts";
import { median, type Row } from "../report/report.ts";
import type { Kind, Requests } from "./requests.ts";

interface Workload {
  readonly perSecond: Partial<Record<Kind, number>>;
  /** Of `--seconds`. */
  readonly share: number;
  /** The target for its CPU time, relative to Vault's. */
  readonly maxRatio: number;
}

export const WORKLOADS = {
  mixed: {
    perSecond: { read: 20, renewal: 4, login: 3.8, write: 1, certificate: 1, groups: 0.2 },
    share: 1,
    maxRatio: 1,
  },
  read: { perSecond: { read: 30 }, share: 1 / 12, maxRatio: 0.7 },
  login: { perSecond: { login: 30 }, share: 1 / 12, maxRatio: 0.7 },
  renewal: { perSecond: { renewal: 30 }, share: 1 / 12, maxRatio: 0.7 },
  certificate: { perSecond: { certificate: 20 }, share: 1 / 12, maxRatio: 1 },
  groups: { perSecond: { groups: 12 }, share: 1 / 12, maxRatio: 1 },
  idle: { perSecond: {}, share: 1 / 4, maxRatio: 1 },
} satisfies Record<string, Workload>;
export type WorkloadName = keyof typeof WORKLOADS;

export interface MeasuredCluster extends ClusterAddresses {
  readonly pids: readonly number[];
  readonly rootToken: string;
}

const NODES = [0, 1, 2];
/** For each node. */
const PROBE_SECONDS = 5;
const SCRAPE_SECONDS = 30;

export interface WorkloadRun {
  readonly names: readonly WorkloadName[];
  readonly seconds: number;
  /** Before each row, this many seconds' worth of its requests are sent without pauses. */
  readonly warmUp: number;
}

export async function runWorkloads(
  cluster: MeasuredCluster,
  requests: Requests,
  { names, seconds, warmUp }: WorkloadRun,
): Promise<Row[]> {
  using clients = new SingleRequests(cluster, NODES);
  const rows: Row[] = [];
  for (const name of names) {
    const { perSecond, share } = WORKLOADS[name];
    const streams = Object.entries<number>(perSecond).map(([kind, rate]) => ({
      rate,
      send: (at: number) => clients.send(at % NODES.length, requests[kind as Kind](at)),
    }));
    for (const { rate, send } of streams) await repeat(12, (at) => at < rate * warmUp, send);
    await delay(seconds * (name === "idle" ? 125 : 10));
    const figures = await measure(cluster, streams, seconds * share);
    rows.push({ name, figures });
  }
  return [...rows, { name: "all rows", figures: { failed: clients.failed, ...clients.failures } }];
}

interface Stream {
  readonly rate: number;
  send(at: number): Promise<void>;
}

/** CPU time and bytes cover all nodes, and memory the largest. */
async function measure(
  cluster: MeasuredCluster,
  streams: readonly Stream[],
  seconds: number,
): Promise<Row["figures"]> {
  const { pids, rootToken: token } = cluster;
  let failed = 0;
  const monitor = (rate: number, nodes: readonly number[], request: SingleRequest): Stream => ({
    rate: rate * nodes.length,
    async send(at) {
      using connection = new SingleRequests(cluster, nodes);
      await connection.send(at, request);
      failed += connection.failed;
    },
  });
  const monitors = [
    monitor(1 / PROBE_SECONDS, NODES, { path: "sys/health?standbyok=true" }),
    // Vault's standbys redirect authenticated scrapes.
    monitor(NODES.length / SCRAPE_SECONDS, [0], { path: "sys/metrics?format=prometheus", token }),
  ];
  const before = { bytes: writtenBytes(), ms: performance.now(), micros: processMicros(pids) };
  const all = await Promise.all([...streams, ...monitors].map((stream) => sendPaced(stream, seconds)));
  const tookSeconds = (performance.now() - before.ms) / 1000;
  const cpuMs = (processMicros(pids) - before.micros) / 1000;
  const latencies = all
    .slice(0, streams.length)
    .flat()
    .sort((a, b) => a - b);
  const p99Ms = latencies[Math.floor(latencies.length * 0.99)];
  return {
    cpuPercent: cpuMs / tookSeconds / 10,
    ...(p99Ms !== undefined && { cpuMs: cpuMs / latencies.length, p50Ms: median(latencies), p99Ms }),
    memoryMiB: Math.max(...pids.map(rssAnonMiB)),
    writtenKiBPerSecond: (writtenBytes() - before.bytes) / 1024 / tookSeconds,
    failed,
  };
}

/** A slow response delays no later request. @returns each request's milliseconds */
async function sendPaced({ rate, send }: Stream, seconds: number): Promise<number[]> {
  const startedMs = performance.now();
  const until = (second: number): Promise<void> =>
    delay(Math.max(0, startedMs + second * 1000 - performance.now()));
  // Streams in step would share quorum rounds.
  const offset = Math.random();
  const latencies: Promise<number>[] = [];
  for (let at = 0; at + offset < rate * seconds; at++) {
    await until((at + offset) / rate);
    const sentMs = performance.now();
    latencies.push(send(at).then(() => performance.now() - sentMs));
  }
  await until(seconds);
  return await Promise.all(latencies);
}

// Three real nodes that are broken in every way the plan says while clients work through all of them; then everything
// that clients were told is compared with what can have happened.
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { ClusterNode } from "#test/cluster/cluster-node.ts";
import { startCluster, type TestCluster } from "#test/cluster/start-cluster.ts";
import { UnsealPeer } from "#test/cluster/unseal-peer.ts";
import { StoreOnTheWay } from "#test/shared-store/servers/store-on-the-way.ts";
import type { StoreName } from "#test/shared-store/servers/store-servers.ts";
import { SeededRandom } from "#test/simulated-disk/seeded-random.ts";
import { drawPlan, FAULTS, faultNames, type PlannedFault } from "./faults/draw-plan.ts";
import { networkFaults } from "./faults/network-faults.ts";
import { SmallDisks } from "./faults/small-disks.ts";
import { storeFaults } from "./faults/store-faults.ts";
import type { RunHistory } from "./history/run-history.ts";
import { DISK_FULL } from "./load/response-of.ts";
import { Workload } from "./load/workload.ts";
import { TestNetwork } from "./network/test-network.ts";

export interface ChaosOptions {
  readonly seed: number;
  readonly seconds: number;
  /** The kinds of faults; all by default. */
  readonly kinds?: readonly string[];
  /** The root key is guarded by a peer, which has clients of its own and is broken too. */
  readonly hasPeer?: boolean;
  /** That the nodes share; by default they have disks. */
  readonly storage?: StoreName | undefined;
  /** Empty, for the nodes' data; a run that fails leaves history and logs there. */
  readonly folder: string;
  /** Progress, a line at a time. */
  readonly say: (line: string) => void;
}

export interface Round {
  readonly faults: readonly string[];
  /** Without any acknowledged write, from the first fault until all is well. */
  readonly longestGapMs: number;
}

export interface ChaosReport {
  readonly history: RunHistory;
  /** The answers that clients of the peer got. */
  readonly peerHistory: RunHistory | undefined;
  readonly rounds: readonly Round[];
  readonly problems: readonly string[];
}

const NODES = ["node1", "node2", "node3"];
const CLIENTS = 12;
const PEER_CLIENTS = 3;
const CALM_MS = 1000;

export async function runChaos(options: ChaosOptions): Promise<ChaosReport> {
  const { folder, storage } = options;
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  await using store = storage && (await StoreOnTheWay.start(storage));
  using disks = new SmallDisks(folder, NODES);
  using network = new TestNetwork();
  await using peer = options.hasPeer ? await UnsealPeer.start() : undefined;
  const seal = peer ? { hcl: peer.seal() } : "static";
  // Without network faults the nodes are connected directly: a killed one is noticed as in production.
  const isNetworked = (options.kinds ?? Object.keys(FAULTS)).some((kind) => kind in networkFaults);
  const between = isNetworked ? { network } : {};
  const sharedStorage = store?.storage;
  await using cluster = await startCluster({ nodes: NODES.length, folder, seal, sharedStorage, ...between });
  const { seed } = options;
  const peerWork = peer && (await Workload.start({ cluster: peer.cluster, clients: PEER_CLIENTS, seed }));
  const work = await Workload.start({ cluster, clients: CLIENTS, seed });
  const run = new ChaosRun(options, { cluster, peer, store, network, disks, work, peerWork });
  try {
    return await run.run();
  } finally {
    run.save();
  }
}

interface Site {
  readonly cluster: TestCluster;
  readonly peer: UnsealPeer | undefined;
  readonly store: StoreOnTheWay | undefined;
  readonly network: TestNetwork;
  readonly disks: SmallDisks;
  readonly work: Workload;
  readonly peerWork: Workload | undefined;
}

class ChaosRun {
  readonly #options: ChaosOptions;
  readonly #site: Site;
  readonly #rounds: Round[] = [];
  readonly #wrongRejections: string[] = [];
  readonly #startedMs = performance.now();

  constructor(options: ChaosOptions, site: Site) {
    this.#options = options;
    this.#site = site;
  }

  async run(): Promise<ChaosReport> {
    const problems = await this.#breakThings();
    const isWhole = problems.length === 0;
    const { work, peerWork } = this.#site;
    for (const each of [work, peerWork]) problems.push(...((await each?.end(isWhole)) ?? []));
    return { history: work.history, peerHistory: peerWork?.history, rounds: this.#rounds, problems };
  }

  /** @returns what kept the cluster from becoming whole again */
  async #breakThings(): Promise<string[]> {
    const { peer, store } = this.#site;
    const all = faultNames({ hasPeer: peer !== undefined, hasStore: store !== undefined });
    const { seed, seconds, kinds = all } = this.#options;
    try {
      const untilMs = performance.now() + seconds * 1000;
      for (const planned of drawPlan(seed, kinds)) {
        if (performance.now() >= untilMs) break;
        await this.#round(planned);
      }
      return [...this.#wrongRejections];
    } catch (error) {
      return [(error as Error).message];
    }
  }

  /** Left in the folder; the caller removes it. */
  save(): void {
    const { folder } = this.#options;
    const { cluster, peer, work, peerWork } = this.#site;
    work.history.save(join(folder, "history.jsonl"));
    peerWork?.history.save(join(folder, "peer-history.jsonl"));
    writeFileSync(join(folder, "nodes.log"), cluster.output + (peer?.cluster.output ?? ""), { mode: 0o600 });
  }

  async #round(planned: readonly PlannedFault[]): Promise<void> {
    const fromMs = this.#site.work.history.nowMs;
    const victims = [...this.#site.cluster.nodes];
    await Promise.all(planned.map((fault) => this.#break(fault, victims)));
    const healedMs = performance.now();
    await this.#heal();
    const wholeMs = Math.round(performance.now() - healedMs);
    const longestGapMs = this.#site.work.history.longestGapMs(fromMs);
    this.#rounds.push({ faults: planned.map(({ name }) => name), longestGapMs });
    this.#evaluateRejections(planned, fromMs);
    this.#evaluateWaits(planned, fromMs);
    const { length } = this.#site.work.history.calls;
    const electionMs = await this.#electionMs();
    this.#say(
      `all is well after ${wholeMs} ms; longest gap ${longestGapMs} ms; ${length} requests; election timeout ${electionMs} ms`,
    );
    await delay(CALM_MS);
  }

  /** A write finds room as long as one disk alone is full. */
  #evaluateRejections(planned: readonly PlannedFault[], fromMs: number): void {
    if (planned.filter(({ name }) => name === "disk full").length > 1) return;
    const { calls } = this.#site.work.history;
    const rejected = calls.filter(({ atMs, status }) => atMs >= fromMs && status === DISK_FULL);
    for (const { name, node, atMs, reason } of rejected)
      this.#wrongRejections.push(`${name} through ${node} at ${atMs} ms: ${reason}`);
  }

  /** All nodes run and reach each other: whoever asks them is answered, whatever the store does. */
  #evaluateWaits(planned: readonly PlannedFault[], fromMs: number): void {
    if (!planned.every(({ name }) => name in storeFaults)) return;
    const { calls } = this.#site.work.history;
    for (const { name, node, atMs, status, tookMs } of calls)
      if (atMs >= fromMs && status === 0)
        this.#wrongRejections.push(`${name} through ${node} at ${atMs} ms: no answer after ${tookMs} ms`);
  }

  async #break({ name, seed, afterMs }: PlannedFault, victims: ClusterNode[]): Promise<void> {
    const random = new SeededRandom(seed);
    await delay(afterMs);
    const leader = random.chance(0.5) ? await this.#leaderNow() : undefined;
    const at = leader && victims.includes(leader) ? victims.indexOf(leader) : random.below(victims.length);
    const [victim] = victims.splice(at, 1);
    if (!victim) throw new Error("more faults than nodes");
    await FAULTS[name]?.run({ ...this.#site, random, victim, say: (what) => this.#say(what) });
  }

  /** Undefined: nobody says so at once. */
  async #leaderNow(): Promise<ClusterNode | undefined> {
    const { nodes } = this.#site.cluster;
    const asked = nodes.map(async (node) => {
      const response = await node.client.with({ timeoutMs: 500 }).get("/v1/sys/leader");
      if (response.json.is_self !== true) throw new Error("follows");
      return node;
    });
    return Promise.any(asked).catch(() => undefined);
  }

  /** In force: it follows what network, disk and processor take. */
  async #electionMs(): Promise<number> {
    const { cluster } = this.#site;
    const response = await cluster.root(await cluster.leader()).get("/v1/sys/metrics?format=prometheus");
    const [, seconds] = /^coffer_raft_election_timeout_seconds\S* (\S+)$/m.exec(response.text) ?? [];
    return Math.round(Number(seconds) * 1000);
  }

  async #heal(): Promise<void> {
    const { cluster, peer, store, network } = this.#site;
    network.heal();
    store?.heal();
    const nodes = [...cluster.nodes, ...(peer?.cluster.nodes ?? [])];
    await Promise.all(nodes.filter(({ isRunning }) => !isRunning).map((node) => node.start()));
    await peer?.cluster.whole();
    await cluster.whole();
  }

  #say(what: string): void {
    const seconds = ((performance.now() - this.#startedMs) / 1000).toFixed(1);
    this.#options.say(`${seconds.padStart(6)} s  ${what}`);
  }
}

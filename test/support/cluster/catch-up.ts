// A member that is far behind catches up while writes go on, by a snapshot or from the log: how long that takes, and how much memory on
// both sides. Also how fast the same data leave as an archive.
import { readFileSync } from "node:fs";
import { secureRandom } from "#lib/crypto/secure-random.ts";
import { until } from "#test/until.ts";
import type { ClusterNode } from "./cluster-node.ts";
import { startCluster, type TestCluster } from "./start-cluster.ts";
import { writeUntilTaken } from "./write-until.ts";

export interface CatchUpOptions {
  readonly mib: number;
  /** Its disk is gone: it needs a snapshot however little there is. Otherwise it lags by more than the log keeps. */
  readonly isDiskLost: boolean;
  /** It belongs to a DR secondary, for which the log is kept longer. */
  readonly isOfOtherSite?: boolean;
}

export interface CatchUpFigures {
  readonly archiveMib: number;
  readonly archiveMibPerSecond: number;
  readonly seconds: number;
  /** It fetched the whole state, since the log no longer had what it lacked. */
  readonly isBySnapshot: boolean;
  readonly writesMeanwhile: number;
  /** Growth of anonymous memory, at its highest. */
  readonly delegatorMib: number;
  readonly takerMib: number;
}

const VALUE_BYTES = 512 * 1024;
const AT_ONCE = 4;
const SAMPLE_MS = 50;
const TIMEOUT_MS = 600_000;

/** @throws Error when the member does not catch up */
export async function catchUp(options: CatchUpOptions): Promise<CatchUpFigures> {
  const { mib, isDiskLost, isOfOtherSite = false } = options;
  const sites = { storageOf: (name: string) => `site = "${name === "node3" ? "far" : "main"}"`, voters: 2 };
  await using cluster = await startCluster({ nodes: 3, ...(isOfOtherSite && sites) });
  const [taker] = isOfOtherSite ? [cluster.node(2)] : await cluster.followers();
  if (!taker) throw new Error("nobody follows");
  await taker.end("SIGKILL");
  if (isDiskLost) taker.loseDisk();
  await fill(cluster, mib);
  const archive = await saved(cluster);
  const delegator = await cluster.leader();
  const writes = keepWriting(cluster, delegator);
  const delegatorMemory = new HighestMemory(delegator);
  const startedMs = performance.now();
  const target = await appliedIndex(delegator);
  const from = taker.output.length;
  await taker.start();
  const takerMemory = new HighestMemory(taker);
  await until("it has caught up", async () => (await appliedIndex(taker)) >= target || undefined, TIMEOUT_MS);
  const seconds = (performance.now() - startedMs) / 1000;
  const writesMeanwhile = await writes.stop();
  const isBySnapshot = /downloaded a complete snapshot/.test(taker.output.slice(from));
  const memory = { delegatorMib: delegatorMemory.stop(), takerMib: takerMemory.stop() };
  return { ...archive, seconds, isBySnapshot, writesMeanwhile, ...memory };
}

async function fill(cluster: TestCluster, mib: number): Promise<void> {
  const leader = cluster.root(await cluster.leader());
  await writeUntilTaken(leader, "/v1/sys/mounts/kv", { type: "kv" });
  const numbers = Array.from({ length: (mib * 1024 * 1024) / VALUE_BYTES }, (_, at) => at).values();
  const write = async (): Promise<void> => {
    for (const at of numbers) {
      const value = secureRandom.bytes(VALUE_BYTES / 2).toHex();
      await writeUntilTaken(leader, `/v1/kv/large-${at}`, { value });
    }
  };
  await Promise.all(Array.from({ length: AT_ONCE }, write));
}

async function saved(
  cluster: TestCluster,
): Promise<Pick<CatchUpFigures, "archiveMib" | "archiveMibPerSecond">> {
  const { address } = await cluster.leader();
  const startedMs = performance.now();
  const response = await fetch(`${address}/v1/sys/storage/raft/snapshot`, {
    headers: { "X-Vault-Token": cluster.rootToken },
  });
  let bytes = 0;
  for await (const chunk of response.body ?? []) bytes += chunk.length;
  const archiveMib = bytes / 1024 / 1024;
  return { archiveMib, archiveMibPerSecond: (archiveMib * 1000) / (performance.now() - startedMs) };
}

/** One write after the other, as long as it takes; those count that were taken. */
function keepWriting(cluster: TestCluster, node: ClusterNode): { stop(): Promise<number> } {
  let isOver = false;
  const client = cluster.root(node);
  const writing = (async () => {
    let count = 0;
    while (!isOver) if ((await client.put("/v1/kv/meanwhile", { count })).status === 204) count++;
    return count;
  })();
  writing.catch(() => {});
  return {
    stop: () => {
      isOver = true;
      return writing;
    },
  };
}

async function appliedIndex(node: ClusterNode): Promise<number> {
  return Number((await node.client.get("/v1/sys/leader")).json.raft_applied_index ?? 0);
}

class HighestMemory {
  readonly #before: number;
  #highest: number;
  readonly #timer: NodeJS.Timeout;

  constructor({ pid }: ClusterNode) {
    this.#before = anonymousMib(pid);
    this.#highest = this.#before;
    this.#timer = setInterval(() => {
      this.#highest = Math.max(this.#highest, anonymousMib(pid));
    }, SAMPLE_MS);
  }

  /** @returns by how much it grew */
  stop(): number {
    clearInterval(this.#timer);
    return this.#highest - this.#before;
  }
}

function anonymousMib(pid: number): number {
  const status = readFileSync(`/proc/${pid}/status`, "utf8");
  return Number(/^RssAnon:\s+(\d+)/m.exec(status)?.[1] ?? 0) / 1024;
}

// Corrupts the LevelDB tables or the Raft log of one node at a time, and waits until it has repaired itself.
import { existsSync, readFileSync } from "node:fs";
import type { LocalServer } from "#apps/local/local-server.ts";
import { ChaosError } from "../../chaos-error.ts";
import type { LocalCluster } from "../local-cluster.ts";
import { corruptLog, isSegmentDamaged } from "./corrupt-log.ts";
import { corruptTables, hasCorruptTables, type Region } from "./corrupt-tables.ts";
import type { FaultContext, Faults } from "./fault.ts";

const REPAIR_MS = 120_000;
const POLL_MS = 200;
/** Meanwhile only requests and the scrub can find the damage. */
const MAX_UNCHECKED_MS = 2000;
const RESTART_CHANCE = 0.25;
const DETECTED = "the state is damaged";
const REPAIRS = /^coffer_state_repairs_total(?:\{.*\})? (\d+)/m;

/** The nodes that found damage which this run did not cause. */
export function strayDamageIn({
  nodes,
  corrupted,
}: Pick<LocalCluster, "nodes" | "corrupted">): LocalServer[] {
  return nodes.filter((node) => !corrupted.has(node) && detectionsOf(node) > 0);
}

function detectionsOf({ node }: LocalServer): number {
  return readFileSync(node.logPath, "utf8").split(DETECTED).length - 1;
}

/** Stopped nodes come first, because a new node may have no table until it shuts down. */
async function corruptInTurn(context: FaultContext): Promise<void> {
  const { cluster, victim, say, interrupted } = context;
  say("the state of each node is corrupted in turn, first while it is stopped and then while it runs");
  for (const condition of ["stopped", "running"] as const) {
    const leader = (await cluster.leader()) ?? victim;
    for (const node of new Set([leader, ...cluster.nodes])) {
      if (interrupted.aborted || cluster.runsPreviousRelease(node)) continue;
      await corrupt({ ...context, victim: node }, condition);
      await cluster.healthy();
    }
  }
}

async function corrupt(context: FaultContext, condition: "stopped" | "running"): Promise<void> {
  const { cluster, victim, random } = context;
  const damage = (region: Region): string[] => corruptTables(cluster.dataDirectory(victim), region, random);
  cluster.corrupted.add(victim);
  let repairs: number | undefined = 0;
  if (condition === "stopped") await cluster.terminate(victim);
  else
    await waitUntil(context, "report its metrics", async () => {
      repairs = await repairsOf(context);
      return repairs !== undefined;
    });
  const earlier = detectionsOf(victim);
  let tables = damage(condition === "stopped" ? "anywhere" : "values");
  await cluster.start(victim);
  await waitUntil(context, "notice that its state is damaged", async () => {
    if (detectionsOf(victim) > earlier) return true;
    // A compaction drops the damage, or copies it under a valid checksum.
    if (!tables.some((path) => existsSync(path))) tables = damage("values");
    return false;
  });
  await waitUntil(
    context,
    "repair its state",
    async () => ((await repairsOf(context)) ?? 0) > (repairs ?? 0),
  );
}

/** Any byte of a running node's tables, of its log, or of both. */
async function flipBytes(given: FaultContext): Promise<void> {
  const { cluster, random, say, wait } = given;
  const victim =
    [given.victim, ...cluster.nodes].find((node) => !cluster.runsPreviousRelease(node)) ?? given.victim;
  cluster.corrupted.add(victim);
  const directory = cluster.dataDirectory(victim);
  const target = (["tables", "tables", "log", "both"] as const)[random.below(4)];
  // A new node has no table before its first checkpoint.
  const hitsTables = target !== "log" && corruptTables(directory, "anywhere", random).length > 0;
  const segment = hitsTables && target === "tables" ? undefined : corruptLog(directory, random);
  const parts = [...(hitsTables ? ["tables"] : []), ...(segment === undefined ? [] : ["log"])];
  const restarts = random.chance(RESTART_CHANCE);
  say(
    `bytes flip in the ${parts.join(" and ")} of ${victim.name}${restarts ? ", which is killed after its repair" : ""}`,
  );
  await wait(random.below(MAX_UNCHECKED_MS));
  // The scrub finds the damage too, only later.
  await cluster
    .root(victim)
    .write("sys/verification")
    .catch(() => {});
  await waitUntil({ ...given, victim }, "repair its files", async () => {
    return (
      !hasCorruptTables(directory) && !(segment !== undefined && (await isSegmentDamaged(directory, segment)))
    );
  });
  if (!restarts || given.interrupted.aborted) return;
  await victim.kill("SIGKILL");
  await cluster.start(victim);
}

/** @returns `undefined` while the node does not serve */
async function repairsOf({ cluster, victim }: FaultContext): Promise<number | undefined> {
  const request = { method: "GET", path: "sys/metrics", query: [["format", "prometheus"]] } as const;
  const response = await cluster
    .root(victim)
    .call(request)
    .catch(() => undefined);
  return response && Number(REPAIRS.exec(new TextDecoder().decode(response.bytes))?.[1] ?? 0);
}

/** @throws ChaosError if the node exits or takes too long */
async function waitUntil(
  { victim, wait, interrupted }: FaultContext,
  what: string,
  isDone: () => Promise<boolean>,
): Promise<void> {
  const deadlineMs = performance.now() + REPAIR_MS;
  while (!interrupted.aborted && !(await isDone())) {
    if (!victim.isRunning)
      throw new ChaosError(`${victim.name} exited before it could ${what}: ${victim.exitCause()}`);
    if (performance.now() > deadlineMs)
      throw new ChaosError(`${victim.name} did not ${what} within ${REPAIR_MS / 1000} s`);
    await wait(POLL_MS);
  }
}

export const stateFaults = {
  "corrupt-state": { run: corruptInTurn, isAlone: true, needs: "raft storage" },
  "flip-bytes": { run: flipBytes, isAlone: true, needs: "verified reads" },
} satisfies Faults;

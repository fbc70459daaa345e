// Faults of one node's process, or of all of them.
import type { LocalServer } from "#apps/local/local-server.ts";
import { ApiError } from "#lib/client/response.ts";
import { ChaosError } from "../../chaos-error.ts";
import { seconds } from "../../history/run-history.ts";
import type { LocalCluster } from "../local-cluster.ts";
import type { FaultContext, Faults } from "./fault.ts";

/** A pause lasts 0.1 to 30 s, on a logarithmic scale. */
const MIN_PAUSE_MS = 100;
const MAX_PAUSE_FACTOR = 300;
const MAX_DOWN_MS = 3000;
const MAX_STEP_DOWNS = 10;

async function kill(context: FaultContext, signal: "SIGKILL" | "SIGTERM"): Promise<void> {
  const { cluster, victim, random, say, wait } = context;
  say(`${signal} to ${victim.name}`);
  await (signal === "SIGTERM" ? cluster.terminate(victim) : victim.kill(signal));
  await wait(random.below(MAX_DOWN_MS));
  await cluster.start(victim);
}

async function pauseNode({ victim, random, say, wait }: FaultContext): Promise<void> {
  const forMs = MIN_PAUSE_MS * MAX_PAUSE_FACTOR ** (random.below(1000) / 1000);
  say(`SIGSTOP to ${victim.name} for ${seconds(forMs)}`);
  victim.signal("SIGSTOP");
  await wait(forMs);
  victim.signal("SIGCONT");
}

async function requestStepDown(cluster: LocalCluster, leader: LocalServer): Promise<void> {
  await cluster
    .root(leader)
    .write("sys/step-down")
    .catch((error: Error) => {
      // An overlapping fault may have taken the leader or its successor away.
      if (error instanceof ApiError && error.status < 500 && error.status !== 400 && error.status !== 409)
        throw new ChaosError(error.message);
    });
}

async function stepDown({ cluster, victim, say }: FaultContext): Promise<void> {
  const leader = (await cluster.leader()) ?? victim;
  say(`${leader.name} steps down`);
  await requestStepDown(cluster, leader);
}

async function killAll({ cluster, random, say, wait }: FaultContext): Promise<void> {
  say("SIGKILL to all nodes");
  await Promise.all(cluster.nodes.map((node) => node.kill("SIGKILL")));
  await wait(random.below(500));
  await Promise.all(cluster.nodes.map((node) => cluster.start(node)));
}

/** The lone node has data but must not serve it, since it cannot know that it is current. */
async function restartWithoutQuorum({ cluster, victim, random, say, wait }: FaultContext): Promise<void> {
  const aloneMs = random.between(1500, MAX_DOWN_MS);
  say(`SIGKILL to all nodes; ${victim.name} restarts and is alone for ${seconds(aloneMs)}`);
  await Promise.all(cluster.nodes.map((node) => node.kill("SIGKILL")));
  await cluster.start(victim);
  await wait(aloneMs);
  await Promise.all(cluster.nodes.map((node) => cluster.start(node)));
}

async function replace({ cluster, victim, random, say, wait }: FaultContext): Promise<void> {
  say(`${victim.name} loses its disk and joins again`);
  await victim.kill("SIGKILL");
  cluster.eraseData(victim);
  await wait(random.below(MAX_DOWN_MS));
  await cluster.start(victim);
}

async function restartInTurn({ cluster, say }: FaultContext): Promise<void> {
  say("SIGTERM to each node in turn");
  for (const node of cluster.nodes) {
    await cluster.terminate(node);
    await cluster.start(node);
    await cluster.healthy();
  }
}

/**
 * Makes each release lead the other: the first node, which runs the previous one, takes over and is killed.
 */
async function failOverAcrossReleases(context: FaultContext): Promise<void> {
  const { cluster, say, wait } = context;
  const old = cluster.nodes[0] as LocalServer;
  say(`${old.name}, which runs the previous release, leads and is then killed`);
  for (let count = 0, leader = await cluster.leader(); leader !== old; leader = await cluster.leader()) {
    if (++count > MAX_STEP_DOWNS) throw new ChaosError(`${old.name} did not become the leader`);
    // With the third node down, the old one is the only possible successor.
    const third = cluster.nodes.find((node) => node !== old && node !== leader) as LocalServer;
    if (leader) await cluster.terminate(third).then(() => requestStepDown(cluster, leader));
    await cluster.start(third);
    await cluster.healthy();
  }
  await wait(1000);
  await kill({ ...context, victim: old, say: () => undefined }, "SIGKILL");
}

export const processFaults = {
  kill: { run: (context) => kill(context, "SIGKILL") },
  terminate: { run: (context) => kill(context, "SIGTERM") },
  pause: { run: pauseNode },
  "step-down": { run: stepDown },
  "kill-all": { run: killAll, isAlone: true },
  "restart-without-quorum": { run: restartWithoutQuorum, isAlone: true },
  "replace-node": { run: replace, isAlone: true, needs: "raft storage" },
  "rolling-restart": { run: restartInTurn, isAlone: true },
  "previous-release": { run: failOverAcrossReleases, isAlone: true, needs: "previous release" },
} satisfies Faults;

// Runs one story, or a test of a cluster (../cluster/cluster-test.ts), alone in the simulation.
import type { ClusterTest, ClusterUnderTest } from "#test/cluster/cluster-test.ts";
import { HttpResponse } from "#test/http-client/http-response.ts";
import { firstSeed } from "#test/seeds.ts";
import type { Actor, Story } from "./actor.ts";
import type { Node } from "./node.ts";
import { bringUp, SERVES, untilAllVote } from "./operator.ts";
import { Program } from "./platform/program.ts";
import { simulate } from "./simulate.ts";

const SETTINGS = { latencyMs: 1, diskMs: 2, requestThreads: 1, seal: "static", storage: "raft" } as const;
const TIMEOUT_MS = 30_000;
const SHOWN_LINES = 60;

let program: Promise<Program> | undefined;

/** @throws Error with the end of the trace */
export async function simulateStory(check: Story): Promise<void> {
  program ??= Program.build();
  const prepare = async () => ({ play: async () => {}, check });
  const plan = { seed: firstSeed(), settings: SETTINGS, actions: [], prepare };
  const { violation, lines } = await simulate(await program, plan);
  if (violation) throw new Error([violation.message, ...lines.slice(-SHOWN_LINES)].join("\n"));
}

export function simulateTest(run: ClusterTest): Promise<void> {
  return simulateStory((actor) => run(clusterOf(actor)));
}

function clusterOf(actor: Actor): ClusterUnderTest {
  const { nodes } = actor.cluster;
  const of = (node: string) => nodes.find(({ name }) => name === node) as Node;
  const start = (node: string) => bringUp(actor, of(node)).then(() => untilAllVote(actor));
  return {
    nodes: nodes.map(({ name }) => name),
    start,
    stop: (node) => of(node).stop(),
    kill: async (node) => of(node).kill(),
    restart: (node) =>
      of(node)
        .stop()
        .then(() => start(node)),
    freeze: (node, ms) => of(node).freeze(ms),
    async leader() {
      await actor.until(SERVES, "a leader", async () => nodes.some(({ leads }) => leads));
      return actor.cluster.leader(actor.random).name;
    },
    apiAddress: (node) => of(node).apiAddress,
    async send(node, request) {
      const { status, headers, bytes, summary } = await actor.send(
        { ...request, timeoutMs: TIMEOUT_MS },
        of(node),
      );
      if (status === 0) throw new Error(summary);
      return new HttpResponse(status, headers, bytes);
    },
  };
}

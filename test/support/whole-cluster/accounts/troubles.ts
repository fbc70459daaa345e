// Faults of the nodes and of the database. Each is recorded as an obstacle.
import type { Actor, Story } from "../actor.ts";
import type { Node } from "../node.ts";
import { withNodeDown } from "../operator.ts";
import { FAULTS } from "../stories/faults.ts";
import { LEADER_CHANGES } from "../stories/operations.ts";
import type { Fate, Interceptor } from "./account-server.ts";
import { BACKOFF_MS, DOUBT_MS } from "./obstacles.ts";
import type { AccountStory, Scene } from "./scene.ts";

/** Statements are executed at most this late, as after a pause of a machine. */
const LATEST_MS = 50_000;

/** Gives the next change that contains `part` this fate. @returns its sender, unless none comes soon */
export async function nextStatement(actor: Actor, { server }: Scene, part: string, fate: Fate) {
  const seen = Promise.withResolvers<Node | undefined>();
  const intercept: Interceptor = (statement, client) => {
    if (!statement.includes(part)) return undefined;
    server.interceptors.delete(intercept);
    seen.resolve(actor.cluster.nodes.find(({ machine }) => machine.address === client));
    return fate;
  };
  server.interceptors.add(intercept);
  const sender = await Promise.race([seen.promise, actor.pause(2000).then(() => undefined)]);
  server.interceptors.delete(intercept);
  return sender;
}

/** The next change that contains `part` gets no response. @returns whether one came */
export async function loseNext(actor: Actor, scene: Scene, part: string, lateMs?: number): Promise<boolean> {
  const waitMs = lateMs ?? actor.random.between(0, LATEST_MS);
  const isLost = (await nextStatement(actor, scene, part, { isLost: true, waitMs })) !== undefined;
  if (isLost) await scene.obstacles.during("server", async () => {}, DOUBT_MS);
  return isLost;
}

function kill(actor: Actor, node: Node): Promise<void> {
  return withNodeDown(actor, node, () => {
    node.kill();
    return actor.pause(500, 3000);
  });
}

export function killLeader(actor: Actor, { obstacles }: Scene): Promise<void> {
  return obstacles.during("cluster", () => kill(actor, actor.cluster.leader(actor.random)));
}

/** The leader fails between the next change that contains `part` and its record. */
export async function strikeAt(actor: Actor, scene: Scene, part: string): Promise<void> {
  const node = await nextStatement(actor, scene, part, { responseMs: actor.random.pick([0, 20, 1500]) });
  if (!node) return;
  const { network } = actor.cluster;
  const strike = actor.random.pick<() => Promise<unknown>>([
    () => kill(actor, node),
    () => actor.send({ method: "PUT", path: "sys/step-down" }, node),
    // Its proposals arrive, but it hears nothing of them.
    async () => {
      const heals = actor.cluster.others(node).map(({ machine }) => network.cut(machine, node.machine));
      await actor.pause(3000, 5000);
      for (const heal of heals) heal();
    },
  ]);
  await scene.obstacles.during("cluster", strike);
}

function intercepting(intercept: (actor: Actor) => Fate | undefined, afterMs: number): AccountStory {
  return (actor, { obstacles, server }) => {
    const interceptor = () => intercept(actor);
    const disturb = async (): Promise<void> => {
      server.interceptors.add(interceptor);
      await actor.pause(2000, 20_000);
      server.interceptors.delete(interceptor);
    };
    return obstacles.during("server", disturb, afterMs);
  };
}

function outage(leastMs: number, maxMs: number): AccountStory {
  return (actor, { obstacles, server }) =>
    obstacles.during("server", () => server.beDown(actor.pause(leastMs, maxMs)), BACKOFF_MS);
}

export const SERVER_FAULTS = {
  "database-outage": outage(1000, 30_000),
  // It outlasts the six attempts that a rejected revocation gets.
  "long-database-outage": outage(360_000, 380_000),
  "database-rejects": intercepting(() => ({ isRejected: true }), BACKOFF_MS),
  "lossy-proxy": intercepting(({ random }) => {
    const lateMs = random.pick([0, random.below(LATEST_MS), Number.POSITIVE_INFINITY]);
    return random.chance(0.3)
      ? { isLost: true, waitMs: lateMs }
      : { waitMs: random.below(1500), responseMs: random.below(1500) };
  }, DOUBT_MS),
} satisfies Record<string, AccountStory>;

const SHARED_FAULTS = [
  "kill",
  "restart",
  "power-loss",
  "kill-in-commit",
  "outage",
  "isolation",
  "pause",
  "step-down",
  "seal",
];

export const NODE_FAULTS: Readonly<Record<string, AccountStory>> = Object.fromEntries(
  Object.entries<Story>({ ...FAULTS, ...LEADER_CHANGES })
    .filter(([name]) => SHARED_FAULTS.includes(name))
    .map(([name, fault]) => [
      name,
      (actor, { obstacles }) => obstacles.during("cluster", () => fault(actor)),
    ]),
);

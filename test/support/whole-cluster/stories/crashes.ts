// The server's own bugs. All nodes have the same one, and the cluster must not carry it from node to node
// (docs/decisions/automatic-actions.md).
import { Violation } from "#test/simulation/world/violation.ts";
import type { Actor, Story } from "../actor.ts";
import type { Call } from "../exchange.ts";
import { CRASH_KINDS, type CrashKind, type Node } from "../node.ts";
import { withNodeDown } from "../operator.ts";
import type { FaultPoint } from "../platform/fault-points.ts";

/** Longer than a standby resends a request, and shorter than the delay after a second crash. */
const ARMED_MS = { request: 8000, work: 15_000 };
/** After more, the work would be set aside for longer than the final checks wait. */
const MAX_WORK_CRASHES = 4;

interface Bug {
  readonly point: FaultPoint;
  readonly subject: string;
  /** Makes the cluster run into it. */
  cause(): Promise<unknown>;
}

interface Damage {
  readonly crashes: number;
  /** The most nodes that it kept down at the same time. */
  readonly mostDown: number;
  /** Whether the nodes could tell each other of their crashes. */
  readonly wasReported: boolean;
}

/** As a service manager would, and for a node that hangs, a liveness probe. */
function restartCrashed(actor: Actor, node: Node): Promise<void> {
  const { process } = node;
  return withNodeDown(actor, node, async () => {
    await actor.pause(2000, 6000);
    if (process?.isAlive) node.kill();
  });
}

async function suffer(actor: Actor, { point, subject, cause }: Bug, armedMs: number): Promise<Damage> {
  const { traps, troubles, world } = actor.cluster;
  const kind: CrashKind = actor.random.pick(CRASH_KINDS);
  const restarts: Promise<unknown>[] = [];
  const crashed = new Set<Node>();
  let mostDown = 0;
  const isAlone = troubles.watch();
  const trap = {
    point,
    subject,
    spring(node: Node): CrashKind | undefined {
      if (restarts.length >= MAX_WORK_CRASHES) return undefined;
      const others = [...crashed].filter((other) => other !== node && !other.serves);
      mostDown = Math.max(mostDown, others.length + 1);
      crashed.add(node);
      const restart = world.sleep(0).then(() => restartCrashed(actor, node));
      restarts.push(restart.catch((error) => world.fail(error)));
      return kind;
    },
  };
  traps.add(trap);
  await Promise.all([cause(), actor.pause(armedMs)]);
  traps.delete(trap);
  const wasAlone = isAlone();
  await Promise.all(restarts);
  const wasReported = wasAlone && (kind === "throw" || kind === "out-of-memory");
  return { crashes: restarts.length, mostDown, wasReported };
}

function requestBug(actor: Actor): Bug {
  const { name } = actor;
  const path = `kv1/${name}`;
  const [point, subject, call] = actor.random.pick<[FaultPoint, string, Call]>([
    ["handler", path, { method: "PUT", path, body: { a: "1" } }],
    ["handler", path, { method: "GET", path, headers: { "X-Vault-Forward": "active-node" } }],
    ["standby read", path, { method: "GET", path }],
    ["response", `/v1/${path}`, { method: "PUT", path, body: { a: "1" } }],
    ["proposal", "large", { method: "PUT", path, body: { a: "x".repeat(60_000) } }],
  ]);
  return { point, subject, cause: () => actor.send(call) };
}

function workBug(actor: Actor): Bug {
  const { name } = actor;
  return actor.random.pick<Bug>([
    {
      point: "revocation",
      subject: name,
      cause: () => actor.put("auth/token/create", { ttl: 1, meta: { fault: name } }),
    },
    {
      point: "periodic task",
      subject: "key rotation",
      cause: () => actor.send({ method: "PUT", path: "sys/step-down" }),
    },
  ]);
}

/** One at a time, so that each crash has one cause. */
export const CRASHES: Readonly<Record<string, Story>> = {
  "crashing-request": (actor) =>
    actor.alone("bug", async () => {
      const { crashes, wasReported } = await suffer(actor, requestBug(actor), ARMED_MS.request);
      if (crashes > (wasReported ? 1 : 2))
        throw new Violation("a request's crash does not spread", `${actor.name} ended ${crashes} nodes`);
    }),
  "crashing-work": (actor) =>
    actor.alone("bug", async () => {
      const { crashes, mostDown, wasReported } = await suffer(actor, workBug(actor), ARMED_MS.work);
      if (wasReported && (crashes > 2 || mostDown > 1))
        throw new Violation(
          "a crash in background work does not spread",
          `${actor.name} ended ${crashes} nodes, ${mostDown} at a time`,
        );
    }),
};

// Leaves the cluster with lasting troubles, and checks that `operator health` can be trusted about them.
import type { Action } from "#core/verification/conditions/kinds/condition-kind.ts";
import { Violation } from "#test/simulation/world/violation.ts";
import type { Actor } from "./actor.ts";
import { field } from "./exchange.ts";
import type { Node } from "./node.ts";
import { enterKeys } from "./operator.ts";
import { drawTroubles, type LastingTrouble } from "./stories/lasting-troubles.ts";

interface Listed {
  readonly name: string;
  readonly category: string;
  readonly node: string;
  readonly action: Action;
  readonly fallback_action: Action | "";
}

interface Health {
  readonly incidents: readonly Listed[];
  readonly canWrite: boolean;
  readonly needed: readonly string[];
}

const SERVICE = ["nothing", "reads", "reads and writes"] as const;
const FULL_SERVICE = 2;
/** Longer than it takes to notice a silent link or a hung thread, and to elect a leader. */
const QUIET_MS = 14_000;
const RECOVERY_MS = 20_000;
const REQUEST_MS = 2500;

/** Comes last, because it leaves the cluster as it is. @throws Violation */
export async function checkHealth(actor: Actor): Promise<void> {
  await actor.put("kv1/health", { by: "nobody" });
  const troubles = await drawTroubles(actor);
  await actor.pause(troubles.length > 0 ? QUIET_MS : 0);
  for (let left = actor.random.pick([0, 1, 3]); left > 0; left--)
    if (!(await followRemedy(actor, troubles))) break;
  await loseOneNode(actor);
}

/** Through each node that gives the full list. */
async function readHealth(actor: Actor): Promise<Health[]> {
  const responses = await actor.onAllNodes((node) =>
    actor.send({ method: "GET", path: "sys/conditions", timeoutMs: REQUEST_MS }, node),
  );
  return responses.flatMap((response) => {
    if (response.outcome !== "succeeded") return [];
    const incidents = (field(response, "data.conditions") as Listed[]).filter(
      // These two describe the past, and say nothing about the next loss.
      (one) => one.category !== "setup" && one.name !== "leader-unstable" && one.name !== "requests-failing",
    );
    const verdict = field(response, "data.verdict");
    actor.note(
      `reads ${JSON.stringify(verdict)} ${incidents.map((one) => `${one.name}(${one.node}): ${one.action}`)}`,
    );
    const { can_write: canWrite, needed_nodes: needed = [] } = Object(verdict);
    return [{ incidents, canWrite, needed }];
  });
}

/** The most that any node serves, as an index of `SERVICE`. It keeps trying until that reaches `expected`. */
async function service(actor: Actor, expected: number): Promise<number> {
  const { world } = actor.cluster;
  const untilMs = world.nowMs + RECOVERY_MS;
  const through = async (node: Node): Promise<number> => {
    const call = { path: "kv1/health", timeoutMs: REQUEST_MS };
    if ((await actor.send({ ...call, method: "GET" }, node)).outcome !== "succeeded") return 0;
    const written = await actor.send({ ...call, method: "PUT", body: { by: node.name } }, node);
    return written.outcome === "succeeded" ? 2 : 1;
  };
  for (;;) {
    const most = Math.max(...(await actor.onAllNodes(through)));
    if (most >= expected || world.nowMs > untilMs) return most;
    await actor.pause(1000);
  }
}

/** A list without incidents promises that any node can be lost, and a verdict that any but the needed ones. */
async function loseOneNode(actor: Actor): Promise<void> {
  const { cluster, random } = actor;
  const reports = await readHealth(actor);
  const isSilent = reports.some(({ incidents }) => incidents.length === 0);
  const isSpare = ({ nodeId }: Node): boolean =>
    isSilent || reports.some(({ canWrite, needed }) => canWrite && !needed.includes(nodeId));
  const spare = cluster.nodes.filter((node) => node.process && isSpare(node));
  const leader = spare.find(({ leads }) => leads);
  const lost = leader && random.chance(0.6) ? leader : spare[random.below(Math.max(1, spare.length))];
  if (!lost) return;
  lost.losePower();
  const left = await service(actor, FULL_SERVICE);
  if (left === FULL_SERVICE) return;
  throw new Violation(
    isSilent
      ? "a cluster without conditions survives the loss of a node"
      : "the verdict names each needed node",
    `without ${lost.name}, the cluster serves ${SERVICE[left]}`,
  );
}

/** Follows the first remedy that is in the operator's power. @returns whether there was one */
async function followRemedy(actor: Actor, troubles: LastingTrouble[]): Promise<boolean> {
  const reports = await readHealth(actor);
  const health = reports[actor.random.below(Math.max(1, reports.length))];
  const [chosen] = (health?.incidents ?? []).flatMap((listed) => {
    const [action, steps] =
      [listed.action, listed.fallback_action]
        .map((one) => [one, stepsOf(actor, one, listed, troubles)] as const)
        .find(([, some]) => some.length > 0) ?? [];
    return steps ? [{ what: `${action} for ${listed.name} of ${listed.node}`, steps }] : [];
  });
  if (!chosen) return false;
  const before = await service(actor, 0);
  actor.note(`follows the remedy ${chosen.what}`);
  for (const step of chosen.steps) {
    await step();
    const after = await service(actor, before);
    if (after < before)
      throw new Violation(
        "following a remedy never reduces service",
        `the cluster served ${SERVICE[before]}, and serves ${SERVICE[after]} after ${chosen.what}`,
      );
  }
  await actor.pause(QUIET_MS);
  return true;
}

/** The cluster must serve after each step. None: the action is not possible, or asks for nothing. */
function stepsOf(
  actor: Actor,
  action: Action | "",
  listed: Listed,
  troubles: LastingTrouble[],
): (() => unknown)[] {
  const node = actor.cluster.nodes.find(({ nodeId }) => nodeId === listed.node);
  if (!node) return [];
  const own = troubles.filter((trouble) => trouble.node === node);
  const unseal = async (): Promise<void> => {
    for (const keys of actor.cluster.keySets) if (await enterKeys(actor, node, keys)) return;
  };
  const start = async (): Promise<void> => {
    if (own.some(({ isFatal }) => isFatal)) return;
    node.start();
    await actor.pause(1000);
    await unseal();
  };
  switch (action) {
    case "start":
      return node.process || own.some(({ isFatal }) => isFatal) ? [] : [start];
    case "unseal":
      return [unseal];
    case "restart":
      return [() => node.kill(), start];
    case "remove":
      return [
        () =>
          actor.send(
            {
              method: "PUT",
              path: "sys/storage/raft/remove-peer",
              body: { server_id: listed.node },
            },
            actor.cluster.leader(actor.random),
          ),
      ];
    case "reconnect":
    case "repair":
      return own.flatMap((trouble) => {
        const repair = (): void => {
          trouble.repair?.();
          troubles.splice(troubles.indexOf(trouble), 1);
        };
        return trouble.repair ? [repair] : [];
      });
    default:
      return [];
  }
}

// What goes wrong and stays so, unless an operator repairs it.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Actor } from "../actor.ts";
import type { Node } from "../node.ts";
import { victim } from "./faults.ts";

export interface LastingTrouble {
  readonly node: Node;
  /** Absent: it is beyond the operator. */
  readonly repair?: () => void;
  /** The node never starts again. */
  readonly isFatal?: true;
}

type Cause = (actor: Actor, node: Node) => MaybePromise<Omit<LastingTrouble, "node">>;

const FORWARDING_PORT = 8202;
const FOREVER_MS = 1e7;

function cut({ cluster, random }: Actor, links: readonly (readonly [Node, Node])[], port?: number) {
  const heals = links.map(([from, to]) => cluster.network.cut(from.machine, to.machine, port));
  const repair = (): void => {
    for (const heal of heals) heal();
  };
  return random.chance(0.5) ? { repair } : {};
}

const CAUSES: Readonly<Record<string, Cause>> = {
  "is down"(_, node) {
    node.kill();
    return {};
  },
  "is lost"(_, node) {
    node.losePower();
    return { isFatal: true };
  },
  async "is lost and removed"(actor, node) {
    node.losePower();
    await actor.pause(3000);
    await actor.send({
      method: "PUT",
      path: "sys/storage/raft/remove-peer",
      body: { server_id: node.nodeId },
    });
    return { isFatal: true };
  },
  async "is sealed"(actor, node) {
    if (!node.process) return {};
    node.kill();
    node.start();
    await actor.pause(300);
    return {};
  },
  "has a hung disk"(_, node) {
    node.machine.diskMs += FOREVER_MS;
    return { isFatal: true };
  },
  "has a full disk"(_, { machine: { files } }) {
    const bytes = files.freeBytes;
    files.foreignBytes += bytes;
    return {
      repair() {
        files.foreignBytes -= bytes;
      },
    };
  },
  "has a hung request thread"(_, node) {
    node.process?.threads.find(({ name }) => name === "request-thread")?.stall(FOREVER_MS);
    return {};
  },
  "is cut off from a standby"(actor, node) {
    const others = actor.cluster.others(node);
    const other = others.find(({ leads }) => !leads) ?? node;
    return cut(
      actor,
      actor.random.chance(0.5)
        ? [[node, other]]
        : [
            [node, other],
            [other, node],
          ],
    );
  },
  "has a closed forwarding port": (actor, node) =>
    cut(
      actor,
      actor.cluster.others(node).map((other) => [other, node]),
      FORWARDING_PORT,
    ),
};

export async function drawTroubles(actor: Actor): Promise<LastingTrouble[]> {
  const troubles: LastingTrouble[] = [];
  for (let left = actor.random.pick([0, 1, 1, 1, 2, 2]); left > 0; left--) {
    const [what, cause] = actor.random.pick(Object.entries(CAUSES) as [[string, Cause]]);
    const node = actor.random.chance(0.3) ? victim(actor) : actor.anyNode();
    actor.note(`from now on, ${node.name} ${what}`);
    troubles.push({ node, ...(await cause(actor, node)) });
  }
  return troubles;
}

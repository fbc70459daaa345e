// What goes wrong and stays so, unless an operator repairs it.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Actor } from "../actor.ts";
import type { Node } from "../node.ts";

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

function otherStandby({ cluster }: Actor, node: Node): Node {
  return cluster.others(node).find(({ leads }) => !leads) ?? node;
}

function hang({ process }: Node): Omit<LastingTrouble, "node"> {
  process?.threads.find(({ name }) => name === "request-thread")?.stall(FOREVER_MS);
  return {};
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
  "has a hung request thread": (_, node) => hang(node),
  "is lost, and another one's request thread hangs"(actor, node) {
    node.losePower();
    hang(actor.random.pick(actor.cluster.others(node) as [Node]));
    return { isFatal: true };
  },
  "cannot reach a standby": (actor, node) => cut(actor, [[node, otherStandby(actor, node)]]),
  "and a standby are separated"(actor, node) {
    const other = otherStandby(actor, node);
    return cut(actor, [
      [node, other],
      [other, node],
    ]);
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
  for (let left = actor.random.pick([0, 1, 1, 1, 1, 1, 2, 2]); left > 0; left--) {
    const [what, cause] = actor.random.pick(Object.entries(CAUSES) as [[string, Cause]]);
    const node = actor.anyNode();
    actor.note(`from now on, ${node.name} ${what}`);
    troubles.push({ node, ...(await cause(actor, node)) });
  }
  return troubles;
}

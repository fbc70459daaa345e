// What goes wrong. Each fault ends by itself.
import { Violation } from "#test/simulation/world/violation.ts";
import type { Actor, Story } from "../actor.ts";
import { field, get, put } from "../exchange.ts";
import type { Node } from "../node.ts";
import { bringUp, withNodeDown } from "../operator.ts";
import { Socket } from "../platform/socket.ts";

const MIB = 2 ** 20;

/** The leader, more often than not. */
export function victim({ cluster, random }: Actor): Node {
  return random.chance(0.5) ? cluster.leader(random) : random.pick(cluster.nodes);
}

async function cut(actor: Actor, links: readonly (readonly [Node, Node])[], maxMs = 6000): Promise<void> {
  const heals = links.map(([from, to]) => actor.cluster.network.cut(from.machine, to.machine));
  actor.note(`cuts ${links.map(([from, to]) => `${from.name}→${to.name}`).join(" ")}`);
  await actor.pause(300, maxMs);
  for (const heal of heals) heal();
  actor.note("heals");
}

function linksOf({ cluster }: Actor, node: Node): [Node, Node][] {
  return cluster.others(node).flatMap((other): [Node, Node][] => [
    [node, other],
    [other, node],
  ]);
}

/** Calls `strike` just before one of the node's next syncs, when a write is in progress. */
async function atSync(actor: Actor, { machine }: Node, strike: () => void, skipped = 0): Promise<void> {
  let left = skipped;
  const struck = Promise.withResolvers<void>();
  machine.files.beforeSync = () => {
    if (left-- > 0) return;
    machine.files.beforeSync = () => {};
    strike();
    struck.resolve();
  };
  await Promise.race([struck.promise, actor.pause(2000)]);
  machine.files.beforeSync = () => {};
}

function crash(end: (node: Node, actor: Actor) => unknown, choose = victim, maxDownMs = 4000): Story {
  return (actor) => {
    const node = choose(actor);
    return withNodeDown(actor, node, async () => {
      await end(node, actor);
      await actor.pause(0, maxDownMs);
    });
  };
}

/**
 * One wrong clock must change nothing. A clock that is behind by less than an outage cannot be told from a
 * shorter outage (docs/decisions/time.md), so `npm run sim -- clocks` has that case, and several wrong clocks.
 */
function stepClock(actor: Actor): Promise<void> {
  return actor.alone("clock step", async () => {
    const { machine } = victim(actor);
    machine.clockErrorMs = actor.random.pick([-7_200_000, -600_000, 5000, 60_000, 7_200_000]);
    actor.note(`steps the clock of ${machine.name} by ${machine.clockErrorMs} ms`);
    await actor.pause(2000, 10_000);
    machine.clockErrorMs = 0;
    actor.note(`corrects the clock of ${machine.name}`);
    // Until its last sample is outdated, a second wrong clock would seem to form a majority with it.
    await actor.pause(3000);
  });
}

async function fillDisk(actor: Actor, { machine: { files, name } }: Node): Promise<void> {
  const bytes = Math.max(0, files.freeBytes - actor.random.pick([0, 2, 8]) * MIB);
  actor.note(`fills the disk of ${name}`);
  files.foreignBytes += bytes;
  await actor.pause(2000, 8000);
  files.foreignBytes -= bytes;
  actor.note(`frees the disk of ${name}`);
}

/** Takes the power at one of the node's next syncs, so also in the middle of a start or a join. */
export async function losePowerSoon(actor: Actor, node: Node): Promise<void> {
  let hasStruck = false;
  const strike = (): void => {
    node.losePower();
    hasStruck = true;
  };
  await atSync(actor, node, strike, actor.random.below(12));
  if (hasStruck) await withNodeDown(actor, node, () => actor.pause(0, 1000));
}

const leader = ({ cluster, random }: Actor): Node => cluster.leader(random);

/** These strike at their planned moment, at which the stories aim. */
export const LEADER_FAULTS: Readonly<Record<string, Story>> = {
  "leader-kill": crash((node) => node.kill(), leader, 1000),
  "leader-restart": crash((node) => node.stop(), leader, 1000),
  "leader-freeze": (actor) =>
    leader(actor).freeze(actor.random.between(500, actor.cluster.backend ? 4000 : 2000)),
  async "leader-isolation"(actor) {
    const node = leader(actor);
    await Promise.all([cut(actor, linksOf(actor, node), 3000), loseBackend(actor, [node])]);
  },
};

async function loseBackend(actor: Actor, nodes: readonly Node[]): Promise<void> {
  const links = nodes.flatMap(({ machine }) => actor.cluster.backend?.linkOf(machine) ?? []);
  if (links.length === 0) return;
  actor.note(`cuts ${nodes.map(({ name }) => name)} off from the backend`);
  for (const link of links) link.isCutOff = true;
  await actor.pause(300, 5000);
  for (const link of links) link.isCutOff = false;
}

export const BACKEND_FAULTS: Readonly<Record<string, Story>> = {
  "backend-outage": (actor) =>
    loseBackend(actor, actor.random.chance(0.5) ? actor.cluster.nodes : [victim(actor)]),
  async "lossy-backend"(actor) {
    const { machine } = victim(actor);
    const link = actor.cluster.backend?.linkOf(machine) ?? {};
    actor.note(`delays or loses the backend's responses to ${machine.name}`);
    Object.assign(link, actor.random.pick([{ faults: 0.2 }, { slowMs: actor.random.between(50, 1000) }]));
    await actor.pause(1000, 5000);
    Object.assign(link, { faults: 0, slowMs: 0 });
  },
};

/** As when a stale replica is promoted. Nothing may be lost, provided that all nodes keep running. */
export async function rollBackBackend(actor: Actor): Promise<void> {
  const records = actor.cluster.backend?.records ?? new Map();
  const earlier = [...records];
  await actor.pause(5, actor.random.pick([100, 3000]));
  actor.note("rolls the backend back");
  records.clear();
  for (const [key, value] of earlier) records.set(key, value);
}

export const PEER_FAULTS: Readonly<Record<string, Story>> = {
  "peer-outage": (actor) =>
    actor.alone("peer", async () => {
      const [peer, node] = [actor.cluster.peer as Node, victim(actor)];
      await withNodeDown(actor, node, async () => {
        if (actor.random.chance(0.5)) peer.kill();
        else peer.losePower();
        node.kill();
        node.start();
        await actor.pause(500, 3000);
        const status = await actor.send(get("sys/seal-status"), node);
        if (field(status, "sealed") === false)
          throw new Violation("only the peer unseals a node", status.summary);
        peer.start();
      });
    }),
  "peer-isolation": (actor) =>
    cut(
      actor,
      actor.cluster.nodes.map((node) => [node, actor.cluster.peer as Node]),
    ),
  async "peer-key-rotation"(actor) {
    const { peer, peerRootToken: token } = actor.cluster;
    await actor.must({ ...put("transit/keys/unseal/rotate"), token }, peer);
  },
};

export const FAULTS: Readonly<Record<string, Story>> = {
  isolation: (actor) => cut(actor, linksOf(actor, victim(actor))),
  "one-way-cut": (actor) =>
    cut(
      actor,
      linksOf(actor, victim(actor)).filter(() => actor.random.chance(0.5)),
    ),
  async "slow-link"(actor) {
    const [from, to, ms] = [victim(actor), actor.anyNode(), actor.random.between(20, 600)];
    const end = actor.cluster.network.delay(from.machine, to.machine, ms);
    actor.note(`delays ${from.name}→${to.name} by ${ms} ms`);
    await actor.pause(1000, 6000).then(end);
  },
  async "connection-reset"(actor) {
    const node = victim(actor);
    await atSync(actor, actor.anyNode(), () => {
      actor.note(`resets the connections of ${node.name}`);
      for (const thread of node.process?.threads ?? [])
        for (const socket of thread.resources)
          if (socket instanceof Socket) thread.after(0, () => socket.destroy());
    });
  },
  kill: crash((node) => node.kill()),
  restart: crash((node) => node.stop()),
  "power-loss": crash((node, actor) => atSync(actor, node, () => node.losePower())),
  async "crash-at-start"(actor) {
    const node = victim(actor);
    node.kill();
    await Promise.all([losePowerSoon(actor, node), bringUp(actor, node)]);
  },
  "kill-in-commit": crash((node, actor) => atSync(actor, actor.anyNode(), () => node.kill()), leader),
  async outage(actor) {
    const downMs = actor.random.between(500, 12_000);
    const outage = actor.onAllNodes((node) =>
      withNodeDown(actor, node, () => {
        node.losePower();
        return actor.pause(downMs, downMs + actor.random.pick([0, 500, 8000]));
      }),
    );
    // A machine may start with a wrong clock.
    await Promise.all([outage, actor.random.chance(0.5) && actor.pause(downMs).then(() => stepClock(actor))]);
  },
  pause: (actor) => victim(actor).freeze(actor.random.between(200, 4000)),
  async "stalled-thread"(actor) {
    const [node, ms] = [victim(actor), actor.random.between(50, 3000)];
    const threads = node.process?.threads ?? [];
    const thread = threads[actor.random.below(threads.length)];
    actor.note(`stalls the ${thread?.name} of ${node.name} for ${ms} ms`);
    thread?.stall(ms);
    await actor.pause(ms);
  },
  async "slow-disk"(actor) {
    const [{ machine }, ms] = [victim(actor), actor.random.between(20, 300)];
    actor.note(`slows the disk of ${machine.name} by ${ms} ms`);
    machine.diskMs += ms;
    await actor.pause(1000, 6000);
    machine.diskMs -= ms;
  },
  async "full-disk"(actor) {
    const nodes = actor.random.chance(0.4) ? actor.cluster.nodes : [victim(actor)];
    await Promise.all(nodes.map((node) => fillDisk(actor, node)));
  },
  "full-audit-disk": (actor) =>
    actor.alone("full audit disk", async () => {
      const nodes = actor.random.chance(0.3) ? actor.cluster.nodes : [victim(actor)];
      actor.cluster.secrecy.mayFailToAudit = true;
      actor.note(`fills the audit disk of ${nodes.map(({ name }) => name).join(" ")}`);
      for (const { machine } of nodes) machine.files.isLogVolumeFull = true;
      await actor.pause(300, 6000);
      for (const { machine } of nodes) machine.files.isLogVolumeFull = false;
      actor.note("frees the audit disks");
    }),
  "clock-step": stepClock,
};

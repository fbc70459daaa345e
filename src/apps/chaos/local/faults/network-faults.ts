// Faults of the network between nodes. Clients still reach all of them.
import { seconds } from "../../history/run-history.ts";
import type { Link } from "../network/link.ts";
import type { FaultContext, Faults } from "./fault.ts";

const MIN_MS = 300;
const MAX_MS = 8000;
const SLOWEST_MS = 250;

/** Links from the victim to the others, and back. */
function linksOf({ cluster: { nodes, network }, victim }: FaultContext): readonly [Link[], Link[]] {
  const others = nodes.filter((node) => node !== victim);
  return [
    others.map((other) => network.link(victim.name, other.name)),
    others.map((other) => network.link(other.name, victim.name)),
  ];
}

async function cutFor(context: FaultContext, what: string, links: readonly Link[]): Promise<void> {
  const forMs = context.random.between(MIN_MS, MAX_MS);
  context.say(`${what} for ${seconds(forMs)}`);
  for (const link of links) link.cut();
  await context.wait(forMs);
  for (const link of links) link.heal();
}

async function isolate(context: FaultContext): Promise<void> {
  await cutFor(context, `${context.victim.name} is isolated`, linksOf(context).flat());
}

async function cutOneWay(context: FaultContext): Promise<void> {
  const [out, back] = linksOf(context);
  const { name } = context.victim;
  if (context.random.chance(0.5)) await cutFor(context, `${name} cannot send to other nodes`, out);
  else await cutFor(context, `${name} cannot receive from other nodes`, back);
}

/** The third node still reaches both. */
async function cutPair(context: FaultContext): Promise<void> {
  const { cluster, victim, random } = context;
  const others = cluster.nodes.filter((node) => node !== victim);
  const { name } = others[random.below(others.length)] ?? victim;
  const links = [cluster.network.link(victim.name, name), cluster.network.link(name, victim.name)];
  await cutFor(context, `${victim.name} and ${name} cannot reach each other`, links);
}

async function slowDown(context: FaultContext): Promise<void> {
  const { random, say, victim, wait } = context;
  const links = linksOf(context).flat();
  const forMs = random.between(MIN_MS, MAX_MS);
  const delayMs = random.between(5, SLOWEST_MS);
  say(`traffic from and to ${victim.name} is delayed by ${delayMs} ms for ${seconds(forMs)}`);
  for (const link of links) link.delayMs = delayMs;
  await wait(forMs);
  for (const link of links) link.heal();
}

export const networkFaults = {
  partition: { run: isolate, needs: "proxies" },
  "one-way-partition": { run: cutOneWay, needs: "proxies" },
  "partial-partition": { run: cutPair, needs: "proxies" },
  "slow-network": { run: slowDown, needs: "proxies" },
} satisfies Faults;

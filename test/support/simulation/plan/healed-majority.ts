// A liveness check after TigerBeetle's: one majority heals, and all other nodes stay faulty. Healing everything
// would hide a node that waits for a peer that never returns.
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { allVoters } from "#raft/core/confchange/membership.ts";
import { isQuorum } from "../checkers/quorums.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";
import type { Cluster } from "../world/cluster.ts";
import type { Action } from "./action.ts";
import { pairs, shuffled } from "./network-actions.ts";

export const majorityActions = {
  /** A voter is down until the healing, and another is removed meanwhile. */
  "missed removal": ({ cluster, operator, random }) => {
    const attempt = (): void => {
      if (cluster.isHealing) return;
      if (operator.removeBehindOneVoter(random)) cluster.world.faults["removal missed"]++;
      else cluster.world.time.after(100, attempt);
    };
    attempt();
  },
} satisfies Record<string, Action>;

/** @returns a smallest majority of the committed membership; `undefined` if too few voters have intact data */
export function healMajority(cluster: Cluster): readonly SimulatedMachine[] | undefined {
  const { network, history, fork } = cluster.world;
  const random = fork("majority");
  const { membership } = history.reference;
  const isEnough = (ids: readonly number[]): boolean => isQuorum(membership, (id) => ids.includes(id));
  let ids = allVoters(membership).filter((id) => cluster.machines.get(id)?.isDoomed === false);
  if (!isEnough(ids)) return undefined;
  // Nodes that are down know the least, so they stay in the majority.
  const rank = (id: number): number => (cluster.machines.get(id)?.isUp ? 0 : 1);
  for (const id of shuffled(ids, random).sort((a, b) => rank(a) - rank(b))) {
    const fewer = ids.filter((other) => other !== id);
    if (isEnough(fewer)) ids = fewer;
  }
  const machines = [...cluster.machines.values()];
  const majority = machines.filter(({ id }) => ids.includes(id));
  for (const machine of machines) if (!majority.includes(machine)) keepFaulty(cluster, machine, random);
  network.healAmong(ids);
  for (const machine of majority) {
    machine.heal();
    cluster.start(machine);
  }
  return majority;
}

/** A node that is down is also cut off, because an earlier action may have scheduled its restart. */
function keepFaulty(
  { machines, world }: Cluster,
  { id, isUp }: SimulatedMachine,
  random: SeededRandom,
): void {
  const all = [...machines.keys()];
  const [mute, deaf] = [pairs([id], all), pairs(all, [id])];
  const isolated = [...mute, ...deaf];
  world.network.cut(isUp ? random.pick([isolated, isolated, isolated, mute, deaf, []]) : isolated);
}

/**
 * Whether safety forbids these nodes to proceed: they are no majority of the newest membership that one of them
 * knows to be committed. Nodes of earlier versions do not share what they know, so then each view counts.
 */
export function mustWait(majority: readonly SimulatedMachine[]): boolean {
  const views = majority
    .flatMap(({ process }) => process?.node?.log.status() ?? [])
    .sort((a, b) => b.applied - a.applied);
  const deciding = majority.some(({ isOld }) => isOld) ? views : views.slice(0, 1);
  const isHealed = (id: number): boolean => majority.some((machine) => machine.id === id);
  return deciding.some(({ membership }) => !isQuorum(membership, isHealed));
}

// Damage that a node repairs from a peer, and the faults that meet such a repair.
import { isJoint } from "#raft/core/confchange/membership.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";
import type { Action, ActionContext } from "./action.ts";
import { dataActions } from "./data-actions.ts";
import type { MembershipChange } from "./operator.ts";

export const repairActions = {
  "state damage": (context) => void damageAny(context),

  "power loss in a repair": (context) => {
    const { cluster, random } = context;
    const machine = damageAny(context);
    if (machine === undefined) return;
    machine.beforeAdopting = () => {
      if (cluster.isHealing) return;
      cluster.world.faults["repair: power lost before the switch"]++;
      machine.losePower();
      cluster.world.time.after(random.between(5, 300), () => machine.start());
    };
  },

  /** The victim's first source hears nothing for a while, and has fallen behind when it is asked. */
  "repair from a lagging source": (context) => {
    const { cluster, random } = context;
    const { network, time } = cluster.world;
    const machine = anyUp(context);
    const source = machine?.peers[0];
    if (machine === undefined || source === undefined) return;
    const lagMs = random.between(100, 900);
    const others = [...cluster.machines.keys()].filter((id) => id !== source);
    const restore = network.cut(others.map((id) => [id, source]));
    time.after(lagMs - 50, () => dataActions.compaction(context));
    time.after(lagMs, () => {
      restore();
      damage(context, machine);
    });
  },

  /** Two of three voters: the third must repair both without a quorum. */
  "two damaged states": ({ cluster, operator, random }) => {
    const { history, faults, time } = cluster.world;
    const { membership } = history.reference;
    const voters = cluster.up().filter(({ id }) => membership.voters.includes(id));
    if (isJoint(membership) || membership.voters.length !== 3 || voters.length !== 3) return;
    const [source] = voters.splice(random.below(3), 1);
    if (source === undefined || !voters.every((victim) => operator.mayLose(victim) && !victim.isDoomed))
      return;
    if (!voters.every((victim) => canAlwaysRepair(source, victim))) return;
    faults["repair: two of three voters"]++;
    for (const victim of voters) {
      victim.kill();
      victim.damageState("lasting");
      time.after(random.between(5, 300), () => victim.start());
    }
  },

  "membership change in a repair": (context) => {
    const { cluster, operator, random } = context;
    const machine = anyUp(context);
    if (machine === undefined || !damage(context, machine)) return;
    // A stopped thread makes the repair outlast the change.
    cluster.world.time.after(1, () => machine.process?.threads.stop(["log"], random.between(300, 900)));
    operator.request(random.pick<MembershipChange>(["add", "add", "promote"]));
  },
} satisfies Record<string, Action>;

/** The source's checkpoint survives any crash, and the victim's log continues from it. */
function canAlwaysRepair(source: SimulatedMachine, victim: SimulatedMachine): boolean {
  const knowEachOther = victim.peers.includes(source.id) && source.peers.includes(victim.id);
  return knowEachOther && (source.process?.checkpoint ?? 0) >= victim.compactedThrough;
}

function damageAny(context: ActionContext): SimulatedMachine | undefined {
  const machine = context.random.chance(0.3) ? context.cluster.leader() : anyUp(context);
  return machine && damage(context, machine) ? machine : undefined;
}

function damage({ cluster, operator, random }: ActionContext, machine: SimulatedMachine): boolean {
  if (cluster.isHealing || !machine.isUp || machine.isDoomed) return false;
  if (machine.peers.length === 0 || !operator.mayLose(machine)) return false;
  machine.damageState(random.chance(0.6) ? "lasting" : "transient");
  machine.process?.findDamage(random.chance(0.5) ? "reported" : "interrupted");
  return true;
}

function anyUp({ cluster, random }: ActionContext): SimulatedMachine | undefined {
  const up = cluster.up();
  return up[random.below(Math.max(1, up.length))];
}

// Faults of disks and their data and of snapshots in transfer, and changes of the membership.
import { isBehind } from "#raft/node/acknowledged-logs.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";
import type { StateRot } from "../node/simulated-state-store.ts";
import type { Action, ActionContext } from "./action.ts";
import type { MembershipChange } from "./operator.ts";

export const dataActions = {
  "slow disk": (context) => {
    const machine = anyUp(context);
    if (machine === undefined) return;
    const { faults, time } = context.cluster.world;
    faults["disk slow"]++;
    machine.diskFaults.slowFactor = context.random.pick([5, 20, 80]);
    time.after(context.random.between(200, 2500), () => {
      machine.diskFaults.slowFactor = 1;
    });
  },

  "stalled disk": (context) => {
    const { cluster, random } = context;
    const machine = random.chance(0.6) ? cluster.leader() : anyUp(context);
    if (machine === undefined) return;
    cluster.world.faults["disk stalled"]++;
    machine.diskFaults.stalledUntilMs = cluster.world.time.nowMs + random.between(300, 3500);
  },

  "failing disk": (context) => {
    const machine = anyUp(context);
    if (machine === undefined) return;
    machine.diskFaults.failNext = context.random.pick(["sync failed", "append failed", "disk full"]);
    revive(context, machine);
  },

  "log corruption": (context) => {
    const machine = anyUp(context);
    // The last writes, if not yet noted, cannot be told from a torn tail.
    if (machine?.process?.isLogNoted !== true || !context.operator.mayLose(machine)) return;
    const { random, cluster } = context;
    machine.kill();
    const names = machine.disk
      .list("/log")
      .filter((name) => name.endsWith(".log"))
      .sort();
    const path = `/log/${names[random.below(names.length)] ?? ""}`;
    if (!machine.disk.exists(path)) return;
    const written = Math.min(machine.disk.content(path).length, 20 * 1024);
    machine.disk.flipBit(path, random.below(written), random.below(8));
    cluster.world.faults["log corrupted"]++;
    machine.isLogDamaged = true;
    revive(context, machine);
  },

  "state rot": (context) => {
    const machine = anyUp(context);
    if (machine === undefined || machine.isOutdated || !context.operator.mayLose(machine)) return;
    const { random, cluster } = context;
    machine.losePower();
    const kind = random.pick<StateRot>(["state: bit flipped", "state: key vanished", "state: key stale"]);
    if (machine.store.rot(kind, random)) {
      cluster.world.faults[kind]++;
      machine.isStateDamaged = true;
    }
    revive(context, machine);
  },

  "disk loss": (context) => {
    const machine = anyUp(context);
    if (machine === undefined || !context.operator.mayLose(machine)) return;
    context.cluster.world.faults["disk lost"]++;
    machine.loseDisk();
  },

  /** The copy is put back once all other voters know, for good, that the machine went on; whoever leads by then. */
  "older data": (context) => {
    const { cluster, random } = context;
    const machine = anyUp(context);
    const copied = machine?.process?.node?.log.status();
    if (machine === undefined || copied === undefined || cluster.world.settings.hasOldVersions) return;
    if (machine.isDoomed) return;
    const putBack = machine.copyData();
    const isKnownTo = (id: number): boolean => {
      const known = cluster.machines.get(id)?.process?.storedAcknowledgements ?? [];
      const own = known.find(({ member }) => member === machine.id);
      return own !== undefined && isBehind({ term: copied.term, index: copied.lastIndex }, own);
    };
    const attempt = (left: number): void => {
      if (left === 0 || cluster.isHealing || machine.isDoomed) return;
      const { voters } = cluster.world.history.reference.membership;
      const isKnown = voters.every((id) => id === machine.id || isKnownTo(id));
      if (isKnown && machine.isUp && context.operator.mayLose(machine)) {
        putBack();
        revive(context, machine);
        return;
      }
      dataActions.compaction(context);
      cluster.world.time.after(random.between(50, 400), () => attempt(left - 1));
    };
    cluster.world.time.after(random.between(200, 1500), () => attempt(20));
  },

  "bad transfers": ({ cluster, random }) => {
    const { snapshots, time } = cluster.world;
    snapshots.breakShare = random.pick([0, 0.05, 0.3]);
    snapshots.corruptShare = random.pick([0, 0.01, 0.1]);
    time.after(random.between(500, 3000), () => {
      snapshots.breakShare = 0;
      snapshots.corruptShare = 0;
    });
  },

  /** A checkpoint and as much compaction as is allowed, even during reads. */
  compaction: ({ cluster }) => {
    for (const { process } of cluster.up()) {
      process?.input(() => {
        if (process.node?.isWhole) process.node.checkpoints.begin(process.machine.clock.monotonicMs());
      });
    }
  },

  "membership: add": changeMembership("add"),
  "membership: remove": changeMembership("remove"),
  "membership: remove the leader": changeMembership("remove-leader"),
  "membership: replace": changeMembership("replace"),
  "membership: demote": changeMembership("demote"),
  "membership: promote": changeMembership("promote"),
  "membership: joint": changeMembership("joint"),
} satisfies Record<string, Action>;

function changeMembership(change: MembershipChange): Action {
  return ({ operator }) => operator.request(change);
}

function anyUp({ cluster, random }: ActionContext): SimulatedMachine | undefined {
  const up = cluster.up();
  return up[random.below(Math.max(1, up.length))];
}

function revive({ cluster, random }: ActionContext, machine: SimulatedMachine): void {
  cluster.world.time.after(random.between(20, 1500), () => machine.start());
}

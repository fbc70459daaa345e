// What the production repair needs of a simulated process: its peers, its log and virtual time.
import type { FetchedState, StateRepairOptions } from "#cluster/repair/state-repair.ts";
import { allMembers } from "#raft/core/confchange/membership.ts";
import { workToContinueFrom } from "#storage/raft/recovery/plan-recovery.ts";
import { Violation } from "../world/violation.ts";
import type { SimulatedProcess } from "./simulated-process.ts";
import type { SimulatedStaged } from "./simulated-state-port.ts";
import { SimulatedStateStore } from "./simulated-state-store.ts";

type RepairPorts = Pick<StateRepairOptions, "peers" | "log" | "state" | "clock" | "pause" | "logger">;

export function repairPorts(process: SimulatedProcess): RepairPorts {
  const { machine } = process;
  return {
    peers: {
      sources: () =>
        machine.peers.map((id) => ({ nodeId: String(id), fetch: (atLeast) => fetch(process, id, atLeast) })),
      matches: () => {
        const members = process.node?.log.status().members ?? [];
        const isConnected = (id: number) => id !== machine.id && !machine.world.network.isCut(machine.id, id);
        return members.filter(({ id }) => isConnected(id)).map(({ match }) => match);
      },
      reconnect: () => {},
    },
    log: {
      get firstIndex() {
        return process.storage.log.firstIndex;
      },
      settle: () => process.storage.write({}),
      continueFrom: (snapshot) => {
        const { log } = process.storage;
        const { faults } = machine.world;
        if (snapshot.index < (log.mark?.index ?? 0)) faults["repair: source behind the checkpoint"]++;
        if (snapshot.index > log.lastIndex) faults["repair: source ahead of the log"]++;
        const current = machine.world.history.reference.membership;
        if (allMembers(current).some((id) => id !== machine.id && !machine.peers.includes(id)))
          faults["repair: members changed"]++;
        return process.storage.write(workToContinueFrom(log, snapshot));
      },
    },
    state: {
      explain: (error) => error,
      noteDamage: () => {
        // A repair must not hide a bug that damages the state.
        if (!machine.isStateDamaged)
          throw new Violation("nodes do not fail", `node ${machine.id} finds damage that no fault caused`);
        machine.store.wasFoundDamaged = true;
      },
    },
    clock: machine.clock,
    pause: (ms) => process.pause(ms),
    logger: { error: (message) => process.note(message) },
  };
}

async function fetch(process: SimulatedProcess, from: number, atLeast: number): Promise<FetchedState> {
  const staged = await process.machine.world.snapshots.fetch(process, from, atLeast);
  if (staged === undefined) throw new Error("it sends no state");
  return { snapshot: staged.snapshot, adopt: () => adopt(process, staged) };
}

async function adopt(process: SimulatedProcess, { content }: SimulatedStaged): Promise<void> {
  const { machine } = process;
  const { beforeAdopting } = machine;
  machine.beforeAdopting = undefined;
  if (beforeAdopting) machine.world.time.after(0, beforeAdopting);
  await process.pause(machine.random.between(1, 10));
  machine.store = SimulatedStateStore.holding(content);
  machine.isStateDamaged = false;
  process.status.set("stateDamaged", 0);
  await process.pause(machine.random.between(1, 10));
}

// The lineages of one simulated cluster. Each has checkers of its own, whose history begins as its parent's up to the fork.
import type { Lineage } from "#raft/grpc/peer-protocol.ts";
import { entriesBehind } from "#storage/raft/recovery/other-lineage.ts";
import { LogChecks } from "../checkers/log-checks.ts";
import { NodeChecks } from "../checkers/node-checks.ts";
import { ReadChecks } from "../checkers/read-checks.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";
import type { SimulatedProcess } from "../node/simulated-process.ts";
import { SimulatedSnapshots } from "../node/simulated-snapshots.ts";
import type { World } from "../world/world.ts";

export interface LineageWorld {
  readonly lineage: Lineage;
  readonly world: World;
}

/** The history of a new lineage begins with the log of its first voter, who has committed all of it. */
export function beginLineage(
  { machine, storage: { log } }: SimulatedProcess,
  lineage: Lineage,
  machines: (id: number) => SimulatedMachine | undefined,
): LineageWorld {
  const parent = machine.world;
  const forkIndex = Math.max(...(lineage.replaced ?? []).map((end) => end.forkIndex));
  const history = parent.history.branch(forkIndex, (index) => log.term(index));
  // The old site may write other entries with the same index and term.
  for (const entry of [...entriesBehind(log, ({ index }) => index <= forkIndex)].flat()) {
    history.written(entry, history.committedTerm(entry.index - 1));
    history.commits(0, entry.index, entry.term);
  }
  history.leads(machine.id, log.hardState.term);
  const logChecks = new LogChecks(history);
  const world: World = {
    ...parent,
    history,
    logChecks,
    nodeChecks: new NodeChecks(history, logChecks),
    readChecks: new ReadChecks(history, parent.time),
    snapshots: new SimulatedSnapshots(
      () => world,
      parent.fork(`snapshots of ${lineage.lineageId}`),
      machines,
    ),
    founders: [],
  };
  return { lineage, world };
}

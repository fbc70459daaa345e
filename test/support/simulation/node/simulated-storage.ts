// The log and the state of one process, opened by the production code and watched by the checkers.
import type { LogWork } from "#raft/node/ports.ts";
import { ReaderLogPort } from "#storage/raft/reader-log-port.ts";
import { openState } from "#storage/raft/recovery/open-state.ts";
import type { NodeStart } from "#storage/replicated/replicated-node-options.ts";
import { StateDamageError } from "#storage/storage-errors.ts";
import { CheckedLogPort } from "./checked-log-port.ts";
import { SimulatedLogThread } from "./simulated-log-thread.ts";
import type { SimulatedMachine } from "./simulated-machine.ts";
import type { SimulatedProcess } from "./simulated-process.ts";
import { storeOf } from "./simulated-state-port.ts";

export class SimulatedStorage {
  readonly thread: SimulatedLogThread;
  readonly log: CheckedLogPort;
  readonly #machine: SimulatedMachine;

  private constructor(machine: SimulatedMachine, thread: SimulatedLogThread, log: CheckedLogPort) {
    this.#machine = machine;
    this.thread = thread;
    this.log = log;
  }

  /** @param onSettled a group of writes is durable @throws LogDamageError, LogFailure, SimulatedCrash */
  static async open(process: SimulatedProcess, onSettled: (ms: number) => void): Promise<SimulatedStorage> {
    const { machine } = process;
    const { settings } = machine.world;
    const checks = () => (machine.site?.isBetweenLineages ? undefined : machine.world.logChecks);
    const thread = openLogThread(process, onSettled);
    machine.hasLog = true;
    if (machine.isOutdated) checks()?.openedOutdated(machine.id, thread.log.state);
    else checks()?.opened(machine.id, thread.log.state);
    const link = await thread.open();
    const log = new CheckedLogPort(
      new ReaderLogPort({ reader: link.reader, writer: link, segmentBytes: settings.log.segmentBytes }),
      (work) => {
        if (work.compactTo !== undefined) machine.world.snapshots.compacted(machine.id);
        const through = (work.install ?? work.compactTo)?.index ?? 0;
        machine.compactedThrough = Math.max(machine.compactedThrough, through);
        checks()?.write(machine.id, work, process.node?.log.role.role === "leader");
      },
      (work) => checks()?.written(machine.id, work),
    );
    return new SimulatedStorage(machine, thread, log);
  }

  /** Resolves when `work` is durable. */
  write(work: LogWork): Promise<void> {
    return new Promise((resolve) => {
      this.log.write(work, resolve);
      this.log.flush();
    });
  }

  /** Reconciles the state with the log. @throws StateDamageError, LogFailure, SimulatedCrash */
  async recover(): Promise<NodeStart> {
    const { store, isFounder, world } = this.#machine;
    const { log, thread } = this;
    try {
      if (store.isUnreadable || (store.wasFoundDamaged && store.isRotten))
        throw new StateDamageError("a table is corrupt");
      const beginWith = isFounder ? world.founders : undefined;
      const { recentIds } = world.settings;
      const opening = openState({ log, store: storeOf(store), beginWith, recentIds });
      return await Promise.race([opening, thread.startFailure]);
    } finally {
      thread.isImmediate = false;
    }
  }
}

function openLogThread(process: SimulatedProcess, onSettled: (ms: number) => void): SimulatedLogThread {
  const { machine, threads } = process;
  const { settings, events, trace, time } = machine.world;
  return new SimulatedLogThread({
    disk: machine.disk,
    directory: "/log",
    limits: settings.log,
    whenAbsent: machine.hasLog ? "refuse" : "create",
    syncMs: () => machine.diskFaults.syncMs(time.nowMs),
    later: (ms, run) => threads.later("log", ms, run),
    respond: (run) => threads.later("consensus", 0.02 + machine.random.below(100) / 1000, run),
    onGroup: (writes) => {
      events.diskOperations++;
      trace.number(writes);
    },
    onFailure: (reason) => {
      throw new Error(reason);
    },
    onSettled,
  });
}

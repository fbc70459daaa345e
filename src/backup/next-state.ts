// Builds the state of a restore in its own directory, to which the consensus thread then switches. The work
// begins with the first piece, while the node serves, so that little remains for the switch. That is only a
// head start: a node that has restarted or given up builds all of it at the switch.
import { isDeepStrictEqual } from "node:util";
import type { Pause } from "#lib/base/clock.ts";
import { newStateDirectory } from "#storage/disk/state-directory.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import { writeSecondState } from "#storage/level/second-state.ts";
import { NEXT_STATE, type NodeStatus } from "#storage/shared/node-status.ts";
import { currentPlan, type RestorePlan } from "#storage/snapshot/restore-progress.ts";
import { planOfSwitch, RestoredState, type SwitchEntry } from "#storage/snapshot/restored-state.ts";

export interface NextStateOptions {
  readonly dataDirectory: string;
  /** The state in use. */
  readonly store: () => LevelStore;
  readonly status: Pick<NodeStatus, "get" | "set">;
  readonly pause: Pause;
}

interface Build {
  readonly plan: RestorePlan;
  /** The switch, once the node has reached it. */
  entry: SwitchEntry | undefined;
  isCanceled: boolean;
}

const POLL_MS = 10;

export class NextState {
  readonly #options: NextStateOptions;
  /** The newest build. One that has failed stays, so that only the switch tries again. */
  #newest: { readonly build: Build; readonly directory: Promise<string> } | undefined;

  constructor(options: NextStateOptions) {
    this.#options = options;
  }

  /** Starts to build the state of the restore in progress, unless it has. @throws StateDamageError */
  prepare(): void {
    const plan = currentPlan(this.#options.store());
    if (plan && !isDeepStrictEqual(plan, this.#newest?.build.plan)) this.#begin(plan).catch(() => {});
  }

  /**
   * The state in use must be that before the entry, and must not change meanwhile.
   * @returns the directory, which is deleted when this throws
   */
  async complete(entry: SwitchEntry): Promise<string> {
    const plan = planOfSwitch(this.#options.store(), entry);
    const newest = this.#newest;
    if (!newest || newest.build.entry || !isDeepStrictEqual(plan, newest.build.plan))
      return await this.#begin(plan, entry);
    newest.build.entry = entry;
    return await newest.directory.catch(() => this.#begin(plan, entry));
  }

  /** Deletes a state whose switch has not begun. */
  async cancel(): Promise<void> {
    const newest = this.#newest;
    if (newest === undefined || newest.build.entry) return;
    newest.build.isCanceled = true;
    await newest.directory.catch(() => {});
  }

  #begin(plan: RestorePlan, entry?: SwitchEntry): Promise<string> {
    const build = { plan, entry, isCanceled: false };
    const directory = this.cancel().then(() => this.#build(build));
    this.#newest = { build, directory };
    return directory;
  }

  async #build(build: Build): Promise<string> {
    const { dataDirectory, store, status, pause } = this.#options;
    const directory = newStateDirectory(dataDirectory);
    status.set("nextState", NEXT_STATE.building);
    await writeSecondState(directory, async (target) => {
      const state = new RestoredState(build.plan, target);
      while (build.entry === undefined) {
        if (!this.#isWanted(build)) throw new Error("the state is no longer needed");
        if (state.hasAllPieces) status.set("nextState", NEXT_STATE.built);
        if (!(await state.addPiece(store()))) await pause(POLL_MS);
      }
      while (await state.addPiece(store()));
      await using before = store().freeze();
      await state.finish(before, build.entry);
    }).finally(() => status.set("nextState", NEXT_STATE.none));
    return directory;
  }

  /** On a disk that runs short, the log needs the space: deleting the claim takes an entry too. */
  #isWanted({ plan, isCanceled }: Build): boolean {
    const { store, status } = this.#options;
    return !isCanceled && status.get("diskRoom") === 0 && isDeepStrictEqual(plan, currentPlan(store()));
  }
}

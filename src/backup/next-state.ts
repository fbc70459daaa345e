// Builds the state of a restore in its own directory, to which the consensus thread then switches. The work
// begins with the first part, while the node serves, so that little remains for the switch. That is only a
// head start: a node that has restarted or given up builds all of it at the switch.
import { isDeepStrictEqual } from "node:util";
import { utf8Text } from "#lib/base/bytes.ts";
import type { Pause } from "#lib/base/clock.ts";
import { relaxHeapGrowth } from "#lib/process/garbage-collector.ts";
import { newStateDirectory } from "#storage/disk/state-directory.ts";
import { decodePayload } from "#storage/entry-payload.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import { writeSecondState } from "#storage/level/second-state.ts";
import { NEXT_STATE, type NodeStatus } from "#storage/shared/node-status.ts";
import { CopyReader } from "#storage/snapshot/archive-copy.ts";
import { currentPlan, HASH_KEY, type RestorePlan } from "#storage/snapshot/restore-progress.ts";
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
   * @returns the directory; `undefined`: this node's copy of the content is missing or damaged
   */
  async complete(entry: SwitchEntry): Promise<string | undefined> {
    const plan = planOfSwitch(this.#options.store(), entry);
    const newest = this.#newest;
    if (newest && !newest.build.entry && isDeepStrictEqual(plan, newest.build.plan)) {
      newest.build.entry = entry;
      const directory = await newest.directory.catch(() => undefined);
      if (directory !== undefined) return directory;
    }
    if (plan.file === undefined) return await this.#begin(plan, entry);
    await using copy = new CopyReader(this.#options.dataDirectory, plan.file);
    while (await copy.next());
    return copy.hash() === hashIn(entry) ? await this.#begin(plan, entry) : undefined;
  }

  /** Deletes a state whose switch has not begun. */
  async cancel(): Promise<void> {
    const newest = this.#newest;
    if (newest === undefined || newest.build.entry) return;
    newest.build.isCanceled = true;
    await newest.directory.catch(() => {});
  }

  #begin(plan: RestorePlan, entry?: SwitchEntry): Promise<string> {
    const { dataDirectory, status } = this.#options;
    const build = { plan, entry, isCanceled: false };
    const write = async (): Promise<string> => {
      const directory = newStateDirectory(dataDirectory);
      await writeSecondState(directory, (target) => this.#build(build, new RestoredState(plan, target)));
      return directory;
    };
    const ended = (): void => {
      if (this.#newest?.build === build) status.set("nextState", NEXT_STATE.none);
    };
    this.#newest = { build, directory: this.cancel().then(write).finally(ended) };
    status.set("nextState", NEXT_STATE.building);
    return this.#newest.directory;
  }

  async #build(build: Build, state: RestoredState): Promise<void> {
    const { dataDirectory, store, status, pause } = this.#options;
    const { file } = build.plan;
    using _growth = relaxHeapGrowth();
    await using copy = file === undefined ? undefined : new CopyReader(dataDirectory, file);
    const addNext = async (): Promise<boolean> => {
      if (copy === undefined) return await state.addPiece(store());
      const part = await copy.next();
      if (part) await state.add(part);
      return part !== undefined;
    };
    while (build.entry === undefined) {
      if (!this.#isWanted(build)) throw new Error("the state is no longer needed");
      if (state.hasAllContent) status.set("nextState", NEXT_STATE.built);
      if (!(await addNext())) await pause(POLL_MS);
    }
    while (await addNext());
    if (copy && copy.hash() !== hashIn(build.entry)) throw new Error("the copy of the snapshot has changed");
    await using before = store().freeze();
    await state.finish(before, build.entry);
  }

  /** On a disk that runs short, the log needs the space: deleting the claim takes an entry too. */
  #isWanted({ plan, isCanceled }: Build): boolean {
    const { store, status } = this.#options;
    return !isCanceled && status.get("diskRoom") === 0 && isDeepStrictEqual(plan, currentPlan(store()));
  }
}

function hashIn({ data }: SwitchEntry): string | undefined {
  const hash = decodePayload(data).writes.find(({ key }) => key === HASH_KEY)?.value;
  return hash && utf8Text(hash);
}

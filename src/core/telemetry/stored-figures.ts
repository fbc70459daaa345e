// Counts mounts and the bytes of their records, again only when the mount table has changed. Paths and sizes
// are not encrypted, so a sealed node can count them too.

import { timeSlices } from "#sdk/framework/time-slices.ts";
import type { KvReader } from "#storage/kv-store.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { JOB_PREFIX } from "../state/job-record.ts";
import { MAX_MOUNTS, MOUNTS_GENERATION_KEY, MOUNTS_PREFIX, mountRecord } from "../state/mount-entry.ts";

export interface MountFigure {
  readonly kind: "auth" | "logical";
  readonly isLocal: boolean;
  readonly entries: number;
  readonly bytes: number;
}

export type MountFiguresOptions = Pick<CoreThread, "store" | "cache" | "barrier">;

export class MountFigures {
  readonly #options: MountFiguresOptions;
  /** The version of the mount table's generation key and the seal state at the last count. */
  #countedAt = "";
  #figures: readonly MountFigure[] = [];

  constructor(options: MountFiguresOptions) {
    this.#options = options;
  }

  /** As of the last `refresh`. */
  get latest(): readonly MountFigure[] {
    return this.#figures;
  }

  async refresh(): Promise<void> {
    const { store, barrier, cache } = this.#options;
    const at = `${store.get(MOUNTS_GENERATION_KEY)?.version ?? 0}/${barrier.isSealed}`;
    if (at === this.#countedAt) return;
    cache.refresh();
    this.#figures = await this.#count();
    this.#countedAt = at;
  }

  async #count(): Promise<MountFigure[]> {
    const { store } = this.#options;
    const stored = await store.entries({ prefix: MOUNTS_PREFIX, limit: MAX_MOUNTS });
    const figures = (["auth", "logical"] as const).flatMap((kind) =>
      [false, true].map((isLocal) => ({ kind, isLocal, entries: 0, bytes: 0 })),
    );
    const pause = timeSlices();
    for (const [key, { value }] of stored) {
      await pause();
      const kind = key.split("/", 3)[2] === "auth" ? "auth" : "logical";
      const isLocal = this.#isLocal(key);
      const figure = figures.find((each) => each.kind === kind && each.isLocal === isLocal);
      if (!figure) continue;
      figure.entries++;
      figure.bytes += value.length;
    }
    return figures;
  }

  /** Only an unsealed node can read this. */
  #isLocal(key: string): boolean {
    const { barrier, cache } = this.#options;
    return !barrier.isSealed && cache.read(mountRecord, key).value?.local === true;
  }
}

/** An upper limit for the count, far above realistic numbers. */
const MAX_JOBS = 10_000;

export class JobFigures {
  readonly #store: KvReader;
  #jobs = 0;

  constructor(store: KvReader) {
    this.#store = store;
  }

  /** As of the last `refresh`. */
  get latest(): number {
    return this.#jobs;
  }

  async refresh(): Promise<void> {
    this.#jobs = (await this.#store.keys({ prefix: JOB_PREFIX, limit: MAX_JOBS })).length;
  }
}

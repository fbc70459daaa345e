// The progress of an import, in a file next to the data, since requests for it may reach any thread.
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import type { JsonObject } from "#lib/base/json/raw-json.ts";

export type ImportStep = "receiving" | "converting" | "distributing" | "replacing";

interface Options {
  readonly path: string;
  readonly monotonicMs: () => number;
  readonly requireUseful: () => void;
}

/** Items counted between two clock checks. */
const LOOK_AFTER = 200;
const WRITE_AFTER_MS = 500;

export class ImportProgress implements Disposable {
  readonly #options: Options;
  #step: ImportStep = "receiving";
  #total = 0;
  #done = 0;
  #sinceLook = 0;
  #writtenAtMs = Number.NEGATIVE_INFINITY;

  constructor(options: Options) {
    this.#options = options;
  }

  get done(): number {
    return this.#done;
  }

  /** @param total 0: unknown */
  begin(step: ImportStep, total: number): void {
    this.#step = step;
    this.#total = total;
    this.#done = 0;
    this.#writtenAtMs = Number.NEGATIVE_INFINITY;
    this.check();
  }

  advance(count = 1): void {
    this.#done += count;
    this.#sinceLook += count;
    if (this.#sinceLook >= LOOK_AFTER) this.check();
  }

  check(): void {
    this.#sinceLook = 0;
    const { path, monotonicMs, requireUseful } = this.#options;
    requireUseful();
    if (monotonicMs() - this.#writtenAtMs < WRITE_AFTER_MS) return;
    this.#writtenAtMs = monotonicMs();
    // Some entries are read twice.
    const done = this.#total === 0 ? this.#done : Math.min(this.#done, this.#total);
    writeFileSync(path, JSON.stringify({ step: this.#step, done, total: this.#total }), { mode: 0o600 });
  }

  [Symbol.dispose](): void {
    rmSync(this.#options.path, { force: true });
  }
}

/** `undefined`: there is no such import. */
export function progressAt(path: string): JsonObject | undefined {
  try {
    return JSON.parse(readFileSync(path, "utf8")) as JsonObject;
  } catch {
    return undefined;
  }
}

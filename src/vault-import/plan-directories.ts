// The directories that hold the converted data of uncommitted import plans. Until a plan is marked as
// complete, only the request that converts it may open or delete them.
import { existsSync, writeFileSync } from "node:fs";
import { readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import type { Logger } from "#lib/base/logger.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { inTurn } from "#storage/disk/in-turn.ts";

const PLAN = "import-";
const FOLDER = /^import-[0-9a-f]{16}$/;
/** The store with the versions of the cluster's records that the plan is based on. */
export const BASE = "base";
const COMPLETE = "complete";
/** Retention of a plan that is neither confirmed nor discarded. */
const KEPT_MS = 24 * 60 * 60 * 1000;
/** For clocks that were set back a little. */
const MARGIN_MS = 60_000;

export class PlanDirectories {
  readonly #dataDirectory: string;

  constructor(dataDirectory: string) {
    this.#dataDirectory = dataDirectory;
  }

  /** @throws VaultError when `id` cannot be that of a plan */
  path(id: string, suffix = ""): string {
    const name = PLAN + id;
    if (!FOLDER.test(name)) throwInvalid("id: expected the id from the plan");
    return join(this.#dataDirectory, suffix ? `${name}.${suffix}` : name);
  }

  /**
   * Serializes all use of complete plans across threads, because applying one deletes the others. LevelDB can
   * open a partly deleted store without an error.
   */
  inTurn<T>(work: () => Promise<T>): Promise<T> {
    return inTurn(`plans ${this.#dataDirectory}`, work);
  }

  has(id: string): boolean {
    return existsSync(this.path(id));
  }

  /** Call in turn, after the plan's stores are closed. */
  markComplete(id: string): void {
    writeFileSync(this.path(id, COMPLETE), "", { mode: 0o600 });
  }

  isComplete(id: string): boolean {
    return existsSync(this.path(id, COMPLETE));
  }

  async discard(id: string): Promise<void> {
    // The marker is deleted first, and the directory that reserves the ID last.
    for (const suffix of [COMPLETE, "source", BASE, ""])
      await rm(this.path(id, suffix), { recursive: true, force: true });
  }

  /** Call in turn. */
  async discardComplete(): Promise<void> {
    for (const id of await this.#completeIds()) await this.discard(id);
  }

  /** Deletes plans whose client disconnected without deciding. */
  removeForgotten(): Promise<void> {
    return this.inTurn(async () => {
      for (const id of await this.#completeIds()) {
        const { mtimeMs } = await stat(this.path(id, COMPLETE));
        if (Date.now() - mtimeMs > KEPT_MS) await this.discard(id);
      }
    });
  }

  /** Call for a new plan. */
  removeWhenForgotten(logger: Logger): void {
    const remove = (): void =>
      void this.removeForgotten().catch((error: unknown) => {
        logger.warn("cannot delete the data of an unconfirmed import", { error: String(error) });
      });
    setTimeout(remove, KEPT_MS + MARGIN_MS).unref();
  }

  async #completeIds(): Promise<string[]> {
    const names = (await readdir(this.#dataDirectory)).filter((name) => FOLDER.test(name));
    return names.map((name) => name.slice(PLAN.length)).filter((id) => this.isComplete(id));
  }
}

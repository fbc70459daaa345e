// The directories that hold the converted data of uncommitted import plans.
import { readdir, rm, stat } from "node:fs/promises";
import { join } from "node:path";
import type { Logger } from "#lib/base/logger.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { inTurn } from "#storage/disk/in-turn.ts";

const PLAN = "import-";
const FOLDER = /^import-[0-9a-f]{16}$/;
/** The store with the versions of the cluster's records that the plan is based on. */
export const BASE = "base";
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

  /** Runs the requests for one plan in turn, on all threads, so that none deletes the files of another. */
  inTurn<T>(id: string, work: () => Promise<T>): Promise<T> {
    return inTurn(`plan ${this.path(id)}`, work);
  }

  async discard(id: string): Promise<void> {
    // Another request may still have a store open and add files to it.
    for (const suffix of ["", "source", BASE])
      await rm(this.path(id, suffix), { recursive: true, force: true, maxRetries: 5 });
  }

  async discardAll(): Promise<void> {
    for (const id of await this.#ids()) await this.discard(id);
  }

  /** Deletes plans whose client disconnected without deciding. */
  async removeForgotten(): Promise<void> {
    for (const id of await this.#ids()) {
      // Its files change as long as it is written. Another request may have just deleted it.
      const changedMs = await stat(this.path(id)).then(
        ({ mtimeMs }) => mtimeMs,
        () => Number.POSITIVE_INFINITY,
      );
      if (Date.now() - changedMs > KEPT_MS) await this.discard(id);
    }
  }

  /** Call for a new plan. */
  removeWhenForgotten(logger: Logger): void {
    const remove = (): void =>
      void this.removeForgotten().catch((error: unknown) => {
        logger.warn("cannot delete the data of an unconfirmed import", { error: String(error) });
      });
    setTimeout(remove, KEPT_MS + MARGIN_MS).unref();
  }

  async #ids(): Promise<string[]> {
    const names = (await readdir(this.#dataDirectory)).filter((name) => FOLDER.test(name));
    return names.map((name) => name.slice(PLAN.length));
  }
}

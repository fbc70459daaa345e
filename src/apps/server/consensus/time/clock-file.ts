// clock.json: log time and its offset, from which a full restart measures the outage. A missing or damaged
// file counts as empty, since the other members have the same values.
import { readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { Logger } from "#lib/base/logger.ts";
import { type ClusterTime, isClockOffset } from "#storage/replicated/clock-offset.ts";
import type { ClockMemory } from "#storage/replicated/log-clock.ts";

export interface ClockFileOptions {
  readonly dataDirectory: string;
  /** A directory that is reused for another member must not bring its time along. */
  readonly incarnation: number;
  readonly logger: Logger;
}

type Content = Pick<ClockMemory, "saved" | "inheritedErrorMs">;

const FORMAT = 1;

export class ClockFile implements ClockMemory {
  readonly #options: ClockFileOptions;
  readonly #path: string;
  #written: Promise<void> = Promise.resolve();
  saved: ClusterTime | undefined;
  inheritedErrorMs: number | undefined;

  constructor(options: ClockFileOptions) {
    this.#options = options;
    this.#path = join(options.dataDirectory, "clock.json");
  }

  /** @returns whether there is a file */
  async load(): Promise<boolean> {
    const content = await this.#read();
    this.saved = content?.saved;
    this.inheritedErrorMs = content?.inheritedErrorMs;
    return content !== undefined;
  }

  /** Keeps the error, because this start changes the files that it was read from. */
  async create(inheritedError: () => Promise<number | undefined>): Promise<void> {
    // The start reports or repairs a state that cannot be read.
    this.inheritedErrorMs = await inheritedError().catch(() => undefined);
    this.#write({ saved: undefined, inheritedErrorMs: this.inheritedErrorMs });
  }

  save(time: ClusterTime | undefined): void {
    this.inheritedErrorMs = undefined;
    this.#write(time && { saved: time });
  }

  /** Resolves when everything is written. */
  close(): Promise<void> {
    return this.#written;
  }

  async #read(): Promise<Content | undefined> {
    try {
      const { format, incarnation, saved, inheritedErrorMs } = JSON.parse(await readFile(this.#path, "utf8"));
      const isTime = !saved || (Number.isSafeInteger(saved.logTimeMs) && isClockOffset(saved.offset));
      const isValid = format === FORMAT && isTime && Number.isSafeInteger(inheritedErrorMs ?? 0);
      return isValid && incarnation === this.#options.incarnation ? { saved, inheritedErrorMs } : undefined;
    } catch {
      return undefined;
    }
  }

  #write(content: Content | undefined): void {
    const { incarnation, logger } = this.#options;
    const text = `${JSON.stringify({ format: FORMAT, incarnation, ...content })}\n`;
    this.#written = this.#written
      .then(async () => {
        if (content === undefined) return await rm(this.#path, { force: true });
        await writeFile(`${this.#path}.new`, text, { mode: 0o600, flush: true });
        await rename(`${this.#path}.new`, this.#path);
      })
      .catch((error: Error) => logger.warn("cannot save the log time", { reason: error.message }));
  }
}

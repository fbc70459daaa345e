// Remembers outside the storage which cluster this node has served, so that a wrong address or table does not
// look like a first start (docs/decisions/self-initialization.md).
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type Backoff, backoffMs } from "#lib/base/backoff.ts";
import type { Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { EnvironmentVariables } from "#lib/config-reader/read-context.ts";
import type { ReleaseRecord } from "./release-record.ts";

export interface ServedClusterOptions {
  /** `undefined`: the node has no place for the record. */
  readonly path: string | undefined;
  /** Stands in for a missing record, as on a new pod or one without a volume. */
  readonly release: ReleaseRecord | undefined;
  /** Stands in for the record on a volume that has none yet. */
  readonly hasSavedConfig: boolean;
  /** A data directory with a cluster is its own record, so only external storage can be foreign. */
  readonly isShared: boolean;
  readonly hasState: () => boolean;
  /** The cluster that an operator has initialized through this process, if any. */
  readonly createdId: () => string | undefined;
  /** Receives the number of records whose last write failed. */
  readonly noteUnwritten: (count: number) => void;
  readonly pause: Pause;
  readonly logger: Logger;
}

/** `undefined`: the node has served no cluster. */
type Earlier = { readonly id: string } | "unnamed" | undefined;

const RETRY: Backoff = { firstMs: 1000, maxMs: 60_000 };
const CLUSTER_ID = /^[\w-]{1,64}$/;
const EMPTY = "this node has served a cluster, but its storage is empty";
const REMEDY =
  'correct the storage configuration or roll it back. To change clusters on purpose, see "Change to another cluster" in the manual';

export function servedClusterPath(environment: EnvironmentVariables): string | undefined {
  const { COFFER_SERVED_CLUSTER: path, COFFER_SAVED_CONFIG: saved } = environment;
  return path || (saved ? join(dirname(saved), "served-cluster") : undefined);
}

export class ServedCluster {
  readonly #options: ServedClusterOptions;
  readonly #unwritten = new Set<string>();
  #earlier: Earlier;
  #foundId: string | undefined;
  #logged: string | undefined;

  constructor(options: ServedClusterOptions) {
    this.#options = options;
    this.#earlier = readEarlier(options);
  }

  get hasServed(): boolean {
    return this.#earlier !== undefined;
  }

  /** Why the storage is not the one that this node has served. */
  get mismatch(): string | undefined {
    if (this.#foundId !== undefined) return this.#whyForeign;
    return this.hasServed && !this.#options.hasState() ? EMPTY : undefined;
  }

  /** Once unsealed, the node would join the cluster in its storage, and could lead it. */
  get whyStaySealed(): string | undefined {
    const reason = this.#whyForeign;
    if (reason === undefined) return undefined;
    return this.#foundId === undefined ? "the storage has not named its cluster yet" : reason;
  }

  /** @param id of the cluster in the storage, once it is known */
  found(id: string | undefined): void {
    this.#foundId = id;
    if (id !== undefined) this.report();
  }

  /** Logs a mismatch once. */
  report(): void {
    const { mismatch } = this;
    if (mismatch === this.#logged) return;
    this.#logged = mismatch;
    if (mismatch === undefined) return;
    this.#options.logger.error(`${mismatch}, so it is not ready: ${REMEDY}`, {
      record: this.#options.path,
      release_record: this.#options.release?.name,
      served: typeof this.#earlier === "object" ? this.#earlier.id : undefined,
      found: this.#foundId,
    });
  }

  /** Call when the node serves. A record that cannot be written must not stop it, so this never rejects. */
  async noteServing(closing: AbortSignal): Promise<void> {
    const [{ path, release }, id] = [this.#options, this.#foundId];
    if (id === undefined || (path === undefined && !release)) return;
    this.#earlier = { id };
    await Promise.all([
      path !== undefined && this.#record(path, () => writeOwn(path, id), closing),
      release && this.#recordInRelease(release, id, closing),
    ]);
  }

  async #recordInRelease(release: ReleaseRecord, id: string, closing: AbortSignal): Promise<void> {
    if (release.id !== id) return this.#record(release.name, () => release.write(id), closing);
    // Restores the owner, which a replaced StatefulSet removes. The record works without it, so try once.
    await release.write(id).catch((error: Error) => {
      this.#options.logger.debug("cannot update the record's owner", {
        record: release.name,
        reason: error.message,
      });
    });
  }

  async #record(record: string, write: () => unknown, closing: AbortSignal): Promise<void> {
    const { pause, logger, noteUnwritten } = this.#options;
    for (let attempt = 1; !closing.aborted; attempt++) {
      try {
        await write();
        this.#unwritten.delete(record);
        return noteUnwritten(this.#unwritten.size);
      } catch (error) {
        const reason = (error as Error).message;
        logger.warn("cannot record which cluster this node serves; retrying", { record, reason });
        noteUnwritten(this.#unwritten.add(record).size);
      }
      await pause(backoffMs(attempt, RETRY), closing);
    }
  }

  get #whyForeign(): string | undefined {
    const { isShared, createdId } = this.#options;
    if (!isShared || !this.hasServed || this.#earlier === "unnamed") return undefined;
    if (this.#foundId !== undefined && this.#foundId === createdId()) return undefined;
    return this.#is(this.#foundId)
      ? undefined
      : "this node has served another cluster than the one in its storage";
  }

  #is(id: string | undefined): boolean {
    return typeof this.#earlier === "object" && this.#earlier.id === id;
  }
}

function writeOwn(path: string, id: string): void {
  if (existsSync(path) && readFileSync(path, "utf8").trim() === id) return;
  rmSync(`${path}.new`, { force: true });
  writeFileSync(`${path}.new`, `${id}\n`, { flag: "wx", mode: 0o600, flush: true });
  renameSync(`${path}.new`, path);
}

function readEarlier(options: ServedClusterOptions): Earlier {
  const [own, id] = [readOwn(options), options.release?.id];
  return typeof own === "object" || id === undefined ? own : { id };
}

function readOwn({ path, hasSavedConfig, logger }: ServedClusterOptions): Earlier {
  if (path === undefined) return undefined;
  if (existsSync(path)) {
    try {
      const id = readFileSync(path, "utf8").trim();
      if (!CLUSTER_ID.test(id)) throw new Error(`${path} is damaged`);
      return { id };
    } catch (error) {
      logger.warn("cannot read which cluster this node has served", { reason: (error as Error).message });
    }
  } else if (!hasSavedConfig) return undefined;
  return "unnamed";
}

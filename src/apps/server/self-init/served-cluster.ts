// Remembers outside the storage which cluster this node has served, so that a wrong address or table does not
// look like a first start (docs/decisions/self-initialization.md).
import { existsSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { Logger } from "#lib/base/logger.ts";
import type { EnvironmentVariables } from "#lib/config-reader/read-context.ts";

export interface ServedClusterOptions {
  /** `undefined`: the node has no place for the record. */
  readonly path: string | undefined;
  /** Stands in for the record, which releases before 0.7.0 did not write. */
  readonly hasSavedConfig: boolean;
  /** A data directory with a cluster is its own record, so only external storage can be foreign. */
  readonly isShared: boolean;
  readonly hasState: () => boolean;
  /** The cluster that an operator has initialized through this process, if any. */
  readonly createdId: () => string | undefined;
  readonly logger: Logger;
}

/** `undefined`: the node has served no cluster. */
type Earlier = { readonly id: string } | "unnamed" | undefined;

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
      served: typeof this.#earlier === "object" ? this.#earlier.id : undefined,
      found: this.#foundId,
    });
  }

  /** Call when the node serves. A record that cannot be written must not stop it. */
  noteServing(): void {
    const [{ path, logger }, id] = [this.#options, this.#foundId];
    if (path === undefined || id === undefined || this.#is(id)) return;
    this.#earlier = { id };
    try {
      rmSync(`${path}.new`, { force: true });
      writeFileSync(`${path}.new`, `${id}\n`, { flag: "wx", mode: 0o600, flush: true });
      renameSync(`${path}.new`, path);
    } catch (error) {
      logger.warn("cannot record which cluster this node serves", { reason: (error as Error).message });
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

function readEarlier({ path, hasSavedConfig, logger }: ServedClusterOptions): Earlier {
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

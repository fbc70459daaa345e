// The mount table: enables, tunes, moves and finds mounts. A mount is stored by path and its data by UUID, so
// a move changes one record. A generation key for each parent path prevents overlapping mounts.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import type { AnyEngine } from "#sdk/logical/engine.ts";
import type { MountLimits } from "#sdk/logical/mount-context.ts";
import type { EngineCatalog } from "../model/engine-catalog.ts";
import {
  engineKey,
  MAX_MOUNTS,
  MOUNTS_PREFIX,
  type MountEntry,
  mountKey,
  mountRecord,
  pathFromRoot,
} from "../state/mount-entry.ts";
import { namespaceKey } from "../state/namespace-record.ts";
import type { StateCache } from "../state/state-cache.ts";
import type { Transaction } from "../state/transaction.ts";
import { pathAndAbove } from "./mount-names.ts";
import {
  bumpGenerationsAbove,
  bumpMountsGeneration,
  generationKeyBelow,
  mountAccessorKey,
  mountAccessorRecord,
  type NewMount,
  writeMount,
  writeMountAccessor,
  writeNewMount,
} from "./write-mount.ts";

/** Records that refer to mounts by their path from the root namespace, and are updated in the same write. */
interface PathUsers {
  moved(transaction: Transaction, from: string, to: string): void;
  removed(transaction: Transaction, path: string): void;
}

export interface MountsOptions {
  cache: StateCache;
  catalog: Pick<EngineCatalog, "get">;
  /** The default TTLs of mounts. */
  systemLimits: MountLimits;
  pathUsers: PathUsers;
  /** Whether a key of this name can sign identity tokens. Absent: any name is accepted. */
  hasIdentityKey?(transaction: Transaction, namespace: string, name: string): boolean;
}

export class Mounts {
  readonly #options: MountsOptions;

  constructor(options: MountsOptions) {
    this.#options = options;
  }

  at(namespace: string, path: string): MountEntry | undefined {
    return this.#options.cache.read(mountRecord, mountKey(namespace, path)).value;
  }

  /**
   * Like `at`, but the transaction commits only while the entry is unchanged. Use it before `change`, `move`
   * or `remove` if there is an await in between: by then, the cache may hold another request's change.
   */
  forChange(transaction: Transaction, namespace: string, path: string): MountEntry | undefined {
    const key = mountKey(namespace, path);
    const { value, version } = this.#options.cache.read(mountRecord, key);
    transaction.require(key, version);
    return value;
  }

  /** All mounts of a kind, sorted by path. */
  async list(transaction: Transaction, namespace: string, kind: MountEntry["kind"]): Promise<MountEntry[]> {
    const all = await this.all(transaction, namespace);
    return all.filter((entry) => entry.kind === kind);
  }

  /** All mounts whose engine satisfies `has`, in all namespaces. */
  async whoseEngine(transaction: Transaction, has: (engine: AnyEngine) => boolean): Promise<MountEntry[]> {
    const all = await this.#below(transaction, MOUNTS_PREFIX);
    return all.filter((entry) => {
      const engine = this.engineOfMount(entry);
      return engine !== undefined && has(engine);
    });
  }

  /** All mounts that external plugins serve, in all namespaces. */
  async ofPlugins(transaction: Transaction): Promise<MountEntry[]> {
    const all = await this.#below(transaction, MOUNTS_PREFIX);
    return all.filter(({ plugin }) => plugin !== undefined);
  }

  /** All mounts of an engine, in all namespaces. */
  async ofType(transaction: Transaction, type: string): Promise<MountEntry[]> {
    const all = await this.#below(transaction, MOUNTS_PREFIX);
    return all.filter((entry) => entry.type === type);
  }

  /** Sorted by path. */
  all(transaction: Transaction, namespace: string): Promise<MountEntry[]> {
    return this.#below(transaction, mountKey(namespace, ""));
  }

  async #below(transaction: Transaction, prefix: string): Promise<MountEntry[]> {
    const keys = await transaction.keys(prefix, MAX_MOUNTS);
    const entries = await mapInSlices(keys, (key) => this.#options.cache.read(mountRecord, key).value);
    return entries.filter((entry) => entry !== undefined);
  }

  async add(transaction: Transaction, namespace: string, requested: NewMount): Promise<MountEntry> {
    await this.requireFree(transaction, { namespace, ...requested });
    return writeNewMount(transaction, namespace, requested);
  }

  /** For a mount of a snapshot. @throws VaultError if its path is taken, or it exists at another path */
  async requireGone(transaction: Transaction, namespace: string, entry: MountEntry): Promise<void> {
    await this.requireFree(transaction, { ...entry, namespace });
    const present = this.pathOfAccessor(transaction, namespace, entry.accessor);
    if (present !== undefined) throwInvalid(`this mount is at ${present} today`);
  }

  /** Adds a removed mount again, after its data was recovered. @throws as `requireGone` */
  async putBack(transaction: Transaction, namespace: string, entry: MountEntry): Promise<void> {
    await this.requireGone(transaction, namespace, entry);
    writeMount(transaction, namespace, entry);
  }

  change(transaction: Transaction, namespace: string, entry: MountEntry): void {
    this.forChange(transaction, namespace, entry.path);
    transaction.write(mountRecord, mountKey(namespace, entry.path), entry);
  }

  /** Changes the path of a mount. @throws VaultError invalid_request when the new path is not free */
  async move(
    transaction: Transaction,
    namespace: string,
    entry: MountEntry,
    to: string,
  ): Promise<MountEntry> {
    this.forChange(transaction, namespace, entry.path);
    await this.requireFree(transaction, { ...entry, namespace, path: to });
    const moved = { ...entry, path: to };
    transaction.delete(mountKey(namespace, entry.path));
    transaction.write(mountRecord, mountKey(namespace, to), moved);
    writeMountAccessor(transaction, namespace, moved);
    bumpMountsGeneration(transaction);
    this.#options.pathUsers.moved(transaction, pathFromRoot(entry), pathFromRoot(moved));
    return moved;
  }

  /** Removes a mount from the table. `MountRemoval` deletes its data. */
  remove(transaction: Transaction, namespace: string, entry: MountEntry): void {
    this.forChange(transaction, namespace, entry.path);
    transaction.delete(mountKey(namespace, entry.path));
    transaction.delete(mountAccessorKey(namespace, entry.accessor));
    bumpMountsGeneration(transaction);
    this.#options.pathUsers.removed(transaction, pathFromRoot(entry));
  }

  /** Deletes the records that refer to a deleted namespace by its path, as `remove` does for a mount. */
  releaseNamespacePath(transaction: Transaction, path: string): void {
    this.#options.pathUsers.removed(transaction, path);
  }

  pathOfAccessor(transaction: Transaction, namespace: string, accessor: string): string | undefined {
    return transaction.read(mountAccessorRecord, mountAccessorKey(namespace, accessor))?.path;
  }

  byAccessor(transaction: Transaction, namespace: string, accessor: string): MountEntry | undefined {
    const path = this.pathOfAccessor(transaction, namespace, accessor);
    return path === undefined ? undefined : this.at(namespace, path);
  }

  /** The TTLs that apply: the mount's own, or the system's. */
  limitsOf(entry: MountEntry): MountLimits {
    const { systemLimits } = this.#options;
    const maxTtlSeconds = entry.config.maxTtlSeconds || systemLimits.maxTtlSeconds;
    const requested = entry.config.defaultTtlSeconds || systemLimits.defaultTtlSeconds;
    return {
      defaultTtlSeconds: Math.min(requested, maxTtlSeconds),
      maxTtlSeconds,
      ...(entry.config.maxTtlSeconds > 0 && { ownMaxTtlSeconds: maxTtlSeconds }),
    };
  }

  /** The configured TTLs, which the tune path shows even if a lower limit applies. */
  setTtlsOf(entry: MountEntry): MountLimits {
    const { defaultTtlSeconds } = this.#options.systemLimits;
    const { maxTtlSeconds } = this.limitsOf(entry);
    return { defaultTtlSeconds: entry.config.defaultTtlSeconds || defaultTtlSeconds, maxTtlSeconds };
  }

  hasLeases(entry: MountEntry): boolean {
    return (this.engineOfMount(entry)?.secrets?.length ?? 0) > 0;
  }

  hasLockout(entry: MountEntry): boolean {
    return this.engineOfMount(entry)?.paths.some(({ lockoutName }) => lockoutName !== undefined) === true;
  }

  isMountable(kind: MountEntry["kind"], type: string): boolean {
    const engine = this.engineOf(kind, type);
    return engine !== undefined && !engine.isBuiltIn;
  }

  engineOfMount(entry: MountEntry): AnyEngine | undefined {
    return this.#options.catalog.get(engineKey(entry));
  }

  /** A built-in engine. */
  engineOf(kind: MountEntry["kind"], type: string): AnyEngine | undefined {
    return this.#options.catalog.get(`${kind}/${type}`);
  }

  /** Why these options are invalid for this engine type, or undefined. */
  optionsProblem(
    kind: MountEntry["kind"],
    type: string,
    options: Readonly<Record<string, string>>,
  ): string | undefined {
    return this.engineOf(kind, type)?.checkOptions?.(options);
  }

  /** Why the TTLs of a new mount are invalid, or undefined. */
  ttlsProblem({ defaultTtlSeconds, maxTtlSeconds }: MountEntry["config"]): string | undefined {
    const systemMaxSeconds = this.#options.systemLimits.maxTtlSeconds;
    if (defaultTtlSeconds <= (maxTtlSeconds || systemMaxSeconds)) return undefined;
    return maxTtlSeconds > 0
      ? "given default lease TTL greater than given max lease TTL"
      : `given default lease TTL greater than system max lease TTL of ${systemMaxSeconds}`;
  }

  /** @throws VaultError invalid_request when there is no key that could sign the mount's identity tokens */
  requireIdentityKey(
    transaction: Transaction,
    namespace: string,
    { identityTokenKey: name }: MountEntry["config"],
  ): void {
    if (!name || this.#options.hasIdentityKey?.(transaction, namespace, name) !== false) return;
    throwInvalid(`key ${JSON.stringify(name)} does not exist`);
  }

  /** Reserves the path for this transaction. @throws VaultError if a mount or namespace overlaps it */
  async requireFree(
    transaction: Transaction,
    { namespace, namespacePath = "", path }: Pick<NewMount, "namespacePath" | "path"> & { namespace: string },
  ): Promise<void> {
    // Must precede the listings below, which add no checks.
    transaction.requireUnchanged(generationKeyBelow(namespace, path));
    if (namespacePath !== "") transaction.requireUnchanged(namespaceKey(namespacePath));
    bumpGenerationsAbove(transaction, namespace, path);
    const above = pathAndAbove(path).find((prefix) => transaction.has(mountKey(namespace, prefix)));
    const [below] = await transaction.keys(mountKey(namespace, path), 1);
    const taken = above ?? below?.slice(mountKey(namespace, "").length);
    const isNamespace = pathAndAbove(path).some((one) => transaction.has(namespaceKey(namespacePath + one)));
    if (isNamespace || (await transaction.keys(namespaceKey(namespacePath + path), 1)).length > 0) {
      throwInvalid(`path is already in use by a namespace: ${namespacePath}${path}`);
    }
    if (taken !== undefined) {
      throwInvalid(`path is already in use at ${taken.replace(/^auth\//, "")}`);
    }
  }
}

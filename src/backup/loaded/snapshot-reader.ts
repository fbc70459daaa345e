// The data of a loaded snapshot, with a second router on it. Requests are authorized by the live pipeline,
// whose handlers read from here (core/model/snapshot-reads.ts).
import type { DataSource, MountRecovery, OpenMount, Route } from "#core/model/route.ts";
import type { NamespaceRef } from "#core/model/services.ts";
import { isUpgrading } from "#core/mounts/mount-upgrade.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import type { CoreServices } from "#core/pipeline/core-services.ts";
import { requireSpace, spaceForWrites } from "#core/pipeline/space-for-writes.ts";
import type { MountEntry } from "#core/state/mount-entry.ts";
import { namespaceKey, namespaceRecord } from "#core/state/namespace-record.ts";
import type { StateCache } from "#core/state/state-cache.ts";
import { Transaction } from "#core/state/transaction.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import type { Credentials } from "#sdk/logical/effects/credentials.ts";
import type { KvReader } from "#storage/kv-store.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { StagedCore } from "../staging/staged-core.ts";
import { isLiveKey } from "./build-copy.ts";
import { type GuardedCopy, guardedCopy } from "./guarded-copy.ts";
import { LOADED_KEY, loadedRecord } from "./loaded-record.ts";
import { restoreMount } from "./restore-mount.ts";

export interface SnapshotReaderOptions {
  readonly thread: CoreResources;
  /** Assembles a core from the given resources. */
  readonly assemble: (thread: CoreResources) => CoreServices;
  readonly id: string;
  readonly directory: string;
  readonly dataDirectory: string;
  readonly record: { readonly nodeId: string };
  /** Called with each error of the copy. @returns the error to throw */
  readonly explain: (error: unknown) => unknown;
  /** Rejects a mount of the snapshot whose listeners need a port that is in use. @throws VaultError */
  readonly requireFreePorts: (snapshot: CoreResources, entry: MountEntry) => Promise<void>;
  readonly live: () => Pick<CoreServices, "removal" | "mounts" | "identity">;
}

const CACHE_BYTES = 1 << 20;

export class SnapshotReader implements DataSource, AsyncDisposable {
  readonly id: string;
  readonly cache: StateCache;
  readonly #options: SnapshotReaderOptions;
  readonly #store: LevelStore;
  readonly #copy: GuardedCopy;
  readonly #core: StagedCore;

  private constructor(options: SnapshotReaderOptions, store: LevelStore) {
    const { thread, assemble, explain } = options;
    const staged = guardedCopy(store, explain);
    this.#core = StagedCore.of({ thread, staged, assemble, earlier: undefined, live: keysOf(thread.store) });
    this.id = options.id;
    this.cache = this.#core.thread.cache;
    this.#options = options;
    this.#store = store;
    this.#copy = staged;
  }

  static async open(options: SnapshotReaderOptions): Promise<SnapshotReader> {
    const { directory } = options;
    await using opened = new AsyncDisposableStack();
    const store = opened.use(await LevelStore.open({ directory, cacheBytes: CACHE_BYTES, mustExist: true }));
    const reader = new SnapshotReader(options, store);
    opened.move();
    return reader;
  }

  /** @throws VaultError */
  requireNamespace({ namespace, namespacePath = "" }: NamespaceRef): void {
    if (namespace === ROOT_NAMESPACE) return;
    const stored = this.cache.read(namespaceRecord, namespaceKey(namespacePath)).value;
    if (!stored) throwInvalid(`the snapshot has no namespace ${namespacePath}`);
    if (stored.id !== namespace)
      throwInvalid(
        `the namespace ${namespacePath} was deleted and created again after the snapshot: its data cannot be recovered into the new one`,
      );
  }

  findRoute(namespace: string, path: string): Route | undefined {
    return this.#core.parts.router.find(namespace, path);
  }

  liveEntryOf(namespace: string, { accessor }: MountEntry): MountEntry | undefined {
    const { thread, live } = this.#options;
    return live().mounts.byAccessor(
      new Transaction({ ...thread, nowMs: thread.logTimeMs() }),
      namespace,
      accessor,
    );
  }

  formerEntryOf(namespace: string, { accessor }: MountEntry): MountEntry | undefined {
    return this.#core.parts.mounts.byAccessor(this.transaction(), namespace, accessor);
  }

  isUpgrading(entry: MountEntry): boolean {
    return isUpgrading(this.transaction(), entry);
  }

  transaction(): Transaction {
    const { store, barrier, logTimeMs } = this.#core.thread;
    return new Transaction({ store, barrier, nowMs: logTimeMs() });
  }

  credentials(transaction: Transaction, namespace: string, mount: OpenMount): Credentials {
    return this.#core.parts.effectServices.effects.credentials(transaction, namespace, mount);
  }

  async restoreMount(namespace: string, entry: MountEntry, by: MountRecovery): Promise<string[]> {
    const { thread, live, requireFreePorts } = this.#options;
    const { removal, identity } = live();
    const { mount } =
      this.findRoute(namespace, entry.path) ?? throwInvalid(`the snapshot has no ${entry.path}`);
    if (entry.type === "kmip") await requireFreePorts(this.#core.thread, entry);
    const requireRoom = (): void => requireSpace(spaceForWrites(thread.status, this.#options), "data");
    const requireLoaded = (transaction: Transaction): void => {
      if (transaction.read(loadedRecord, LOADED_KEY)?.id !== this.id)
        throwInvalid("not recovered: the snapshot was unloaded during the request: load it again");
    };
    const source = { snapshot: this.#copy, reader: this.transaction(), requireLoaded };
    return await restoreMount({ thread, removal, identity, by, requireRoom, ...source }, namespace, mount);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#core.thread.cache.clear();
    await this.#store[Symbol.asyncDispose]();
  }
}

/** The records that the copy takes from the live data. */
function keysOf(live: KvReader): KvReader {
  return {
    get: (key) => (isLiveKey(key) ? live.get(key) : undefined),
    keys: async () => [],
    entries: async () => [],
    children: async () => [],
  };
}

import type { Credentials } from "#sdk/logical/effects/credentials.ts";
import type { Engine } from "#sdk/logical/engine.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { EventRecord } from "../state/event-record.ts";
import type { MountEntry } from "../state/mount-entry.ts";
import type { StateCache } from "../state/state-cache.ts";
import type { Transaction } from "../state/transaction.ts";

/** A mount's path has no more segments than this, `auth` included. */
export const MAX_MOUNT_SEGMENTS = 12;

/** A mount whose engine is open on this thread. */
export interface OpenMount {
  entry: MountEntry;
  /** Key and version of the entry, which every write requires unchanged. */
  stored: { key: string; version: number } | undefined;
  engine: Engine;
  instance: unknown;
}

export interface Route {
  mount: OpenMount;
  /** The path below the mount. */
  relative: string;
  /** Undefined: the engine declares no such path. */
  match:
    | { path: AnyPath<unknown>; captured: ReadonlyMap<string, string>; normalizedPath?: string }
    | undefined;
  /** The handler reads this snapshot. Absent: live data. */
  snapshot?: DataSource;
}

export interface MountRecovery {
  /** The accessor of the caller's token. */
  readonly accessor: string | undefined;
  /** Emitted once the mount is recovered. */
  readonly event: EventRecord;
  /** Called just before the mount is enabled. @throws VaultError if the caller has lost access */
  authorizeAgain(): void;
}

/** The data and mounts of a loaded snapshot. Its tokens and policies never authorize anything. */
export interface DataSource {
  readonly id: string;
  readonly cache: StateCache;
  findRoute(namespace: string, path: string): Route | undefined;
  /** The live entry of one of its mounts, which may have moved. `undefined`: it was disabled. */
  liveEntryOf(namespace: string, entry: MountEntry): MountEntry | undefined;
  /** The snapshot's entry for a live mount. `undefined`: the mount was enabled later. */
  formerEntryOf(namespace: string, live: MountEntry): MountEntry | undefined;
  /** Whether the snapshot was taken while the data of this mount was being converted. */
  isUpgrading(entry: MountEntry): boolean;
  /** For reading: it is never committed. */
  transaction(): Transaction;
  credentials(transaction: Transaction, namespace: string, mount: OpenMount): Credentials;
  /** Copies a mount with all of its data into the live cluster. @returns warnings @throws VaultError */
  restoreMount(namespace: string, entry: MountEntry, by: MountRecovery): Promise<string[]>;
}

// How an engine or auth method imports its data from Vault.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Credentials } from "./effects/credentials.ts";
import type { ServerVersion } from "./server-version.ts";
import type { MountViews } from "./storage-view.ts";

/** The JSON of a stored record. */
// biome-ignore lint/suspicious/noExplicitAny: each engine knows the members of its own records
export type VaultRecord = any;

/** The decrypted entries of one Vault mount, by mount-relative name. */
export interface VaultMountData {
  bytes(name: string): Uint8Array | undefined;
  json(name: string): VaultRecord | undefined;
  /** Names below a prefix, at any depth, in the order of their bytes. */
  names(prefix: string): AsyncIterable<string>;
  /** JSON entries below a prefix, named relative to it. @param names only these */
  records(
    prefix: string,
    names?: ReadonlySet<string>,
  ): AsyncIterable<readonly [name: string, record: VaultRecord]>;
  /** Entries below a prefix that differ from those of the last import; without one, all of them. */
  changes(prefix: string): AsyncIterable<VaultChange>;
  /** The entry as it was at the last import, for an importer that takes changes. */
  formerJson(name: string): VaultRecord | undefined;
  /** Whether the entry differs from that of the last import; without one, always. */
  hasChanged(name: string): Promise<boolean>;
}

export interface VaultChange {
  readonly name: string;
  /** For a deleted entry: its last value. */
  readonly value: Uint8Array;
  /** The last import included it, and Vault has since deleted it. */
  readonly isGone: boolean;
}

export interface ImportViews extends MountViews {
  readonly credentials: Credentials;
}

/** The import target, already mounted with its original IDs. */
export interface ImportedMount<Rules = unknown> {
  readonly data: VaultMountData;
  readonly options: Readonly<Record<string, string>>;
  /** The result of the importer's `serverRules`. */
  readonly serverRules: Rules;
  /** Vault's second mount ID, under which some engines store their data. */
  readonly backendUuid: string;
  /** Writes to a path of the mount with full permissions. A failure is reported, not thrown. */
  write(path: string, parameters: JsonObject): Promise<void>;
  /** One bounded change to the mount's storage. @param path the API path shown to users */
  change<T>(work: (views: ImportViews) => T, path?: string): Promise<T>;
  /** Counts imported items. @param kind in the plural, such as `secrets` */
  imported(kind: string, count?: number): void;
  /** Counts previously imported items that are now deleted. */
  removed(kind: string, count?: number): void;
  /** Whether requests can address this path; Vault allows backslashes. If not, the item is skipped. */
  canName(path: string): boolean;
  /** Reports a skipped item. @param what its kind and name, never a value */
  skipped(what: string, reason: string): void;
  /** Reports an imported item that behaves differently. */
  warning(path: string, difference: string): void;
  /** Stops the import, because both converting and skipping this item could widen access. */
  stop(path: string, reason: string): void;
}

/** A lease as this engine would have issued it. */
interface ImportedLease {
  /** Name of the engine's `SecretKind`. */
  readonly secret: string;
  readonly internal: JsonObject;
  /** The external account that is revoked with the lease. */
  readonly server?: { readonly connection: string; readonly account: string };
}

/** A lease that the old server still has. */
export interface RemainingLease extends ImportedLease {
  /** This cluster has revoked it since an earlier import. */
  readonly isRevoked: boolean;
}

/** What Vault stores about the login that issued a token. */
export interface VaultLogin {
  /** The name by which the method knows the caller. */
  readonly name: string;
  readonly policies: readonly string[];
  readonly metadata: Readonly<Record<string, string>>;
  readonly internal: VaultRecord;
  /** The mount-relative login path. */
  readonly path: string;
  readonly issuedAtMs: number;
  /** Vault's complete record. */
  readonly stored: VaultRecord;
}

/** What Vault stores about the response that issued a lease. */
export interface VaultLease {
  readonly id: string;
  /** Below the mount. */
  readonly path: string;
  readonly data: VaultRecord;
  readonly internalData: VaultRecord;
  readonly ttlSeconds: number;
  readonly maxTtlSeconds: number;
  readonly renewable: boolean;
  readonly issuedAtMs: number;
}

/** List the records that it knows in `vault-import/content/known-mount-data.ts`. */
export interface VaultImport<Rules = unknown> {
  /**
   * `fill` uses `changes` for large prefixes and applies deletions. Otherwise a mount with any change since
   * the last import is emptied and refilled.
   */
  readonly takesChanges?: true;
  /**
   * Plain data that says how the old server's version affects the conversion. Importers have no other access
   * to the version, so that `-since` can convert the mount again exactly when an upgrade changes the result.
   * Not supported with `takesChanges`.
   */
  serverRules?(server: ServerVersion): Rules;
  /**
   * Names a setting that `fill` writes but the mount lacks, as after an import by an earlier release. A
   * repeated import then converts the mount again, or stops if it must keep the mount.
   */
  missingSetting?(views: MountViews, serverRules: Rules): string | undefined;
  /** With `takesChanges`: a full import keeps the imported records too, because new ones depend on them. */
  readonly editsInPlace?: true;
  /**
   * Names of stored records that an import of one item may rewrite although they belong to others, such as a
   * catalog. A repeated import keeps this cluster's version of them, and `fill` brings it up to date.
   */
  readonly sharedRecords?: RegExp;
  /** Folders whose names are case-insensitive only on the old server. The plan warns if they hold records. */
  readonly lowercasedFolders?: readonly string[];
  /** Names of bookkeeping records. Rewriting one loses nothing, so the plan does not list it. */
  readonly derivedRecords?: RegExp;
  /**
   * Runs before a repeated import empties the mount. A shared record that an import has rewritten counts as
   * imported, although it may describe this cluster's items.
   */
  keepLocalItems?(change: ImportedMount["change"]): Promise<LocalItems>;
  /** Fills the mount. What cannot be imported is reported. An error stops the whole import. */
  fill(mount: ImportedMount<Rules>): Promise<void>;
  /** @param type Vault's name for the kind of secret; `undefined`: Coffer cannot revoke it */
  lease?(type: string, internal: VaultRecord, lease: VaultLease): ImportedLease | undefined;
  /**
   * Runs after `-since` has imported the leases. For mount data that only a revocation releases, because
   * `fill` restores such data although the lease stays revoked. @param leases oldest first
   */
  repeatRevocations?(leases: readonly RemainingLease[], change: ImportedMount["change"]): Promise<void>;
  /** The data for renewing the token; `undefined`: it works until it expires but cannot be renewed. */
  login?(login: VaultLogin): JsonObject | undefined;
}

/** What this cluster has added to an imported mount, or revoked in it. */
export interface LocalItems {
  /** Runs before `fill`. */
  restore(): Promise<void>;
  /** Runs after `fill`. @returns what the items would lose, with a remedy. Each entry stops the import. */
  finish(): Promise<string[]>;
}

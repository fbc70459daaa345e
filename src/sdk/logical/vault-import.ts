// How an engine or login method takes over what a Vault has stored for it.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { Credentials } from "./effects/credentials.ts";
import type { MountViews } from "./storage-view.ts";

/** The JSON of a stored record. */
// biome-ignore lint/suspicious/noExplicitAny: each engine knows the members of its own records
export type VaultRecord = any;

/** The decrypted entries of one mount of a Vault, by their names below the mount's own prefix. */
export interface VaultMountData {
  bytes(name: string): Uint8Array | undefined;
  json(name: string): VaultRecord | undefined;
  /** Names below a prefix, at any depth, in the order of their bytes. */
  names(prefix: string): AsyncIterable<string>;
  /** Entries of JSON below a prefix. Their names are without it. @param names only these */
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
  /** Of an entry that is gone: the last one. */
  readonly value: Uint8Array;
  /** The last import has brought it, and the Vault has it no longer. */
  readonly isGone: boolean;
}

export interface ImportViews extends MountViews {
  readonly credentials: Credentials;
}

/** A mount that exists already, with its old ids, and is to be filled. */
export interface ImportedMount {
  readonly data: VaultMountData;
  readonly options: Readonly<Record<string, string>>;
  /** The Vault's second id of the mount, under which some engines keep their data. */
  readonly backendUuid: string;
  /** Writes to a path of the mount as a client with all rights would. A failure is reported, not thrown. */
  write(path: string, parameters: JsonObject): Promise<void>;
  /** One bounded change of the mount's own storage. @param path that people know it by */
  change<T>(work: (views: ImportViews) => T, path?: string): Promise<T>;
  /** Counts what has come. @param kind in the plural, such as `secrets` */
  came(kind: string, count?: number): void;
  /** Counts what an earlier import has brought, and is deleted now. */
  removed(kind: string, count?: number): void;
  /** Whether requests can name this path, which can hold a backslash in a Vault. If not, it stays behind. */
  canName(path: string): boolean;
  /** Something stays behind. @param what its kind and name, never a value */
  left(what: string, reason: string): void;
}

/** A lease as this engine would have made it. */
export interface ImportedLease {
  /** Name of the engine's `SecretKind`. */
  readonly secret: string;
  readonly internal: JsonObject;
  /** The account on another server that ends with the lease. */
  readonly server?: { readonly connection: string; readonly account: string };
}

/** What a Vault remembers of the login that made a token. */
export interface VaultLogin {
  /** The name by which the method knows the caller. */
  readonly name: string;
  readonly policies: readonly string[];
  readonly metadata: Readonly<Record<string, string>>;
  readonly internal: VaultRecord;
  /** Where the login was, below the mount. */
  readonly path: string;
  readonly issuedAtMs: number;
  /** All that the Vault keeps of it. */
  readonly stored: VaultRecord;
}

/** What a Vault remembers of the answer that gave a lease. */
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

export interface VaultImport {
  /**
   * `fill` asks for `changes` where much may lie, and deletes what is gone. Without this, a mount in which
   * anything has changed since the last import is emptied and filled anew.
   */
  readonly takesChanges?: true;
  /** With `takesChanges`: a full import keeps the imported records too, because new ones depend on them. */
  readonly editsInPlace?: true;
  /**
   * Names of stored records that an import of one item may rewrite although they belong to others, such as a
   * catalog. A repeated import keeps this cluster's version of them, and `fill` brings it up to date.
   */
  readonly sharedRecords?: RegExp;
  /** Fills the mount. What cannot be imported is reported. An error stops the whole import. */
  fill(mount: ImportedMount): Promise<void>;
  /** @param type the Vault's name of the kind of secret; `undefined`: it cannot be ended here */
  lease?(type: string, internal: VaultRecord, lease: VaultLease): ImportedLease | undefined;
  /** What renewals of the token need; `undefined`: the token works to its end and cannot be renewed. */
  login?(login: VaultLogin): JsonObject | undefined;
}

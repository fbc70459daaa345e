// The interface between the core and secrets engines or auth methods.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { CredentialKind } from "./effects/credential-kind.ts";
import type { SecretKind } from "./effects/leased-secret.ts";
import type { GrantedLogins } from "./granted-logins.ts";
import type { AuthGrant } from "./grants.ts";
import type { MountContext } from "./mount-context.ts";
import type { AnyPath, EventDetails, ReadCall } from "./path.ts";
import type { SearchedNames } from "./searched-names.ts";
import type { JobStarter, MountViews } from "./storage-view.ts";
import type { VaultImport } from "./vault-import.ts";

/** A secrets engine or auth method. `E` is the type that `open` returns for a mount. */
export interface Engine<E = unknown> {
  type: string;
  kind: "secret" | "auth";
  /** An older name of the type, which existing mounts keep and new ones may still use. */
  formerType?: string;
  /** Supported database types, which the plugin catalog lists separately. */
  databases?: readonly string[];
  /** Part of the core, with a single mount that is created at initialization. */
  isBuiltIn?: true;
  /**
   * A request that does not commit has no effect, so a standby may resend it. Handlers make no sub-request
   * that writes, and change external systems only by returning an `Effect`.
   */
  isTransactional?: true;
  /** Its external system can need over a minute to replicate a new account, so requests get more time. */
  awaitsReplication?: true;
  paths: readonly AnyPath<E>[];
  open(context: MountContext): E;
  /** Renews a token that this auth method issued. `undefined`: the login would no longer succeed. */
  renew?: (engine: E, internal: JsonObject, call: RenewalCall) => MaybePromise<AuthGrant | undefined>;
  /** The kinds of leased secrets that it issues. */
  secrets?: readonly SecretKind<E>[];
  /** The kinds of passwords that it rotates on external systems. */
  credentials?: readonly CredentialKind<E>[];
  /** Why these mount options are invalid; undefined: they are valid. */
  checkOptions?: (options: MountOptions) => string | undefined;
  /** Selects the engine that serves a mount by the mount's options. Called when the mount is opened. */
  forOptions?: (options: MountOptions) => AnyEngine;
  /** Decides what changed options mean for a mount that may hold data. Absent: nothing. */
  changeOptions?: (before: MountOptions, after: MountOptions) => OptionsChange;
  /** Performs the upgrade that `changeOptions` requested. */
  upgrade?: EngineUpgrade;
  /** Absent: the mount's records assign no policies to logins. */
  grantedLogins?: readonly GrantedLogins[];
  /** The records that give policies to clients without a token, for access reviews. */
  grantedClients?: (views: MountViews) => AsyncIterable<GrantedClient>;
  /** Absent: its mounts have nothing to search by name. */
  searchedNames?: SearchedNames;
  /** Keys that operators should rotate periodically. */
  rotatedKeys?: (views: MountViews) => AsyncIterable<RotatedKey>;
  periodicTask?: PeriodicTask<E>;
  jobs?: readonly EngineJob<E>[];
  /**
   * Describes a path ("": all paths) for mounts whose declared paths are not specific enough.
   * @returns `help` as text, and `openapi`
   */
  help?: (engine: E, path: string) => Promise<JsonObject>;
  /** Imports its mounts from Vault. Absent: they are skipped. */
  vaultImport?: VaultImport;
}

export interface GrantedClient {
  readonly name: string;
  /** The record's path in the mount. */
  readonly path: string;
  readonly policies: readonly string[];
}

export interface RotatedKey {
  readonly name: string;
  /** Log time. */
  readonly changedMs: number;
  /** Absent: rotated only on request. */
  readonly nextMs?: number | undefined;
  /** The mount-relative path that rotates it. */
  readonly renewedAt: string;
  /** The path in the mount that describes it. */
  readonly describedAt: string;
}

export type MountOptions = Readonly<Record<string, string>>;

/** What it writes is committed with the renewed token. */
export type RenewalCall = ReadCall & MountViews;

/** An engine whose type parameter is unknown. */
// biome-ignore lint/suspicious/noExplicitAny: a catalog holds engines of every type
export type AnyEngine = Engine<any>;

/** Converts the stored data of a mount after a change of its options, as a durable job. */
interface EngineUpgrade {
  /** Runs in the transaction that changes the options. The engine then rejects requests until done. */
  begin(views: MountViews): void;
  /** One bounded step and one proposal; retried after a conflict. @returns whether it was the last */
  step(views: MountViews): MaybePromise<boolean>;
}

/** Checks the declaration of an engine against its type `E`. */
export function defineEngine<E>(engine: Engine<E>): Engine<E> {
  return engine;
}

export interface TaskViews extends MountViews, JobStarter {
  /** Kept between runs, until the leader or the mount changes or a snapshot is restored. */
  readonly memory: Map<string, string>;
  /** Names the key at `path` in the list of lost writes, in case a DR failover loses its new version. */
  noteRotation(path: string): void;
  /** Sends an event once the step's writes are committed. */
  emitEvent(type: string, details: EventDetails & { readonly dataPath: string }): void;
}

/**
 * Runs once a minute, on one thread of the leader, for each mount that stores anything. A mount that has
 * nothing in `cachedStorage` may be noticed as late as a deferrable task.
 */
export interface PeriodicTask<E> {
  /** A delay weakens no rule. Among many mounts, such tasks take turns, and each runs at least hourly. */
  readonly isDeferrable?: true;
  /**
   * One bounded step, whose writes are one proposal. It may run again after a conflict.
   * @param after where the previous step ended; `undefined`: from the beginning
   * @returns where the next step begins; `undefined`: nothing is left until the next minute
   */
  step(engine: E, views: TaskViews, after: string | undefined): MaybePromise<string | undefined>;
}

/**
 * A mount's work that is too large for one proposal. A handler or the periodic task records it with
 * `beginJob`, and the current leader runs it to completion.
 */
export interface EngineJob<E> {
  readonly name: string;
  /**
   * One bounded step, whose writes are one proposal. It may run again after a conflict.
   * @param state as `beginJob` or the step before has left it
   * @returns where the next step begins; `undefined`: the job is done
   */
  step(engine: E, views: MountViews, state: JsonObject): MaybePromise<JsonObject | undefined>;
}

export type OptionsChange =
  | { kind: "nothing" }
  | { kind: "refused"; reason: string }
  /** Stored data must be converted. `warning` is for the client. */
  | { kind: "upgrade"; warning: string };

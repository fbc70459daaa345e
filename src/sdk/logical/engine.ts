// The interface between the core and secrets engines or auth methods.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { CredentialKind } from "./effects/credential-kind.ts";
import type { SecretKind } from "./effects/leased-secret.ts";
import type { GrantedLogins } from "./granted-logins.ts";
import type { AuthGrant } from "./grants.ts";
import type { MountContext } from "./mount-context.ts";
import type { AnyPath, ReadCall } from "./path.ts";
import type { SearchedNames } from "./searched-names.ts";
import type { JobStarter, MountViews } from "./storage-view.ts";
import type { VaultImport } from "./vault-import.ts";

/**
 * A secrets engine or auth method: one folder and one line in the catalog. `E` is the type that `open`
 * returns for a mount.
 */
export interface Engine<E = unknown> {
  type: string;
  kind: "secret" | "auth";
  /** An older name of the type, which existing mounts keep and new ones may still use. */
  formerType?: string;
  /** The kinds of databases that it knows, which the catalog of plugins lists by themselves. */
  databases?: readonly string[];
  /** Part of the core: it has one mount, which is made when the cluster is initialised. */
  isBuiltIn?: true;
  paths: readonly AnyPath<E>[];
  open(context: MountContext): E;
  /** Renews a token that a login of this method made. `undefined`: the login would not succeed any more. */
  renew?: (engine: E, internal: JsonObject, call: RenewalCall) => MaybePromise<AuthGrant | undefined>;
  /** The leased secrets that it makes. */
  secrets?: readonly SecretKind<E>[];
  /** The passwords that it changes on other servers. */
  credentials?: readonly CredentialKind<E>[];
  /** Why these mount options are invalid; undefined: they are valid. */
  checkOptions?: (options: MountOptions) => string | undefined;
  /** Selects the engine that serves a mount by the mount's options. Called when the mount is opened. */
  forOptions?: (options: MountOptions) => AnyEngine;
  /** Decides what changed options mean for a mount that may hold data. Absent: nothing. */
  changeOptions?: (before: MountOptions, after: MountOptions) => OptionsChange;
  /** Performs the upgrade that `changeOptions` asked for. */
  upgrade?: EngineUpgrade;
  /** Absent: its logins get no policies that are set here. */
  grantedLogins?: readonly GrantedLogins[];
  /** Absent: its mounts keep nothing that people look for by name. */
  searchedNames?: SearchedNames;
  /** Keys that people should renew from time to time. Absent: it has none. */
  rotatedKeys?: (views: MountViews) => AsyncIterable<RotatedKey>;
  periodicTask?: PeriodicTask<E>;
  jobs?: readonly EngineJob<E>[];
  /**
   * Describes a path, or with "" all of them, where the mount knows that better than the declared paths.
   * @returns `help` as text, and `openapi`
   */
  help?: (engine: E, path: string) => Promise<JsonObject>;
  /** Takes over the mounts of a Vault. Absent: they stay behind. */
  vaultImport?: VaultImport;
}

export interface RotatedKey {
  readonly name: string;
  /** Log time. */
  readonly changedMs: number;
  /** Absent: it changes only by a request. */
  readonly nextMs?: number | undefined;
  /** In the mount: the path that renews it. */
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
export interface EngineUpgrade {
  /**
   * Runs in the transaction that changes the options. From its commit on the engine refuses requests until
   * the upgrade is complete.
   */
  begin(views: MountViews): void;
  /**
   * One bounded step, whose writes are one proposal. It may run again after a conflict. @returns whether it
   * was the last
   */
  step(views: MountViews): MaybePromise<boolean>;
}

/** Checks the declaration of an engine against its type `E`. */
export function defineEngine<E>(engine: Engine<E>): Engine<E> {
  return engine;
}

export interface TaskViews extends MountViews, JobStarter {}

/**
 * Work that an engine does once a minute, on one thread of the leader, for each mount that stores anything.
 */
export interface PeriodicTask<E> {
  /**
   * One bounded step, whose writes are one proposal. It may run again after a conflict.
   * @param after where the previous step ended; `undefined`: from the beginning
   * @returns where the next step begins; `undefined`: nothing is left until the next minute
   */
  step(engine: E, views: TaskViews, after: string | undefined): MaybePromise<string | undefined>;
}

/**
 * Work of one mount that is too long for one proposal. A handler or the periodic task records it with
 * `beginJob`, and whoever leads goes on with it until it is done.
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

/** The effect of changed options on a mount. */
export type OptionsChange =
  | { kind: "nothing" }
  | { kind: "refused"; reason: string }
  /** Stored data must be converted. `warning` is for the client. */
  | { kind: "upgrade"; warning: string };

// Rotates passwords on external systems, on request or on schedule.
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Secret } from "#lib/base/secret.ts";
import type { Fields } from "../fields/field.ts";
import type { OperationDeclaration, WriteCall } from "../path.ts";
import type { Response } from "../response.ts";
import type { ReadStorageView } from "../storage-view.ts";
import type { Credential } from "./credentials.ts";
import type { ExternalCall } from "./external-call.ts";
import type { CredentialChange } from "./intent.ts";

/** The mount's data, for decisions about a credential. */
interface CredentialViews {
  readonly storage: ReadStorageView;
  readonly cachedStorage: ReadStorageView;
  readonly wallMs: number;
}

/** Must contain no secrets. */
interface CredentialEvent {
  /** Such as `database/rotate`. */
  readonly type: string;
  /** The mount-relative path that requests this rotation. */
  readonly path: string;
  /** The mount-relative path that reads the value. Policies on it decide which subscribers get the event. */
  readonly dataPath: string;
}

/**
 * - "relayed": accepted by a proxy or a replica, which may have another password than the server behind it.
 * - "rejected": the server denied the login. It may do so for the right password too, as for a wrong host.
 * - "failed": any other error.
 */
export type LoginOutcome = "accepted" | "relayed" | "rejected" | "failed";

/** Lets the core confirm a rotation, and find a mount that works only with its previous password. */
export interface LoginCheck<E> {
  /** Identifies the servers that a login sends the password to. `undefined`: no login is possible. */
  serversOf(name: string, cachedStorage: ReadStorageView): string | undefined;
  /** Logs in on a new connection. An error counts as "failed". */
  logIn(engine: E, name: string, password: Secret, externalCall: ExternalCall): Promise<LoginOutcome>;
  /** Whether `apply` is known to change the account that logs in, unlike a user's statements. Absent: no. */
  reachesAccount?(name: string, cachedStorage: ReadStorageView): boolean;
}

export interface CredentialKind<E> {
  readonly name: string;
  /** The engine logs in with it. It is not reapplied after a restore, since another value may be current. */
  readonly isOwnLogin?: true;
  /** Clients get it under a lease. A recovered mount has no leases, so it does not apply it again. */
  readonly isLeased?: true;
  /** Whether another account sets it, so that replacing a rejected value cannot lose access. Absent: no. */
  isResettable?(name: string, views: CredentialViews): boolean;
  /**
   * Sets the password to `credential.next`. Must be idempotent: it is retried with the same value until it
   * succeeds. @throws RejectedCallError
   * @returns the actual value if the server generates it, as with cloud access keys; `credential.next` then
   * only describes the request. Or the outcome of a login with it, which replaces the first of `login`
   */
  apply(
    engine: E,
    name: string,
    credential: Credential,
    externalCall: ExternalCall,
  ): Promise<Secret | LoginOutcome | undefined> | Promise<void>;
  /** Absent: a rotation is complete when `apply` succeeds. */
  readonly login?: LoginCheck<E>;
  /** Paths in the mount that describe it. The rotation overview shows it to callers who may read one. */
  describedAt?(name: string): readonly string[];
  /** The event to emit after a rotation. Absent: none. */
  event?(name: string): CredentialEvent;
  /** Generates the value for an automatic rotation. Absent: no automatic rotation. */
  makeNext?(engine: E, name: string, views: CredentialViews): MaybePromise<Secret>;
  /**
   * The wall-clock time of the next automatic rotation; undefined: never. Called again when that time comes,
   * and may then postpone it, for example to a schedule's next window.
   * @param changedAtWallMs the last rotation
   */
  nextChange?(
    engine: E,
    name: string,
    views: CredentialViews & { changedAtWallMs: number; current: Secret | undefined },
  ): number | undefined;
}

/** Checks the declaration of a credential against the engine's type `E`. */
export function defineCredential<E>(credential: CredentialKind<E>): CredentialKind<E> {
  return credential;
}

export interface CredentialSteps<E, F extends Fields> {
  /**
   * Like any handler, may be retried and has no external effects. Its writes commit before the external call.
   * `undefined`: commit only the writes, without a rotation.
   */
  prepare(engine: E, call: WriteCall<F>): MaybePromise<CredentialChange | undefined>;
  /** Builds the response after the rotation. May be retried. Absent: 204. */
  commitOutcome?(engine: E, call: WriteCall<F>): MaybePromise<Response | undefined>;
  /** Reverts the writes of `prepare` if the new value definitely did not take effect. */
  undo?(engine: E, call: WriteCall<F>): MaybePromise<void>;
}

/** An operation that rotates a password on an external system. */
export function changesCredential<E, F extends Fields>(
  kind: CredentialKind<E>,
  steps: CredentialSteps<E, F>,
  options: { summary?: string } = {},
): OperationDeclaration<E, F> {
  return {
    ...options,
    writes: true,
    isExternal: true,
    async run(engine, call) {
      const change = await steps.prepare(engine, call);
      if (!change) return undefined;
      return {
        intent: { kind: "credential", credential: kind.name, change },
        async execute(open, externalCall) {
          const credential = externalCall.credentials.find(kind.name, change.name);
          // Absent: the credential was deleted, or its rotation has completed.
          return credential?.next && (await kind.apply(open as E, change.name, credential, externalCall));
        },
        commitOutcome: (open, _made, settled) =>
          steps.commitOutcome?.(open as E, settled as unknown as WriteCall<F>),
        undo: (open, undone) => steps.undo?.(open as E, undone as unknown as WriteCall<F>),
      };
    },
  };
}

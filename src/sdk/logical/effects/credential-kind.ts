// The changes of passwords on other servers: by a request, or automatically when they are due.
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
export interface CredentialViews {
  readonly storage: ReadStorageView;
  readonly cachedStorage: ReadStorageView;
  /** The clock on the wall. */
  readonly wallMs: number;
}

/** None of it may be secret. */
export interface CredentialEvent {
  /** Such as `database/rotate`. */
  readonly type: string;
  /** In the mount: the request that asks for such a change. */
  readonly path: string;
  /** In the mount: where the value is read. Policies are asked whether a subscriber may know of it. */
  readonly dataPath: string;
}

export interface CredentialKind<E> {
  readonly name: string;
  /** The engine logs in with it. After a restore it is not applied again, another value may be in force. */
  readonly isOwnLogin?: true;
  /** Clients get it under a lease. A recovered mount has no leases, so it does not apply it again. */
  readonly isLeased?: true;
  /**
   * Makes `credential.next` the password. It runs again with the same value until it has succeeded once, so
   * it must not matter whether that is the password already. @throws RejectedCallError
   * @returns the value in force, where the server makes it, as clouds do with access keys: then
   * `credential.next` only says what is wanted
   */
  apply(
    engine: E,
    name: string,
    credential: Credential,
    externalCall: ExternalCall,
  ): Promise<Secret | undefined> | Promise<void>;
  /** Paths in the mount that describe it. The rotation overview shows it to callers who may read one. */
  describedAt?(name: string): readonly string[];
  /** The event that subscribers get when another value has come into force. Absent: none. */
  event?(name: string): CredentialEvent;
  /** The value for a change that begins automatically. Absent: none does. */
  makeNext?(engine: E, name: string, views: CredentialViews): MaybePromise<Secret>;
  /**
   * When it is to change automatically, by the clock on the wall. Undefined: never. Asked again when that
   * time has come: a later answer puts the change off, such as to the next window of a schedule.
   * @param changedAtWallMs the last change
   * @param current the value in force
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
   * Decides, like any handler: it may run again, and touches nothing outside. Its writes are committed before
   * the act. `undefined`: they are all, and no password changes.
   */
  prepare(engine: E, call: WriteCall<F>): MaybePromise<CredentialChange | undefined>;
  /** The answer, once the new value is in force. May run again. Absent: 204. */
  commitOutcome?(engine: E, call: WriteCall<F>): MaybePromise<Response | undefined>;
  /** Takes back the writes of `prepare`, when the new value has surely not come into force. */
  undo?(engine: E, call: WriteCall<F>): MaybePromise<void>;
}

/** An operation that changes a password on another server. */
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
          // Absent: somebody has deleted it, or brought the change to its end.
          return credential?.next && (await kind.apply(open as E, change.name, credential, externalCall));
        },
        commitOutcome: (open, _made, settled) =>
          steps.commitOutcome?.(open as E, settled as unknown as WriteCall<F>),
        undo: (open, undone) => steps.undo?.(open as E, undone as unknown as WriteCall<F>),
      };
    },
  };
}

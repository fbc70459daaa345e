// Secrets with a lease. Some live in the mount's own storage (one-time passwords, certificates); others are
// accounts on another server.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Fields } from "../fields/field.ts";
import type { OperationDeclaration, WriteCall } from "../path.ts";
import type { Response } from "../response.ts";
import type { MountViews, ReadStorageView } from "../storage-view.ts";
import type { Credentials } from "./credentials.ts";
import type { ExternalCall } from "./external-call.ts";
import type { NewAccount, Validity } from "./intent.ts";

/** How long a secret may live. 0: as its mount says. */
export interface LeaseTerms {
  readonly ttlSeconds: number;
  readonly maxTtlSeconds: number;
}

export interface RevocationViews extends MountViews {
  /** For a password that was lent: `reschedule` has it changed when its `nextChange` says so. */
  readonly credentials: Credentials;
}

/** A secret in the mount's storage. A handler grants one with `secret` in its reply. */
export interface StoredSecret<E> {
  /** Stored with each lease. */
  readonly name: string;
  readonly isExternal: false;
  /** Idempotent. Also called for leases that have ended by time. */
  revoke(engine: E, internal: JsonObject, views: RevocationViews): MaybePromise<void>;
  /** Absent: nothing is to be done when a lease is renewed. */
  renew?(engine: E, internal: JsonObject, views: MountViews & { expiresAtMs: number }): MaybePromise<void>;
}

/** The terms that the other program gives now, and what it wants to be told the next time. */
export interface ExtendedSecret extends LeaseTerms {
  readonly renewable: boolean;
  readonly internal: JsonObject;
}

/** Databases with replicas, clusters and clouds: after this time each of their parts knows what is new. */
export const KNOWN_AFTER_MS = 90_000;

/** For accounts that have lost their leases, as after the restore of an older snapshot. */
export interface AccountListing<E> {
  /** The servers of the mount. */
  connections(cachedStorage: ReadStorageView): MaybePromise<readonly string[]>;
  /**
   * Of accounts that this engine has made, as their form or a mark says. Leases know them by the same names.
   * `undefined`: this server does not list them
   */
  names(engine: E, connection: string, externalCall: ExternalCall): Promise<readonly string[] | undefined>;
}

/**
 * An account on another server.
 *
 * `I` is stored with the lease. `P` is for `create` only, such as the new password. `M` is what that made.
 */
export interface ExternalSecret<E, I extends JsonObject = JsonObject, P = unknown, M = unknown> {
  readonly name: string;
  readonly isExternal: true;
  /** The terms that a renewal follows, such as those that its role has now. Absent: those of its creation. */
  terms?(engine: E, internal: I, cachedStorage: ReadStorageView): LeaseTerms | undefined;
  /** Called once for each lease. @throws RejectedCallError */
  create(engine: E, wanted: { internal: I; plan: P } & Validity, externalCall: ExternalCall): Promise<M>;
  /**
   * Asked before a revocation that is not the first, when a creation may have failed, and to compare leases
   * with accounts. "unknown": nobody can be asked, so it counts as there.
   */
  exists(engine: E, internal: I, externalCall: ExternalCall): Promise<boolean | "unknown">;
  /** Absent: the server does not list such accounts, or nothing tells them from others. */
  readonly listing?: AccountListing<E>;
  /** @throws RejectedCallError. @returns "absent" if the server has no such account: a new one may appear later */
  revoke(engine: E, internal: I, externalCall: ExternalCall): Promise<void> | Promise<"absent" | undefined>;
  /** How long some servers may not know a new account that others have. Default: `KNOWN_AFTER_MS` */
  readonly knownAfterMs?: number;
  /** Extends what the other server knows of the end. Absent: it knows nothing. @throws RejectedCallError */
  renew?(engine: E, internal: I, validity: Validity, externalCall: ExternalCall): Promise<void>;
  /** In place of `renew` and `terms`, where the other program decides on the lifetime. @throws RejectedCallError */
  extend?(engine: E, internal: I, wanted: Extension, externalCall: ExternalCall): Promise<ExtendedSecret>;
}

/** What a client asks for. */
export interface Extension {
  /** 0: as long as usual. */
  readonly incrementSeconds: number;
  /** By the clock on the wall. */
  readonly issuedAtWallMs: number;
}

// biome-ignore lint/suspicious/noExplicitAny: an engine has secrets with different contents
export type SecretKind<E> = StoredSecret<E> | ExternalSecret<E, any, any, any>;

export function defineStoredSecret<E>(secret: Omit<StoredSecret<E>, "isExternal">): StoredSecret<E> {
  return { ...secret, isExternal: false };
}

/** Checks the declaration of an account against the engine's type `E`. */
export function defineExternalSecret<E>(): <I extends JsonObject, P, M>(
  secret: Omit<ExternalSecret<E, I, P, M>, "isExternal">,
) => ExternalSecret<E, I, P, M> {
  return (secret) => ({ ...secret, isExternal: true });
}

export interface SecretSteps<E, F extends Fields, I extends JsonObject, P, M> {
  /**
   * Decides, like any handler: it may run again, and touches nothing outside. `plan` goes to `create` and is
   * not stored.
   */
  prepare(engine: E, call: WriteCall<F>): MaybePromise<NewAccount<I> & { plan: P }>;
  /** The answer, and records of the engine. May run again. Absent: what `create` made is the data. */
  commitOutcome?(engine: E, made: M, call: WriteCall<F>): MaybePromise<Response>;
}

/** An operation that makes an account on another server and gives it to the client with a lease. */
export function makesSecret<E, F extends Fields, I extends JsonObject, P, M>(
  secret: ExternalSecret<E, I, P, M>,
  steps: SecretSteps<E, F, I, P, M>,
  options: { summary?: string } = {},
): OperationDeclaration<E, F> {
  const { commitOutcome = (_engine: E, made: M): Response => ({ data: made as JsonObject }) } = steps;
  return {
    ...options,
    writes: true,
    isExternal: true,
    async run(engine, call) {
      const { plan, ...account } = await steps.prepare(engine, call);
      const { internal } = account;
      return {
        intent: { kind: "secret", secret: secret.name, account },
        execute: (open, externalCall, { untilWallMs }) =>
          secret.create(open as E, { internal, plan, untilWallMs }, externalCall),
        commitOutcome: (open, made, settled) =>
          commitOutcome(open as E, made as M, settled as unknown as WriteCall<F>),
      };
    },
  };
}

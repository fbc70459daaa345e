// Leased secrets: records in the mount's storage (one-time passwords, certificates) or external accounts.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Fields } from "../fields/field.ts";
import type { OperationDeclaration, WriteCall } from "../path.ts";
import type { Response } from "../response.ts";
import type { MountViews, ReadStorageView } from "../storage-view.ts";
import type { Credentials } from "./credentials.ts";
import type { ExternalCall } from "./external-call.ts";
import type { NewAccount, Validity } from "./intent.ts";

/** A secret's TTLs. 0: the mount's. */
export interface LeaseTerms {
  readonly ttlSeconds: number;
  readonly maxTtlSeconds: number;
}

export interface RevocationViews extends MountViews {
  /** For a checked-out password: `reschedule` rotates it when its `nextChange` is due. */
  readonly credentials: Credentials;
  /** The whole TTL that the engine asked for has passed. */
  readonly hasOutlivedTtl?: boolean;
}

/** A secret in the mount's storage. A handler grants one with `secret` in its response. */
export interface StoredSecret<E> {
  /** Stored with each lease. */
  readonly name: string;
  readonly isExternal: false;
  /** Idempotent. Also called for expired leases. */
  revoke(engine: E, internal: JsonObject, views: RevocationViews): MaybePromise<void>;
  /** As for external secrets. */
  terms?(engine: E, internal: JsonObject, cachedStorage: ReadStorageView): LeaseTerms | undefined;
  /** Absent: renewal needs no work. */
  renew?(engine: E, internal: JsonObject, views: MountViews & { expiresAtMs: number }): MaybePromise<void>;
}

/** The plugin's new lease terms, and the data to pass to it next time. */
export interface ExtendedSecret extends LeaseTerms {
  readonly renewable: boolean;
  readonly internal: JsonObject;
}

/** The time allowed for a new account to reach all replicas of a database, cluster or cloud. */
export const KNOWN_AFTER_MS = 90_000;

/** Finds accounts that have lost their leases, for example after a snapshot restore. */
interface AccountListing<E> {
  /** The servers of the mount. */
  connections(cachedStorage: ReadStorageView): MaybePromise<readonly string[]>;
  /**
   * The accounts that this engine created, recognized by name format or marker and named as in leases.
   * `undefined`: this server cannot list them.
   */
  names(engine: E, connection: string, externalCall: ExternalCall): Promise<readonly string[] | undefined>;
}

/**
 * An account on an external system. `I` is stored with the lease, `P` is passed only to `create` (such as the
 * new password), and `M` is the result of `create`.
 */
export interface ExternalSecret<E, I extends JsonObject = JsonObject, P = unknown, M = unknown> {
  readonly name: string;
  readonly isExternal: true;
  /**
   * The terms for a renewal, such as the role's current ones. Absent: the original terms.
   * @throws VaultError invalid_request to deny the renewal
   */
  terms?(engine: E, internal: I, cachedStorage: ReadStorageView): LeaseTerms | undefined;
  /** Called once for each lease. @throws RejectedCallError */
  create(engine: E, wanted: { internal: I; plan: P } & Validity, externalCall: ExternalCall): Promise<M>;
  /** What the lease stores from now on, such as the ID that the server has assigned. Absent: `internal`. */
  identified?(internal: I, made: M): I;
  /** Names the object that `create` and `revoke` change, if the server rejects concurrent changes of it. */
  turnOf?(internal: I): string;
  /**
   * Called before a revocation is retried, when a creation may have failed, and to reconcile leases with
   * accounts. "unknown": it cannot be checked, and counts as existing.
   */
  exists(engine: E, internal: I, externalCall: ExternalCall): Promise<boolean | "unknown">;
  /** Absent: the server cannot list these accounts, or they cannot be told from others. */
  readonly listing?: AccountListing<E>;
  /**
   * @param isLastAttempt a rejection makes the lease irrevocable, or it already is
   * @throws RejectedCallError. @returns "absent" if the server has no such account: it may appear later
   */
  revoke(
    engine: E,
    internal: I,
    externalCall: ExternalCall,
    isLastAttempt?: boolean,
  ): Promise<void> | Promise<"absent" | undefined>;
  /** `revoke` reports absence itself, so `exists` neither delays it nor excuses its failure. */
  readonly detectsAbsence?: true;
  /** `create` and `revoke` run an operator's statements and get more time. They detect a dead server. */
  readonly mayBeSlow?: true;
  /** Denies logins while `revoke` waits for its turn. */
  lock?(engine: E, internal: I, externalCall: ExternalCall): Promise<void>;
  /** The replication delay of a new account. Default: `KNOWN_AFTER_MS`. */
  readonly knownAfterMs?: number;
  /** Extends the expiration on the external system. Absent: it has none. @throws RejectedCallError */
  renew?(engine: E, internal: I, validity: Validity, externalCall: ExternalCall): Promise<void>;
  /** Replaces `renew` and `terms` where a plugin decides the TTL. @throws RejectedCallError */
  extend?(engine: E, internal: I, wanted: Extension, externalCall: ExternalCall): Promise<ExtendedSecret>;
}

export interface Extension {
  /** 0: the default TTL. */
  readonly incrementSeconds: number;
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
  /** May be retried, so it has no external effects. `plan` goes to `create` and is not stored. */
  prepare(engine: E, call: WriteCall<F>): MaybePromise<NewAccount<I> & { plan: P }>;
  /** Writes the engine's records and responds. May be retried. Absent: returns `create`'s result. */
  commitOutcome?(engine: E, made: M, call: WriteCall<F>): MaybePromise<Response>;
}

/** An operation that creates an external account and returns it with a lease. */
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

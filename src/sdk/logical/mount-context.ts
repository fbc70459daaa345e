// Settings and services that an engine gets for each of its mounts.
import type { Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { Random } from "#lib/base/random.ts";
import type { Secret } from "#lib/base/secret.ts";
import type { Waiting } from "./awaited-request.ts";
import type { DatabasePrograms } from "./database-programs.ts";
import type { Egress } from "./egress.ts";
import type { FindManagedKey } from "./managed-keys.ts";
import type { OwnCloudIdentity } from "./own-cloud-identity.ts";
import type { SpecialPaths } from "./special-paths.ts";
import type { MountViews } from "./storage-view.ts";

/** TTL limits of a mount: its own, or the system's. */
export interface MountLimits {
  defaultTtlSeconds: number;
  maxTtlSeconds: number;
  /** Absent: `maxTtlSeconds` is the server's, which applies to tokens and leases. */
  ownMaxTtlSeconds?: number;
}

/** Passed to an engine when a thread opens one of its mounts. An open mount keeps no state except caches. */
export interface MountContext {
  type: string;
  uuid: string;
  accessor: string;
  namespace: string;
  /** Path of the namespace, with trailing slash; "": the root. */
  namespacePath: string;
  /** With trailing slash: `secret/`, `auth/userpass/`. A move of the mount changes it. */
  path: string;
  options: Readonly<Record<string, string>>;
  limits: MountLimits;
  /** For a plugin's mount: the paths by which its requests are authorized. */
  specialPaths?: SpecialPaths | undefined;
  random: Random;
  /** Wall-clock time, for values that clients compute with their own clocks. It may jump. */
  wallMs: () => number;
  pause: Pause;
  logger: Logger;
  passwords: PasswordHasher;
  /**
   * Generates a password from a policy in `sys/policies/password`; an empty name: the default policy.
   * @throws VaultError invalid_request if the policy does not exist
   */
  makePassword(policy: string): string;
  egress: Egress;
  /** For mounts without configured credentials. */
  ownIdentity: OwnCloudIdentity;
  /** Identifies this mount and cluster to an external system, so that no shared secret is needed. */
  identityToken?(wanted: IdentityTokenRequest): Promise<IdentityToken>;
  /** Absent: there are none. */
  managedKey?: FindManagedKey;
  /** The `host:port` addresses of other mounts' listeners, in all namespaces. Absent: there are none. */
  otherListeners?(): Promise<readonly string[]>;
  /** Why the server does not let this mount listen at `host:port`. Absent: it may listen anywhere. */
  listenProblem?(address: string): string | undefined;
  /** Absent: no plugin may run. */
  databases?: DatabasePrograms;
  /**
   * Commits part of a write that is too large for one log entry. Nothing reads the part until the request's
   * own writes refer to it. `work` is retried after a conflict.
   * @param kind "new data": a full disk rejects the part, as it would the request
   */
  commitPart(work: (views: MountViews) => void, kind?: "new data"): Promise<void>;
  /** Absent: the engine limits such work on its own thread only. */
  keyWork?: KeyWork;
  /** Counts a token that was renewed although its provider could not confirm the login. */
  countUncheckedRenewal?: ((reason: UncheckedReason) => void) | undefined;
}

export type UncheckedReason = "denied" | "no_reviewer" | "unavailable";

export interface IdentityTokenRequest {
  readonly audience: string;
  /** 0: one hour. The key's settings may shorten it. */
  readonly ttlSeconds: number;
}

export interface IdentityToken {
  /** A signed JSON Web Token. */
  readonly token: string;
  readonly ttlSeconds: number;
}

/**
 * Runs operations with private keys, which take milliseconds (RSA) or seconds (new keys) on other threads.
 * Few of them run at a time in the whole process, so that other work of their threads is not starved.
 * @throws VaultError too_many_requests if the caller has no time left, or the node no memory
 */
export interface KeyWork {
  /** A signature or a decryption. */
  use<T>(work: () => Promise<T>): Promise<T>;
  /**
   * Generates a key. `generateRsa` returns a PKCS #8 RSA private key of the given size.
   * @param request the work is skipped if its client has disconnected
   */
  make<T>(
    work: (generateRsa: (bits: number) => Promise<Uint8Array>) => Promise<T>,
    request?: Waiting,
  ): Promise<T>;
}

/**
 * Hashes passwords, few at a time in the whole process, so that writes of the log are not delayed.
 * @throws VaultError too_many_requests if the caller has no time left, or the node no memory
 */
export interface PasswordHasher {
  /** A hash with its algorithm and salt (PHC string format). */
  hash(password: Secret): Promise<string>;
  /**
   * `stored` undefined (no such user) takes the same time and returns false.
   * @param onTurn runs between the queue wait and the check; throwing aborts the check
   */
  verify(password: Secret, stored: string | undefined, onTurn?: () => MaybePromise<void>): Promise<boolean>;
  /** False: the hash has another algorithm or cost, and should be replaced when the password is known. */
  isCurrent(stored: string): boolean;
}

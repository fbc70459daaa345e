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
import type { MountViews } from "./storage-view.ts";

/** TTL limits of a mount: its own, or the system's. */
export interface MountLimits {
  defaultTtlSeconds: number;
  maxTtlSeconds: number;
  /** Set at the mount. Absent: `maxTtlSeconds` is that of the server, which is for tokens and leases. */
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
  random: Random;
  /** The real time of day in milliseconds, for what clients compute by their own clocks. It may jump. */
  wallMs: () => number;
  pause: Pause;
  logger: Logger;
  passwords: PasswordHasher;
  /**
   * A new password by a policy of `sys/policies/password`; an empty name: without a policy.
   * @throws VaultError invalid_request when there is no such policy
   */
  makePassword(policy: string): string;
  egress: Egress;
  /** For mounts that have no credentials of their own. */
  ownIdentity: OwnCloudIdentity;
  /** Tells another service which mount of which cluster asks: the mount needs no secret of that service. */
  identityToken?(wanted: IdentityTokenRequest): Promise<IdentityToken>;
  /** Absent: there are none. */
  managedKey?: FindManagedKey;
  /** The `host:port` addresses of other mounts' listeners, in all namespaces. Absent: there are none. */
  otherListeners?(): Promise<readonly string[]>;
  /** Whether the server lets this mount listen at `host:port`. Absent: anywhere. */
  mayListen?(address: string): boolean;
  /** Absent: no plugin may run. */
  databases?: DatabasePrograms;
  /**
   * Commits a part of a write that is too large for one log entry. The request's own writes name it
   * afterwards; nobody reads it before. `work` runs again after a conflict.
   */
  commitPart(work: (views: MountViews) => void): Promise<void>;
  /** Absent: the engine limits such work on its own thread only. */
  keyWork?: KeyWork;
}

export interface IdentityTokenRequest {
  /** The service that the token is for, as that expects it. */
  readonly audience: string;
  /** 0: an hour. It may get less, as the key's settings have it. */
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
 * @throws VaultError too_many_requests when the queue is full
 */
export interface KeyWork {
  /** A signature or a decryption. */
  use<T>(work: () => Promise<T>): Promise<T>;
  /**
   * The creation of a key. `generateRsa` makes a private RSA key of so many bits, PKCS #8.
   * @param request nothing is made when its client has left in the meantime
   */
  make<T>(
    work: (generateRsa: (bits: number) => Promise<Uint8Array>) => Promise<T>,
    request?: Waiting,
  ): Promise<T>;
}

/**
 * Hashes passwords, few at a time in the whole process, so that writes of the log are not delayed.
 * @throws VaultError too_many_requests when the queue is full
 */
export interface PasswordHasher {
  /** A hash with its algorithm and salt (PHC string format). */
  hash(password: Secret): Promise<string>;
  /**
   * `stored` undefined (no such user) takes the same time and returns false.
   * @param onTurn runs after the wait in the queue and before the check; an error of it ends the check
   */
  verify(password: Secret, stored: string | undefined, onTurn?: () => MaybePromise<void>): Promise<boolean>;
  /** False: the hash has another algorithm or cost, and should be replaced when the password is known. */
  isCurrent(stored: string): boolean;
}

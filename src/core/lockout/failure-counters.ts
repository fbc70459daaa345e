// Interfaces of the user lockout: names, and the node's counters of failed logins.
import { utf8 } from "#lib/base/bytes.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import type { LockoutRule } from "./lockout-rule.ts";

export interface LoginName {
  /** Accessor of the mount, which does not change when it moves. */
  mount: string;
  /** Normalized as the auth method compares names. */
  name: string;
}

export interface LockedNames {
  mount: string;
  names: string[];
}

/** `locks`: this failure locked the name. `locked`: the name was already locked. */
export type FailureVerdict = "counted" | "locks" | "locked";

/** The node's failure counters: `LoginFailures` on the main thread, calls to it on others. */
export interface FailureCounters {
  isLocked(login: LoginName): MaybePromise<boolean>;
  failed(login: LoginName & { rule: LockoutRule }): MaybePromise<FailureVerdict>;
  /** @returns false if concurrent failures have locked the name; it stays locked */
  succeeded(login: LoginName): MaybePromise<boolean>;
  /** Forgets the failures of a name, locked or not. */
  unlock(login: LoginName): MaybePromise<void>;
  locked(): MaybePromise<readonly LockedNames[]>;
}

const MAX_NAME_LENGTH = 256;

/** Shortens long names to their beginning and a digest. */
export function shortened(name: string): string {
  return name.length <= MAX_NAME_LENGTH ? name : `${name.slice(0, 32)}… ${sha256(utf8(name)).toHex()}`;
}

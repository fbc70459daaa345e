// Decides how a revocation denies logins if its statements fail or wait.
import { endsLogin, keepsLogin, type RoleStatements } from "./statement-intent.ts";

export interface LoginDenial {
  /** A lock outlasts the lease, whereas a removed password is set again by the account's next lease. */
  readonly by: "lock" | "password removal";
  readonly when: "first" | "after a failure";
}

export interface RevokedAccount extends RoleStatements {
  /** See `AccountName.isRandom`. */
  readonly isRandom: boolean;
  /** False: the password belongs to the account's owner. */
  readonly setsPassword: boolean;
  /** See `needsNewAccount`. No later lease can use such an account. */
  readonly isNew: boolean;
  /** The role's `lock_on_revocation`. */
  readonly locking: string;
}

/**
 * An account is locked if no later lease can use it: its statements end the login, its name is random, or
 * each lease has to create it.
 * @returns undefined if only the statements may change the account
 */
export function denialOf(account: RevokedAccount): LoginDenial | undefined {
  const { isRandom, setsPassword, isNew, locking } = account;
  if (locking === "never") return undefined;
  if (locking === "always" || endsLogin(account)) return { by: "lock", when: "first" };
  if (!isRandom && isNew) return { by: "lock", when: "after a failure" };
  if (!isRandom) return setsPassword ? { by: "password removal", when: "after a failure" } : undefined;
  return { by: "lock", when: keepsLogin(account) ? "after a failure" : "first" };
}

/**
 * In order, until one succeeds. A lock also shuts out a permanent account's owner and later leases, so it
 * waits until the failure has proven to last.
 */
export function denialsAfterFailure(account: RevokedAccount, isLastAttempt: boolean): LoginDenial[] {
  const denial = denialOf(account);
  const locksNow = isLastAttempt && account.locking !== "never" && denial?.by !== "lock";
  return [
    ...(denial ? [denial] : []),
    ...(locksNow ? [{ by: "lock", when: "after a failure" } as const] : []),
  ];
}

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
  /** The role's `lock_on_revocation`. */
  readonly locking: string;
}

/** @returns undefined if only the statements may change the account */
export function denialOf(account: RevokedAccount): LoginDenial | undefined {
  const { isRandom, locking, creation, revocation } = account;
  if (locking === "never") return undefined;
  if (locking === "always") return { by: "lock", when: "first" };
  if (isRandom) return { by: "lock", when: keepsLogin(account) ? "after a failure" : "first" };
  // A role that only grants privileges leaves the password to the account's owner.
  if (revocation.length > 0 && !creation.some((one) => one.includes("{{password}}"))) return undefined;
  return { by: "password removal", when: endsLogin(account) ? "first" : "after a failure" };
}

// Revokes a dynamic credential. The account is locked first, since dropping it may fail or wait. The role's
// statements always run, and only the database's own response to a drop proves that an account is gone:
// Coffer's user may not be allowed to see it.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { requireKnown } from "../config/connection-record.ts";
import type { DatabaseMount } from "../database-mount.ts";
import type { AccountOrigin, Session } from "../plugins/plugin.ts";
import { promptly } from "../plugins/session-pool.ts";
import { type RoleRecord, storedRoles } from "../roles/role.ts";
import { STANDARD_SQL, syntaxOf } from "../statements/sql-syntaxes.ts";
import { statementsOf } from "../statements/statement-list.ts";
import { isDefaultName } from "./account-name.ts";
import { denialOf, denialsAfterFailure, type LoginDenial, type RevokedAccount } from "./login-denial.ts";
import { isAccount, needsNewAccount, type RoleStatements, usesPassword } from "./statement-intent.ts";

/** Stored with the lease. */
export interface AccountFacts extends JsonObject {
  readonly username: string;
  readonly connection: string;
  readonly role: string;
  /** See `AccountName.isRandom`. Imported and older leases do not record it. */
  readonly isRandom?: boolean;
  /** Whether the creation statements used the password. The same leases lack it. */
  readonly setsPassword?: boolean;
  /** See `needsNewAccount`. The same leases lack it. */
  readonly isNew?: boolean;
  /** Fallbacks if the role is deleted. */
  readonly revocation: readonly string[];
  readonly locking?: string;
  /** See `DatabasePlugin.scopesOf`. */
  readonly scopes?: readonly string[];
}

export async function accountExists(
  mount: DatabaseMount,
  facts: AccountFacts,
  call: ExternalCall,
): Promise<boolean | "unknown"> {
  const found = await mount.withDatabase(facts.connection, call, (session) =>
    promptly(session.exists(facts.username)),
  );
  return found || (isAccount(statementsFor(facts, call)) ? false : "unknown");
}

export async function lockAccount(
  mount: DatabaseMount,
  facts: AccountFacts,
  call: ExternalCall,
): Promise<void> {
  const account = revokedAccount(facts, call);
  const denial = denialOf(account);
  if (denial?.when === "first")
    await mount.withDatabase(facts.connection, call, (session) =>
      deny(session, facts.username, denial, originOf(facts, account)),
    );
}

/** @returns whether logins are denied. A failure must not prevent the drop. */
async function deny(
  session: Session,
  username: string,
  { by }: LoginDenial,
  origin: AccountOrigin,
): Promise<boolean> {
  try {
    return (
      (await (by === "lock" ? session.lock?.(username, origin) : session.removePassword?.(username))) === true
    );
  } catch (error) {
    const isAnswered = error instanceof EgressError && error.failure === "unusable answer";
    if (isAnswered || error instanceof RejectedCallError) return false;
    throw error;
  }
}

export async function revokeAccount(
  mount: DatabaseMount,
  facts: AccountFacts,
  call: ExternalCall,
  isLastAttempt = false,
): Promise<"absent" | undefined> {
  const { username, connection } = facts;
  const account = revokedAccount(facts, call);
  const denial = denialOf(account);
  const origin = originOf(facts, account);
  let applied: LoginDenial | undefined;
  const drop = (statements: readonly string[]) =>
    mount.withDatabase(connection, call, async (session) => {
      const isAbsent = isAccount(account) && !(await promptly(session.exists(username)));
      if (denial?.when === "first" && !applied && (await deny(session, username, denial, origin)))
        applied = denial;
      const outcome = await session.drop(username, statements, call.remainingMs(), origin);
      return isAbsent ? "absent" : (outcome ?? undefined);
    });
  try {
    return await drop(account.revocation);
  } catch (error) {
    if (!(error instanceof RejectedCallError)) throw error;
    // Unlike the default statements, a role's may fail because the account is already gone.
    if (account.revocation.length > 0 && !(await accountExists(mount, facts, call))) return await drop([]);
    // The account has all the privileges that the statements should have removed.
    for (const next of denialsAfterFailure(account, isLastAttempt))
      applied ??= await mount.withDatabase(connection, call, async (session) =>
        (await deny(session, username, next, origin)) ? next : undefined,
      );
    if (!applied || error.rejection === "not kept") throw error;
    const state = applied.by === "lock" ? "the account is locked" : "the account's password is removed";
    throw new RejectedCallError(error.rejection, `${error.message}; ${state}`, { cause: error });
  }
}

function originOf({ scopes, isRandom }: AccountFacts, account: RevokedAccount): AccountOrigin {
  const { creation, revocation } = account;
  return { scopes, creation, revocation, isRandom, staysUsable: denialOf(account)?.by !== "lock" };
}

function revokedAccount(facts: AccountFacts, call: ExternalCall): RevokedAccount {
  const { username } = facts;
  const role = roleOf(facts, call);
  const statements = statementsFor(facts, call);
  return {
    ...statements,
    isRandom: facts.isRandom ?? isDefaultName(username, facts.role),
    setsPassword: facts.setsPassword ?? (!role || usesPassword(statements.creation)),
    isNew: facts.isNew ?? needsNewAccount(statements.creation, statements.syntax),
    locking: (role ?? facts).locking ?? "",
  };
}

/** @returns undefined also if the role changed its connection, since it then describes another database */
function roleOf({ role, connection }: AccountFacts, call: ExternalCall): RoleRecord | undefined {
  const now = storedRoles.find(call.cachedStorage, role);
  return now?.connection === connection ? now : undefined;
}

function statementsFor(facts: AccountFacts, call: ExternalCall): RoleStatements {
  const source = roleOf(facts, call) ?? { creation: [], revocation: facts.revocation };
  const syntax = syntaxOf(requireKnown(call.cachedStorage, facts.connection).plugin) ?? STANDARD_SQL;
  return { creation: statementsOf(source.creation), revocation: statementsOf(source.revocation), syntax };
}

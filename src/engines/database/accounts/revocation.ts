// Revokes a dynamic credential. The account is locked first, since dropping it may fail or wait. The role's
// statements always run, and only the database's own response to a drop proves that an account is gone:
// Coffer's user may not be allowed to see it.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { isGeneratedName } from "#sdk/framework/generated-name.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { requireKnown } from "../config/connection-record.ts";
import type { DatabaseMount } from "../database-mount.ts";
import type { Session } from "../plugins/plugin.ts";
import { promptly } from "../plugins/session-pool.ts";
import { storedRoles } from "../roles/role.ts";
import { STANDARD_SQL, syntaxOf } from "../statements/sql-syntaxes.ts";
import { statementsOf } from "../statements/statement-list.ts";
import { isAccount, isKept, type RoleStatements } from "./statement-intent.ts";

/** Stored with the lease. */
export interface AccountFacts extends JsonObject {
  readonly username: string;
  readonly connection: string;
  readonly role: string;
  /** Fallback if the role is deleted. */
  readonly revocation: readonly string[];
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
  const role = statementsFor(facts, call);
  if (!isKept(facts.username, role))
    await mount.withDatabase(facts.connection, call, (session) => lock(session, facts, role));
}

/** @returns whether the account is locked. A failure must not prevent the drop. */
async function lock(
  session: Session,
  { username, scopes }: AccountFacts,
  { creation, revocation }: RoleStatements,
): Promise<boolean> {
  try {
    return (await session.lock?.(username, { scopes, creation, revocation })) === true;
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
): Promise<"absent" | undefined> {
  const { username, connection, scopes } = facts;
  const role = statementsFor(facts, call);
  let isLocked = false;
  const drop = (statements: readonly string[]) =>
    mount.withDatabase(connection, call, async (session) => {
      const isAbsent = isAccount(role) && !(await promptly(session.exists(username)));
      if (!isKept(username, role)) isLocked ||= await lock(session, facts, role);
      const origin = { scopes, creation: role.creation };
      const outcome = await session.drop(username, statements, call.remainingMs(), origin);
      return isAbsent ? "absent" : (outcome ?? undefined);
    });
  try {
    return await drop(role.revocation);
  } catch (error) {
    if (!(error instanceof RejectedCallError)) throw error;
    // Unlike the default statements, a role's may fail because the account is already gone.
    if (role.revocation.length > 0 && !(await accountExists(mount, facts, call))) return await drop([]);
    // The account has all the privileges that the statements should have removed.
    if (isKept(username, role) && isGeneratedName(username))
      isLocked = await mount.withDatabase(connection, call, (session) => lock(session, facts, role));
    if (!isLocked || error.rejection === "not kept") throw error;
    throw new RejectedCallError(error.rejection, `${error.message}; the account is locked`, { cause: error });
  }
}

function statementsFor({ role, connection, revocation }: AccountFacts, call: ExternalCall): RoleStatements {
  const now = storedRoles.find(call.cachedStorage, role);
  // If the role changed its connection, its statements are for another database.
  const source = now?.connection === connection ? now : { creation: [], revocation };
  const syntax = syntaxOf(requireKnown(call.cachedStorage, connection).plugin) ?? STANDARD_SQL;
  return { creation: statementsOf(source.creation), revocation: statementsOf(source.revocation), syntax };
}

// Revokes a dynamic credential. The role's statements always run, and only the database's own response to a
// drop proves that an account is gone: Coffer's user may not be allowed to see it.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import type { DatabaseMount } from "../database-mount.ts";
import { promptly } from "../plugins/session-pool.ts";
import { storedRoles } from "../roles/role.ts";
import { statementsOf } from "../statements/statement-list.ts";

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

interface RoleStatements {
  readonly creation: readonly string[];
  readonly revocation: readonly string[];
}

const NAME = /\{\{(?:user)?name\}\}/;
const ACCOUNT_STATEMENT =
  /\b(?:CREATE|DROP)\s+(?:USER|ROLE|LOGIN)\s+(?:IF\s+(?:NOT\s+)?EXISTS\s+)?["'`[]?\{\{(?:user)?name\}\}(?:["'`\]\s;]|$)/i;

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
  const { revocation } = statementsFor(facts, call);
  await mount.withDatabase(facts.connection, call, async (session) =>
    session.lock?.(facts.username, revocation),
  );
}

export async function revokeAccount(
  mount: DatabaseMount,
  facts: AccountFacts,
  call: ExternalCall,
): Promise<"absent" | undefined> {
  const { username, connection, scopes } = facts;
  const role = statementsFor(facts, call);
  const drop = (statements: readonly string[]) =>
    mount.withDatabase(connection, call, async (session) => {
      const isAbsent = isAccount(role) && !(await promptly(session.exists(username)));
      const origin = { scopes, creation: role.creation };
      const outcome = await session.drop(username, statements, call.remainingMs(), origin);
      return isAbsent ? "absent" : (outcome ?? undefined);
    });
  try {
    return await drop(role.revocation);
  } catch (error) {
    // Unlike the default statements, a role's may fail because the account is already gone.
    const mayBeGone = error instanceof RejectedCallError && role.revocation.length > 0;
    if (!mayBeGone || (await accountExists(mount, facts, call))) throw error;
    return await drop([]);
  }
}

function statementsFor({ role, connection, revocation }: AccountFacts, call: ExternalCall): RoleStatements {
  const now = storedRoles.find(call.cachedStorage, role);
  // If the role changed its connection, its statements are for another database.
  const source = now?.connection === connection ? now : { creation: [], revocation };
  return { creation: statementsOf(source.creation), revocation: statementsOf(source.revocation) };
}

/** Whether the credential is an account with the lease's username, and not, for example, a table row. */
function isAccount({ creation, revocation }: RoleStatements): boolean {
  if (!revocation.some((statement) => NAME.test(statement))) return true;
  return [...creation, ...revocation].some((statement) => ACCOUNT_STATEMENT.test(statement));
}

// Revokes a dynamic credential. The account is locked first, since dropping it may fail or wait. The role's
// statements always run, and only the database's own response to a drop proves that an account is gone:
// Coffer's user may not be allowed to see it.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { isGeneratedName } from "#sdk/framework/generated-name.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { DatabaseMount } from "../database-mount.ts";
import type { Session } from "../plugins/plugin.ts";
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
const ENDS_LOGIN =
  /\bDROP\s+(?:USER|ROLE|LOGIN)\s+(?:IF\s+EXISTS\s+)?["'`[]?\{\{(?:user)?name\}\}|\{\{(?:user)?name\}\}[^;]{0,80}\b(?:NOLOGIN|ACCOUNT\s+LOCK|DISABLE)\b/i;
/** Changes an account's privileges or records its name, but is not meant to end its access. */
const KEEPS_LOGIN =
  /^\s*(?:GRANT|REVOKE(?!\s+(?:IF\s+EXISTS\s+)?(?:\w+\s*,\s*)*(?:ALL|CONNECT)\b)|REASSIGN|COMMENT|INSERT|UPDATE)\b/i;
/** Quoted text, which is captured, or a comment. MySQL executes the comments that start with `/*!`. */
const QUOTE_OR_COMMENT = /('[^']*'|"[^"]*"|`[^`]*`)|--.*|\/\*(?!!)[\s\S]*?(?:\*\/|$)/g;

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

/** Whether the role's statements are meant to leave the account usable. */
function isKept(username: string, { revocation }: RoleStatements): boolean {
  const text = revocation.map((one) => one.replaceAll(QUOTE_OR_COMMENT, "$1 ")).join(";");
  if (revocation.length === 0 || ENDS_LOGIN.test(text)) return false;
  // A name without a random part is issued again. Any other may be passed to a procedure that drops it.
  return (
    !isGeneratedName(username) || text.split(";").every((one) => !NAME.test(one) || KEEPS_LOGIN.test(one))
  );
}

/** @returns whether the account is locked. A failure must not prevent the drop. */
async function lock(
  session: Session,
  { username, scopes }: AccountFacts,
  role: RoleStatements,
): Promise<boolean> {
  try {
    return (await session.lock?.(username, { scopes, ...role })) === true;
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
  return { creation: statementsOf(source.creation), revocation: statementsOf(source.revocation) };
}

/** Whether the credential is an account with the lease's username, and not, for example, a table row. */
function isAccount({ creation, revocation }: RoleStatements): boolean {
  if (!revocation.some((statement) => NAME.test(statement))) return true;
  return [...creation, ...revocation].some((statement) => ACCOUNT_STATEMENT.test(statement));
}

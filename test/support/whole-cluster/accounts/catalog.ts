// The accounts of a simulated PostgreSQL server, and the statements that Coffer and its roles send to it.

import { EPOCH_MS } from "../platform/machine.ts";
import { BACKEND_ID, type Query, type Reply } from "../platform/pg-module.ts";

/** Times are those of the simulation. */
export interface Account {
  readonly password: string;
  readonly validUntilMs: number;
  readonly isLocked: boolean;
  readonly createdMs: number;
}

const WITHOUT_EFFECT = /^(BEGIN|ROLLBACK|SET |LOCK TABLE|SELECT (1$|pg_sleep|pg_advisory|set_config))/;
const CHANGE = /^(CREATE|ALTER|DROP) ROLE (IF EXISTS )?"([^"]+)"(.*)/;

export function newAccount(password: string, createdMs = 0): Account {
  return { password, validUntilMs: Number.POSITIVE_INFINITY, isLocked: false, createdMs };
}

export function changesAccounts({ text }: Query): boolean {
  return /^(CREATE|ALTER|DROP) ROLE/m.test(text);
}

export class Catalog {
  accounts = new Map<string, Account>();

  /** @param password absent: the account's own */
  admits(name: string, nowMs: number, password?: string): boolean {
    const account = this.accounts.get(name);
    if (!account || account.isLocked || nowMs > account.validUntilMs) return false;
    return password === undefined || password === account.password;
  }

  /** @throws Error for a statement that is not simulated */
  execute({ text, values: [name = ""] }: Query, nowMs: number): Reply {
    if (text.includes("FROM pg_roles WHERE rolname")) return { rows: [{ found: this.accounts.has(name) }] };
    if (text.includes("pg_backend_pid()")) return { rows: [{ pid: BACKEND_ID }] };
    // No account has privileges.
    if (text.includes("pg_shdepend")) return {};
    const draft = new Map(this.accounts);
    for (const statement of text.split("\n;\n").map((one) => one.trim())) {
      if (statement === "COMMIT") this.accounts = new Map(draft);
      else if (!WITHOUT_EFFECT.test(statement)) {
        const error = change(draft, statement, nowMs);
        if (error) return { error };
      }
    }
    return {};
  }
}

function change(accounts: Map<string, Account>, statement: string, nowMs: number): Reply["error"] {
  if (statement.startsWith("GRANT missing"))
    return { code: "42704", message: 'role "missing" does not exist' };
  const [, verb, mayBeAbsent, name, options = ""] = CHANGE.exec(statement) ?? [];
  if (name === undefined) throw new Error(`the statement ${statement} is not simulated`);
  const known = accounts.get(name);
  if (verb === "CREATE" && known)
    return { code: "42710", message: `role "${name}" already exists`, routine: "CreateRole" };
  if (verb !== "CREATE" && !known && !mayBeAbsent)
    return { code: "42704", message: `role "${name}" does not exist` };
  if (verb === "DROP") accounts.delete(name);
  else accounts.set(name, withOptions(known ?? newAccount("", nowMs), options));
  return undefined;
}

function withOptions(account: Account, options: string): Account {
  const [, password = account.password] = /PASSWORD (?:NULL|'(.*?)')/.exec(options) ?? [];
  const [, until] = /VALID UNTIL '(.*?)'/.exec(options) ?? [];
  return {
    ...account,
    password: options.includes("PASSWORD NULL") ? "" : password,
    validUntilMs: until ? Date.parse(until) - EPOCH_MS : account.validUntilMs,
    isLocked: account.isLocked || options.includes("NOLOGIN"),
  };
}

// Manages accounts with the role's statements, or else the database's default ones.
import { afterFirstStep } from "#sdk/framework/server-api.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { fillEach, type StatementValues } from "../statements/fill-statement.ts";
import type { SqlSyntax } from "../statements/sql-text.ts";
import {
  type AccountOrigin,
  type CredentialUpdate,
  type CredentialValues,
  type Extension,
  expirationText,
  type NewAccount,
  rolledBack,
  type Session,
} from "./plugin.ts";

interface UsualStatements {
  readonly syntax: SqlSyntax;
  readonly create?: readonly string[];
  readonly lock?: readonly string[];
  readonly drop?: readonly string[];
  readonly setPassword: readonly string[];
  /** For accounts that log in with a key. */
  readonly setKey?: readonly string[];
  readonly extend?: readonly string[];
}

export abstract class StatementSession implements Session {
  readonly #usual: UsualStatements;

  constructor(usual: UsualStatements) {
    this.#usual = usual;
  }

  abstract exists(username: string): Promise<boolean | "unknown">;

  /** @param secret that messages must not contain */
  protected abstract execute(field: string, statements: readonly string[], secret: string): Promise<void>;

  async create(account: NewAccount): Promise<void> {
    const { username, credential, statements, rollbackStatements, untilWallMs } = account;
    const { create = [], drop = [] } = this.#usual;
    const values = { ...this.valuesOf(username, credential), expiration: this.expirationOf(untilWallMs) };
    try {
      await this.run("creation_statements", orUsual(statements, create), values);
    } catch (error) {
      if (!(error instanceof RejectedCallError) || error.rejection !== "half done") throw error;
      const rollback = orUsual(rollbackStatements, drop);
      throw await rolledBack(error, () => this.run("rollback_statements", rollback, this.valuesOf(username)));
    }
  }

  async lock(username: string, _origin?: AccountOrigin): Promise<boolean> {
    const { lock = [] } = this.#usual;
    await this.run("revocation_statements", lock, this.valuesOf(username));
    return lock.length > 0;
  }

  async drop(username: string, statements: readonly string[]): Promise<"absent" | undefined> {
    const { drop = [] } = this.#usual;
    await this.run("revocation_statements", orUsual(statements, drop), this.valuesOf(username));
    return undefined;
  }

  async setCredential({
    username,
    credential,
    statements,
  }: CredentialUpdate): Promise<"verified" | undefined> {
    const { setPassword, setKey = setPassword } = this.#usual;
    const usual = "public_key" in credential ? setKey : setPassword;
    await this.run("rotation_statements", orUsual(statements, usual), this.valuesOf(username, credential));
    return undefined;
  }

  /** Where accounts have no expiration time, this only executes statements of the role. */
  async extend({ username, statements, untilWallMs }: Extension): Promise<void> {
    const { extend = [] } = this.#usual;
    const values = { ...this.valuesOf(username), expiration: this.expirationOf(untilWallMs) };
    await this.run("renew_statements", orUsual(statements, extend), values);
  }

  protected valuesOf(username: string, credential?: CredentialValues): StatementValues {
    return { name: username, username, ...credential };
  }

  protected expirationOf(untilWallMs: number): string {
    return expirationText(untilWallMs);
  }

  protected async run(field: string, statements: readonly string[], values: StatementValues): Promise<void> {
    const filled = statements.flatMap((statement) => fillEach(statement, values, this.#usual.syntax));
    if (filled.length > 0) await this.execute(field, filled, values.password ?? "");
  }
}

function orUsual(statements: readonly string[], usual: readonly string[]): readonly string[] {
  return statements.length > 0 ? statements : usual;
}

/** For databases that do not roll back earlier statements after a failure. */
export async function oneByOne(
  statements: readonly string[],
  execute: (statement: string) => Promise<unknown>,
): Promise<void> {
  for (const [at, statement] of statements.entries())
    await (at > 0 ? afterFirstStep(() => execute(statement)) : execute(statement));
}

// Accounts of Redis and Valkey (https://redis.io/docs/latest/operate/oss_and_stack/management/security/acl/).
import type { Redis } from "ioredis";
import { afterFirstStep } from "#sdk/framework/server-api.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import {
  type CredentialUpdate,
  type NewAccount,
  passwordOf,
  rolledBack,
  type Session,
  unknownOutcome,
  withoutSecrets,
} from "../plugin.ts";

/** As in Vault: every key may be read. */
const DEFAULT_RULES = ["~*", "+@read"];
/** Replies to a command that was not executed. Proxies also begin their own errors with ERR. */
const REJECTED =
  /^(?:NOPERM|NOAUTH|READONLY|OOM|MISCONF|WRONGTYPE|ERR (?:Error in ACL|unknown (?:sub)?command|wrong number|syntax|Usernames|Unmatched|The 'default'))/i;

export class RedisSession implements Session {
  readonly #redis: Redis;
  readonly #persist: readonly string[] | undefined;

  constructor(redis: Redis, persist: readonly string[] | undefined) {
    this.#redis = redis;
    this.#persist = persist;
  }

  /** One command creates the whole account. Only saving it to disk may fail afterwards. */
  async create({ username, credential, statements, rollbackStatements }: NewAccount): Promise<void> {
    const password = passwordOf(credential, "redis");
    if (await this.exists(username))
      throw new RejectedCallError("taken", `the user ${JSON.stringify(username)} already exists`);
    const rules =
      statements.length > 0 ? statements.flatMap((rule) => rule.trim().split(/\s+/)) : DEFAULT_RULES;
    const command = ["ACL", "SETUSER", username, "ON", `>${password}`, ...rules];
    await this.#call("creation_statements", command, password);
    try {
      await this.#keep();
    } catch (error) {
      if (!(error instanceof RejectedCallError)) throw error;
      throw await rolledBack(error, () => this.#rollBack(username, rollbackStatements));
    }
  }

  async exists(username: string): Promise<boolean> {
    const found = await this.#call("username", ["ACL", "GETUSER", username], "");
    return found !== null;
  }

  async names(): Promise<readonly string[]> {
    return (await this.#call("username", ["ACL", "USERS"], "")) as string[];
  }

  /** There is no `lock`, because SETUSER would create a user again that another call has just deleted. */
  async drop(username: string): Promise<void> {
    await this.#call("revocation", ["ACL", "DELUSER", username], "").catch(async (error: unknown) => {
      if (error instanceof RejectedCallError) await this.#disable(username).catch(() => {});
      throw error;
    });
    try {
      await this.#keep();
    } catch (error) {
      throw error instanceof RejectedCallError ? new RejectedCallError("not kept", error.message) : error;
    }
  }

  async setCredential({ username, credential }: CredentialUpdate): Promise<void> {
    const password = passwordOf(credential, "redis");
    if (!(await this.exists(username)))
      throw new RejectedCallError("refused", `username: the user ${JSON.stringify(username)} does not exist`);
    await this.#call("rotation", ["ACL", "SETUSER", username, "RESETPASS", `>${password}`], password);
    await this.#keep();
  }

  /** Accounts have no expiration time in Redis. */
  async extend(): Promise<void> {}

  /** Open sessions lose their commands too. */
  async #disable(username: string): Promise<void> {
    if (!(await this.exists(username))) return;
    await this.#call("revocation", ["ACL", "SETUSER", username, "OFF", "-@all"], "");
    await this.#keep();
  }

  async #keep(): Promise<void> {
    const command = this.#persist;
    if (command) await afterFirstStep(() => this.#call("persistence_mode", command, ""));
  }

  /** Statements are commands, such as `DEL app:{{name}}`; the account itself is dropped in any case. */
  async #rollBack(username: string, statements: readonly string[]): Promise<void> {
    for (const statement of statements) {
      const words = statement.trim().split(/\s+/);
      const command = words.map((word) => word.replaceAll(/\{\{(?:user)?name\}\}/g, () => username));
      await this.#call("rollback_statements", command, "");
    }
    await this.#call("rollback_statements", ["ACL", "DELUSER", username], "");
  }

  async #call(field: string, [name = "", ...rest]: readonly string[], secret: string): Promise<unknown> {
    try {
      return await this.#redis.call(name, ...rest);
    } catch (error) {
      if (!(error instanceof Error) || error.name !== "ReplyError") throw error;
      const report = `${field}: the server reports: ${withoutSecrets(error.message, [secret])}`;
      // After a failed save, the change counts as applied in any case.
      const isRejected = field === "persistence_mode" || REJECTED.test(error.message);
      throw isRejected ? new RejectedCallError("refused", report) : unknownOutcome(report);
    }
  }
}

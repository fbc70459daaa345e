// A model of a server with accounts, for tests of effects: it answers at once unless a test says otherwise.
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";

/** The methods that the engine of accounts needs of its server. */
export interface AccountsPort {
  create(name: string, password: string, untilWallMs: number): Promise<void>;
  has(name: string): Promise<boolean>;
  drop(name: string): Promise<void>;
  extend(name: string, untilWallMs: number): Promise<void>;
  setPassword(name: string, password: string): Promise<void>;
}

/** `stumbles`: rejects after it has executed what it was asked for. */
export type ServerMood = "well" | "refuses" | "stumbles" | "unreachable" | "silent";

export class AccountServer implements AccountsPort {
  /** Passwords by account. */
  readonly accounts = new Map<string, string>();
  readonly statements: string[] = [];
  mood: ServerMood = "well";
  /** Names of accounts about which it never answers. */
  readonly silentAbout = new Set<string>();

  create(name: string, password: string): Promise<void> {
    return this.#execute(`create ${name}`, () => {
      if (this.accounts.has(name)) throw new RejectedCallError("taken", `account "${name}" already exists`);
      this.accounts.set(name, password);
    });
  }

  has(name: string): Promise<boolean> {
    return this.#execute(`look ${name}`, () => this.accounts.has(name));
  }

  drop(name: string): Promise<void> {
    return this.#execute(`drop ${name}`, () => {
      if (!this.accounts.delete(name))
        throw new RejectedCallError("refused", `account "${name}" does not exist`);
    });
  }

  extend(name: string): Promise<void> {
    return this.#execute(`extend ${name}`, () => {});
  }

  setPassword(name: string, password: string): Promise<void> {
    return this.#execute(`alter ${name}`, () => {
      if (!this.accounts.has(name))
        throw new RejectedCallError("refused", `account "${name}" does not exist`);
      this.accounts.set(name, password);
    });
  }

  async #execute<T>(statement: string, run: () => T): Promise<T> {
    if (this.mood === "unreachable") throw new EgressError("unreachable", "the server cannot be reached");
    if (this.silentAbout.has(statement.slice(statement.indexOf(" ") + 1)))
      throw new EgressError("unusable answer", "the server answers 500");
    this.statements.push(statement);
    if (this.mood === "silent") return new Promise(() => {});
    if (this.mood === "refuses")
      throw new RejectedCallError("refused", "permission denied to change accounts");
    const result = run();
    if (this.mood === "stumbles") throw new RejectedCallError("half done", "the second statement is refused");
    return result;
  }
}

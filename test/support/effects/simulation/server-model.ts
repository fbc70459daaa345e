// A model of a server with accounts in virtual time. A statement may be slow or get lost; one whose response never comes may be executed
// late, or twice. Up to a minute later, since machines pause.
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import type { TestClock } from "#test/core-harness/test-clock.ts";
import type { AccountsPort } from "../account-server.ts";

/** The process of a node. From its end on it sends nothing, and hears nothing. */
export interface NodeProcess {
  readonly name: string;
  isDead: boolean;
}

export interface Account {
  password: string;
  untilWallMs: number;
}

interface Execution {
  atMs: number;
  run(): void;
}

const NEVER = new Promise<never>(() => {});
const LATEST_MS = 50_000;
const PROMPT_MS = 100;

export interface ServerModelOptions {
  clock: TestClock;
  hasHistory: boolean;
  random: { below(limit: number): number };
  /** Called before each thing that happens here. */
  onStep(what: string): void;
}

export class ServerModel {
  readonly accounts = new Map<string, Account>();
  /** Creations that were sent, by the first part of the account's name. */
  readonly creations = new Map<string, number>();
  /** Creations whose name was taken, and whose sender knew that before anybody had to look for the account. */
  readonly rejections = new Map<string, number>();
  readonly #history = new Set<string>();
  readonly #checks = new Map<string, number>();
  /** Accounts dropped long after the request, when the name may belong to a new lease. */
  readonly lateDrops = new Set<string>();
  /** Accounts of which a statement got no response: it may have been executed, or may be later. */
  readonly doubtful = new Set<string>();
  readonly senders = new Set<string>();
  /** Nothing gets lost, and answers come at once. */
  isCalm = false;
  isAway = false;
  isRejecting = false;
  /** Statements that are sent now get no response, and are executed as late as can be. */
  isLosing = false;
  readonly #options: ServerModelOptions;
  #due: Execution[] = [];

  constructor(options: ServerModelOptions) {
    this.#options = options;
  }

  /** When something happens next, by the monotonic clock. */
  get nextMs(): number {
    return Math.min(...this.#due.map(({ atMs }) => atMs));
  }

  /** Executes what is due. */
  turn(): void {
    const nowMs = this.#options.clock.monotonicMs();
    const due = this.#due.filter(({ atMs }) => atMs <= nowMs).sort((a, b) => a.atMs - b.atMs);
    this.#due = this.#due.filter(({ atMs }) => atMs > nowMs);
    for (const { run } of due) run();
  }

  connect(process: NodeProcess): AccountsPort {
    const send = <T>(what: string, run: () => T): Promise<T> => this.#send(process, what, run);
    const known = (name: string): Account => {
      const account = this.accounts.get(name);
      if (!account) throw new RejectedCallError("refused", `account "${name}" does not exist`);
      return account;
    };
    return {
      create: async (name, password, untilWallMs, signal) => {
        const marker = name.split("-")[1] ?? name;
        if (!process.isDead && !this.isAway)
          this.creations.set(marker, (this.creations.get(marker) ?? 0) + 1);
        const looks = this.#checks.get(name);
        try {
          await send(`create ${name}`, () => {
            if (this.accounts.has(name))
              throw new RejectedCallError("taken", `account "${name}" already exists`);
            this.accounts.set(name, { password, untilWallMs });
            this.#rejectTheRest();
          });
        } catch (error) {
          const isTaken = error instanceof RejectedCallError && error.rejection === "taken";
          const isHeard = !signal?.aborted && looks === this.#checks.get(name);
          if (isTaken && isHeard) this.rejections.set(name, (this.rejections.get(name) ?? 0) + 1);
          throw error;
        }
      },
      has: (name) => {
        this.#checks.set(name, (this.#checks.get(name) ?? 0) + 1);
        return send(`look ${name}`, () => this.accounts.has(name));
      },
      drop: (name) => {
        const sentMs = this.#options.clock.monotonicMs();
        return send(`drop ${name}`, () => {
          known(name);
          if (this.#options.clock.monotonicMs() - sentMs > PROMPT_MS) this.lateDrops.add(name);
          this.accounts.delete(name);
        });
      },
      extend: (name, untilWallMs) =>
        send(`extend ${name}`, () => {
          known(name).untilWallMs = untilWallMs;
        }),
      setPassword: (name, password) =>
        send(`alter ${name}`, () => {
          if (this.#history.has(password))
            throw new RejectedCallError("refused", "the password is in the history");
          if (this.#options.hasHistory) this.#history.add(password);
          known(name).password = password;
          this.#rejectTheRest();
        }),
    };
  }

  /** Now and then a role has a further statement, which is rejected. */
  #rejectTheRest(): void {
    if (!this.isCalm && this.#options.random.below(25) === 0) {
      throw new RejectedCallError("half done", "the second statement is refused");
    }
  }

  #send<T>(process: NodeProcess, what: string, run: () => T): Promise<T> {
    if (process.isDead) return NEVER;
    this.#options.onStep(`send ${what}`);
    if (process.isDead) return NEVER;
    if (this.isAway) return Promise.reject(new EgressError("unreachable", "the server is away"));
    this.senders.add(process.name);
    const { random, clock } = this.#options;
    const isRejected = this.isRejecting;
    const execute = (): T => {
      this.#options.onStep(`execute ${what}`);
      if (isRejected) throw new RejectedCallError("refused", "the server is read-only");
      return run();
    };
    const [, name = ""] = what.split(" ");
    if (this.isLosing) {
      this.doubtful.add(name);
      this.#at(clock.monotonicMs() + LATEST_MS - random.below(10_000), () => ignore(execute));
      return NEVER;
    }
    const fate = this.isCalm ? 0 : random.below(100);
    const nowMs = clock.monotonicMs();
    if (fate < 80) {
      const response = Promise.withResolvers<T>();
      const slowMs = fate < 70 ? random.below(20) : random.below(25_000);
      this.#at(nowMs + 1 + slowMs, () => this.#respond(process, response, execute));
      return response.promise;
    }
    this.doubtful.add(name);
    // No response: executed never, late, or twice.
    if (fate >= 85) this.#at(nowMs + 1 + random.below(fate < 92 ? 10 : LATEST_MS), () => ignore(execute));
    if (fate >= 97) this.#at(nowMs + 1 + random.below(LATEST_MS), () => ignore(execute));
    return NEVER;
  }

  /** Answers travel, so they may come in another order than the statements were executed in. */
  #respond<T>(process: NodeProcess, { resolve, reject }: PromiseWithResolvers<T>, execute: () => T): void {
    const deliver = this.#executed(execute, { resolve, reject });
    const { clock, random, onStep } = this.#options;
    this.#at(clock.monotonicMs() + random.below(20), () => {
      onStep("answer");
      if (!process.isDead) deliver();
    });
  }

  #executed<T>(execute: () => T, { resolve, reject }: Omit<PromiseWithResolvers<T>, "promise">): () => void {
    try {
      const value = execute();
      return () => resolve(value);
    } catch (error) {
      return () => reject(error);
    }
  }

  #at(atMs: number, run: () => void): void {
    this.#due.push({ atMs, run });
  }
}

function ignore(execute: () => unknown): void {
  try {
    execute();
  } catch (error) {
    if (!(error instanceof RejectedCallError)) throw error;
  }
}

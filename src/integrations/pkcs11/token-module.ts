// Runs a PKCS#11 module in a child process that starts on demand, exits when idle, and is killed if it hangs.
import { fileURLToPath } from "node:url";
import { type ChildProcess, spawnNode } from "#lib/process/spawn-child.ts";
import {
  type HsmRequest,
  LibraryError,
  type OperationName,
  type RequestMessage,
  type ResponseMessage,
  type ResponseOf,
  TokenError,
} from "./token-work.ts";

export interface TokenModuleOptions {
  /** What `serve-module.ts` serves; its only argument is the library. */
  readonly program: URL;
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Timeout of one request. Default: 20 s. */
  readonly responseMs?: number;
  /** Default: 5 minutes. */
  readonly idleMs?: number;
}

const RESPONSE_MS = 20_000;
/** For devices that generate a 4096-bit RSA key. */
const MAKE_MS = 120_000;
/** The process loads Node and the library, which may have to find its device in the network. */
const START_MS = 20_000;
const IDLE_MS = 300_000;
/** Coffer's variables and those that affect Node's startup. Any other may be the vendor's. */
const NOT_INHERITED = /^(VAULT|BAO|COFFER|NODE)_/;
/** Preloaded for the server (bin/coffer). Vendors have tried their libraries with the system's own malloc. */
const FOR_SERVERS = /\/libjemalloc\.so/;
const SERVED_BY = ["--disable-warning=ExperimentalWarning", "--max-old-space-size=64"];

interface Waiting {
  readonly limitMs: number;
  readonly pinRound: number;
  resolve(value: unknown): void;
  reject(error: Error): void;
}

export class TokenModule {
  readonly #library: string;
  readonly #options: TokenModuleOptions;
  /** In request order, in which the process responds. */
  readonly #waiting = new Map<number, Waiting>();
  readonly #rejectedPins = new Set<string>();
  #suspectPins: readonly string[] = [];
  #pinRound = 0;
  #child: ChildProcess | undefined;
  #questions = 0;
  #timer: NodeJS.Timeout | undefined;

  constructor(library: string, options: TokenModuleOptions) {
    this.#library = library;
    this.#options = options;
  }

  /** @throws TokenError */
  ask<K extends OperationName>(question: HsmRequest<K>): Promise<ResponseOf<K>> {
    const { responseMs = RESPONSE_MS } = this.#options;
    const isNew = this.#child === undefined;
    this.#child ??= this.#start();
    const child = this.#child;
    const id = ++this.#questions;
    const limitMs = (question.operation === "make" ? MAKE_MS : responseMs) + (isNew ? START_MS : 0);
    return new Promise((resolve, reject) => {
      const pinRound = this.#pinRound;
      this.#waiting.set(id, { limitMs, pinRound, resolve: resolve as Waiting["resolve"], reject });
      const message: RequestMessage = {
        ...question,
        id,
        pinRound,
        rejectedPins: [...this.#rejectedPins],
        suspectPins: this.#suspectPins,
      };
      // A process that has just exited is reported by its exit event.
      child.send(message, () => {});
      if (this.#waiting.size === 1) this.#watch();
    });
  }

  /** Allows each rejected PIN one more try. Only for an operator's action, since tokens lock. */
  retryRejectedPins(): void {
    this.#rejectedPins.clear();
    this.#pinRound++;
  }

  /** Lets the library log out. */
  close(): void {
    clearTimeout(this.#timer);
    const child = this.#child;
    if (child?.connected) child.disconnect();
    this.#ended(child, "was stopped");
  }

  #start(): ChildProcess {
    const environment = Object.entries(this.#options.environment).filter(
      ([name, value = ""]) => !NOT_INHERITED.test(name) && !FOR_SERVERS.test(value),
    );
    const args = [...SERVED_BY, fileURLToPath(this.#options.program), this.#library];
    const child = spawnNode(args, {
      env: Object.fromEntries(environment),
      stdio: ["ignore", "ignore", "ignore", "ipc"],
      serialization: "advanced",
    });
    child.on("message", (response: ResponseMessage) => this.#settle(response));
    child.on("error", (error) => this.#ended(child, `cannot run: ${error.message}`));
    child.on("exit", (code, signal) => this.#ended(child, `exited with ${signal ?? `code ${code}`}`));
    // A waiting caller's timer keeps this process alive.
    child.unref();
    child.channel?.unref();
    return child;
  }

  #settle(response: ResponseMessage): void {
    const waiting = this.#waiting.get(response.id);
    this.#waiting.delete(response.id);
    this.#watch();
    this.#suspectPins = response.suspectPins;
    if ("value" in response) {
      waiting?.resolve(response.value);
      return;
    }
    if (response.rejectedPin !== undefined && waiting?.pinRound === this.#pinRound)
      this.#rejectedPins.add(response.rejectedPin);
    // Some libraries see a reconnected token only in a new process.
    if (response.failure === "away" && this.#waiting.size === 0) this.close();
    waiting?.reject(new TokenError(response.failure, response.message));
  }

  /** A request's timeout starts when the previous one completes. */
  #watch(): void {
    clearTimeout(this.#timer);
    const [first] = this.#waiting.values();
    const child = this.#child;
    if (first) {
      this.#timer = setTimeout(() => {
        child?.kill("SIGKILL");
        this.#ended(child, `did not respond within ${first.limitMs / 1000} s`);
      }, first.limitMs);
    } else this.#timer = setTimeout(() => this.close(), this.#options.idleMs ?? IDLE_MS).unref();
  }

  /** @param how completes "the PKCS#11 library …" */
  #ended(child: ChildProcess | undefined, how: string): void {
    if (child === undefined || this.#child !== child) return;
    this.#child = undefined;
    clearTimeout(this.#timer);
    const all = [...this.#waiting.values()];
    this.#waiting.clear();
    for (const { reject } of all) reject(new LibraryError(`the PKCS#11 library ${this.#library} ${how}`));
  }
}

/** All modules of this thread, by their libraries. */
export class TokenModules {
  readonly #options: TokenModuleOptions;
  readonly #modules = new Map<string, TokenModule>();
  #pinRound = 0;

  constructor(options: TokenModuleOptions) {
    this.#options = options;
  }

  /** @throws TokenError */
  ask<K extends OperationName>(library: string, question: HsmRequest<K>): Promise<ResponseOf<K>> {
    const module = this.#modules.get(library) ?? new TokenModule(library, this.#options);
    this.#modules.set(library, module);
    return module.ask(question);
  }

  /** Changes with each call of `retryRejectedPins`. */
  get pinRound(): number {
    return this.#pinRound;
  }

  retryRejectedPins(): void {
    this.#pinRound++;
    for (const module of this.#modules.values()) module.retryRejectedPins();
  }

  close(): void {
    for (const module of this.#modules.values()) module.close();
  }
}

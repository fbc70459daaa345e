// The package `pg` on simulated sockets. Logins and statements travel as events instead of PostgreSQL's bytes.
import { EventEmitter } from "node:events";
import type { Socket } from "./socket.ts";
import type { Thread } from "./thread.ts";

export interface Login {
  readonly user: string;
  readonly password: string;
}

export interface Query {
  readonly text: string;
  readonly values: readonly string[];
}

export interface Reply {
  readonly rows?: readonly object[];
  readonly error?: { readonly code: string; readonly message: string; readonly routine?: string };
}

interface ClientOptions {
  readonly user: string;
  readonly connectionTimeoutMillis: number;
  password(): string;
  stream(): Socket;
}

/** The ID of every session's server process. */
export const BACKEND_ID = 1;

export function pgModuleOf(thread: Thread) {
  class Client extends EventEmitter {
    readonly connection = new EventEmitter();
    readonly processID = BACKEND_ID;
    readonly #options: ClientOptions;
    readonly #socket: Socket;
    readonly #waiting: PromiseWithResolvers<Reply>[] = [];
    #failure = new Error("Connection terminated unexpectedly");

    constructor(options: ClientOptions) {
      super();
      this.#options = options;
      this.#socket = options.stream().resume();
      this.#socket.on("reply", (reply: Reply) => this.#waiting.shift()?.resolve(reply));
      this.#socket.on("error", (error) => {
        this.#failure = error;
      });
      this.#socket.on("close", () => {
        for (const { reject } of this.#waiting.splice(0)) reject(this.#failure);
      });
    }

    async connect(): Promise<void> {
      const { user, password, connectionTimeoutMillis } = this.#options;
      const late = thread.after(connectionTimeoutMillis, () =>
        this.#socket.destroy(new Error("timeout expired")),
      );
      this.connection.emit("authenticationCleartextPassword");
      await this.#ask("login", { user, password: password() }).finally(() => {
        late.isCancelled = true;
      });
    }

    query(text: string, values: readonly string[] = []): Promise<Reply> {
      return this.#ask("query", { text, values });
    }

    async end(): Promise<void> {
      this.#socket.destroy();
    }

    async #ask(name: string, message: Login | Query): Promise<Reply> {
      if (this.#socket.destroyed) throw this.#failure;
      const reply = Promise.withResolvers<Reply>();
      this.#waiting.push(reply);
      this.#socket.signal(name, message);
      const { rows = [], error } = await reply.promise;
      if (error) throw Object.assign(new Error(error.message), error, { severity: "ERROR" });
      return { rows };
    }
  }
  return { Client };
}

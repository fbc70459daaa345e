// The connections to a SQL store. The drivers' own pools cannot give one deadline to the wait for a
// connection and to its statement, and they reuse connections to a server that has gone silent.
import { DEADLINE_MS } from "./deadline.ts";

export interface SqlDriver<Connection> {
  /**
   * Logs in and sets up the session.
   * @param destroyed must destroy the socket @param lost to be called when the connection breaks
   */
  connect(destroyed: AbortSignal, lost: () => void): Promise<Connection>;
  /** Logs out, so that the server does not log an aborted connection. */
  end(connection: Connection): Promise<void>;
  /** Whether the server rolled the statement back because of a concurrent one. */
  isConflict(error: unknown): boolean;
  /** Absent: no connection is used again after an error. */
  isUsableAfter?(error: unknown): boolean;
}

interface Link<Connection> {
  readonly socket: AbortController;
  /** Absent while it logs in. */
  connection?: Connection;
  idleTimer?: NodeJS.Timeout;
}

interface Call<Connection> {
  isOverdue: boolean;
  /** Resolves the call if it succeeds. */
  perform(connection: Connection): Promise<void>;
  reject(error: unknown): void;
}

const IDLE_MS = 10_000;
const LOGOUT_MS = 500;

export class SqlConnections<Connection> {
  readonly #driver: SqlDriver<Connection>;
  readonly #limit: number;
  /** The links that may be used again. */
  readonly #reusable = new Set<Link<Connection>>();
  readonly #idle = new Set<Link<Connection>>();
  readonly #waiting = new Set<Call<Connection>>();
  readonly #running = new Set<Promise<void>>();
  #isClosed = false;

  constructor(driver: SqlDriver<Connection>, limit: number) {
    this.#driver = driver;
    this.#limit = limit;
  }

  /** @param work repeated after a conflict @throws at the deadline, when `work` may still take effect */
  async run<T>(work: (connection: Connection) => Promise<T>): Promise<T> {
    if (this.#isClosed) throw new Error("the store is closed");
    const { promise, resolve, reject } = Promise.withResolvers<T>();
    const call: Call<Connection> = {
      isOverdue: false,
      perform: (connection) => work(connection).then(resolve),
      reject,
    };
    const timer = setTimeout(() => {
      call.isOverdue = true;
      this.#waiting.delete(call);
      // After a silent failover, each other connection would cost another deadline.
      this.#endIdle();
      reject(timedOut());
    }, DEADLINE_MS);
    this.#waiting.add(call);
    this.#startNext();
    return await promise.finally(() => clearTimeout(timer));
  }

  /** Later calls get new connections. Running calls continue. */
  renew(): void {
    this.#endIdle();
    this.#reusable.clear();
  }

  /** Waits for the calls that were made before. */
  async close(): Promise<void> {
    this.#isClosed = true;
    while (this.#running.size > 0) await Promise.all(this.#running);
    await Promise.all([...this.#idle].map((link) => this.#end(link)));
  }

  #startNext(): void {
    const [call] = this.#waiting;
    if (call === undefined || this.#running.size >= this.#limit) return;
    this.#waiting.delete(call);
    const link = [...this.#idle].at(-1) ?? { socket: new AbortController() };
    this.#forget(link);
    this.#reusable.add(link);
    const running = this.#serve(call, link).finally(() => {
      this.#running.delete(running);
      this.#startNext();
    });
    this.#running.add(running);
  }

  /** A login or statement may outlast a call that has waited, so that a slow server still makes progress. */
  async #serve(call: Call<Connection>, link: Link<Connection>): Promise<void> {
    const { socket } = link;
    try {
      const lost = (): void => {
        // A running statement gets the driver's own error, which says what happened.
        if (this.#idle.has(link)) socket.abort();
        this.#forget(link);
      };
      link.connection ??= await inTime(this.#driver.connect(socket.signal, lost), socket);
      await inTime(this.#perform(call, link.connection), socket);
      this.#keep(link);
    } catch (error) {
      // After most errors, the session's state is unknown, or its server is no longer the primary.
      if (link.connection !== undefined && this.#driver.isUsableAfter?.(error)) this.#keep(link);
      else void this.#end(link);
      call.reject(error);
    }
  }

  async #perform(call: Call<Connection>, connection: Connection): Promise<void> {
    while (!call.isOverdue) {
      try {
        return await call.perform(connection);
      } catch (error) {
        if (!this.#driver.isConflict(error)) throw error;
      }
    }
  }

  #keep(link: Link<Connection>): void {
    const end = (): void => void this.#end(link);
    if (!this.#reusable.has(link)) end();
    else {
      link.idleTimer = setTimeout(end, IDLE_MS);
      this.#idle.add(link);
    }
  }

  #endIdle(): void {
    for (const link of this.#idle) void this.#end(link);
  }

  #forget(link: Link<Connection>): void {
    clearTimeout(link.idleTimer);
    this.#idle.delete(link);
    this.#reusable.delete(link);
  }

  async #end(link: Link<Connection>): Promise<void> {
    const { socket, connection } = link;
    this.#forget(link);
    if (connection !== undefined && !socket.signal.aborted)
      await inTime(this.#driver.end(connection), socket, LOGOUT_MS).catch(() => {});
    socket.abort();
  }
}

/** Destroys the socket if `step` takes too long. */
function inTime<T>(step: Promise<T>, socket: AbortController, ms = DEADLINE_MS): Promise<T> {
  const { promise: late, reject } = Promise.withResolvers<never>();
  const timer = setTimeout(() => {
    reject(timedOut());
    socket.abort();
  }, ms);
  return Promise.race([late, step]).finally(() => clearTimeout(timer));
}

function timedOut(): Error {
  const message = `timeout: the server did not respond within ${DEADLINE_MS / 1000} s`;
  return Object.assign(new Error(message), { code: "TIMEOUT" });
}

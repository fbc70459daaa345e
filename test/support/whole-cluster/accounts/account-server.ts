// A database server on the simulated network. As in PostgreSQL, a statement that waits goes on after its
// client has disconnected.
import { Machine } from "../platform/machine.ts";
import type { Network } from "../platform/network.ts";
import type { Login, Query, Reply } from "../platform/pg-module.ts";
import { Process } from "../platform/process.ts";
import type { Socket } from "../platform/socket.ts";
import type { World } from "../platform/world.ts";
import { Catalog, changesAccounts } from "./catalog.ts";

const ADDRESS = "10.0.2.1";
export const SERVER = `${ADDRESS}:5432`;

/** What happens to a statement that changes an account. */
export interface Fate {
  /** Before it is executed. Infinity: it never is. */
  readonly waitMs?: number;
  /** Between its execution and its response. */
  readonly responseMs?: number;
  /** A proxy closes the connection instead of responding. */
  readonly isLost?: boolean;
  readonly isRejected?: boolean;
}

/** @param client the address of the node */
export type Interceptor = (statement: string, client: string) => Fate | undefined;

export class AccountServer {
  readonly catalog = new Catalog();
  /** Each sees every change when it arrives. The first fate counts. */
  readonly interceptors = new Set<Interceptor>();
  /** Called after each change that has succeeded. */
  onChange: (statement: string, receivedMs: number) => void = () => {};
  /** `LOCK TABLE` waits for it. */
  migration: Promise<unknown> = Promise.resolve();
  readonly #world: World;
  readonly #sockets = new Set<Socket>();
  #outages = 0;

  constructor(network: Network) {
    this.#world = network.world;
    const thread = new Process(new Machine(network, "database", ADDRESS)).main;
    thread.onEnd = (error) => network.world.fail(error);
    network.listeners.set(SERVER, [{ thread, isShared: false, accept: (socket) => this.#accept(socket) }]);
  }

  admits(name: string, password?: string): boolean {
    return this.catalog.admits(name, this.#world.nowMs, password);
  }

  /** Closes all connections, also new ones, until `outage` has ended. */
  async beDown(outage: Promise<unknown>): Promise<void> {
    this.#outages++;
    for (const socket of this.#sockets) socket.destroy();
    await outage;
    this.#outages--;
  }

  #accept(socket: Socket): void {
    this.#sockets.add(socket.resume());
    socket.on("close", () => this.#sockets.delete(socket));
    for (const event of ["end", "error"]) socket.on(event, () => socket.destroy());
    socket.on("query", (query: Query) => this.#run(socket, query).catch((error) => this.#world.fail(error)));
    socket.on("login", ({ user, password }: Login) => {
      if (this.#outages > 0) socket.destroy();
      const error = { code: "28P01", message: `password authentication failed for user "${user}"` };
      socket.signal("reply", this.admits(user, password) ? {} : { error });
    });
  }

  async #run(socket: Socket, query: Query): Promise<void> {
    const world = this.#world;
    if (!changesAccounts(query)) return socket.signal("reply", this.catalog.execute(query, world.nowMs));
    const receivedMs = world.nowMs;
    const fates = [...this.interceptors].map((intercept) => intercept(query.text, socket.remoteAddress));
    const { waitMs = 0, responseMs = 0, isLost, isRejected } = fates.find(Boolean) ?? {};
    if (isLost) socket.destroy();
    if (!Number.isFinite(waitMs)) return;
    await world.sleep(waitMs + 1000 * Number(/pg_sleep\((\d+)\)/.exec(query.text)?.[1] ?? 0));
    if (query.text.includes("LOCK TABLE")) await this.migration;
    const reply: Reply = isRejected
      ? { error: { code: "42501", message: "permission denied" } }
      : this.catalog.execute(query, world.nowMs);
    const changes = query.text.match(/^(CREATE|ALTER|DROP) ROLE.*/gm)?.join("; ");
    const age = `${Math.round(world.nowMs - receivedMs)} ms${isLost ? ", no response" : ""}`;
    world.note(
      `  database | ${socket.remoteAddress}: ${changes} → ${reply.error?.message ?? "done"} (${age})`,
    );
    if (!reply.error) this.onChange(query.text, receivedMs);
    await world.sleep(responseMs);
    socket.signal("reply", reply);
  }
}

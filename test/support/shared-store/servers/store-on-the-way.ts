// A store and the way to it. The nodes know the near end of the way only, so that it can be slow, silent, or lose what the store says.
import { setTimeout as delay } from "node:timers/promises";
import { Gate } from "#apps/chaos/local/network/gate.ts";
import { Link } from "#apps/chaos/local/network/link.ts";
import { freePort } from "../../server/free-port.ts";
import type { StoreServer } from "./store-server.ts";
import { STORES, type StoreName } from "./store-servers.ts";

export class StoreOnTheWay implements AsyncDisposable {
  readonly name: StoreName;
  readonly server: StoreServer;
  /** The block of every node's configuration. */
  readonly storage: string;
  readonly #requests = new Link();
  readonly #responses = new Link();
  readonly #gate: Gate;

  private constructor(name: StoreName, server: StoreServer, port: number) {
    this.name = name;
    this.server = server;
    this.storage = server.storage(port);
    const linksOf = () => [this.#requests, this.#responses] as const;
    this.#gate = new Gate({ port, targetPort: server.port, linksOf });
    this.#gate.open();
  }

  static async start(name: StoreName): Promise<StoreOnTheWay> {
    const server = await STORES[name].start();
    return new StoreOnTheWay(name, server, await freePort());
  }

  /** Every connection ends, and none is taken. */
  reject(): void {
    this.#gate.close();
  }

  /** Nothing arrives, and nobody is told so. */
  silence(): void {
    this.#requests.cut();
    this.#responses.cut();
  }

  slowDown(byMs: number): void {
    this.#requests.delayMs = byMs / 2;
    this.#responses.delayMs = byMs / 2;
  }

  /** The store does what it is asked for some time; then its responses and the connections are lost. */
  async loseResponses(forMs: number): Promise<void> {
    this.#responses.cut();
    await delay(forMs);
    this.#gate.close();
    this.heal();
  }

  heal(): void {
    this.#requests.heal();
    this.#responses.heal();
    this.#gate.open();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#gate.close();
    await this.server[Symbol.asyncDispose]();
  }
}

// A TCP proxy in front of a store, which can be slow or silent, lose responses, and fail over.
import type { Socket } from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { Gate } from "#apps/chaos/local/network/gate.ts";
import { Link } from "#apps/chaos/local/network/link.ts";
import { freePort } from "../../server/free-port.ts";

export class StoreProxy implements Disposable {
  readonly port: number;
  readonly #gate: Gate;
  readonly #clients = new Set<Socket>();
  #requests = new Link();
  #responses = new Link();

  private constructor(port: number, targetPort: number) {
    this.port = port;
    const linksOf = (client: Socket) => {
      const forget = () => this.#clients.delete(client);
      this.#clients.add(client.once("end", forget).once("close", forget));
      return [this.#requests, this.#responses] as const;
    };
    this.#gate = new Gate({ port, targetPort, linksOf });
    this.#gate.open();
  }

  static async to(targetPort: number): Promise<StoreProxy> {
    return new StoreProxy(await freePort(), targetPort);
  }

  /** The connections that their clients have not closed. */
  get clients(): ReadonlySet<Socket> {
    return this.#clients;
  }

  /** Closes all connections, and accepts no new ones. */
  reject(): void {
    this.#gate.close();
  }

  /** Nothing arrives in either direction until `heal`. */
  silence(): void {
    this.#requests.cut();
    this.#responses.cut();
  }

  /** The store executes requests, but its responses are held until `heal`. */
  stall(): void {
    this.#responses.cut();
  }

  /** New connections work. The open ones never receive anything again, although their requests may arrive. */
  failOverSilently(): void {
    this.#responses.cut();
    this.#requests.heal();
    this.#requests = new Link();
    this.#responses = new Link();
  }

  slowDown(byMs: number): void {
    this.#requests.delayMs = byMs / 2;
    this.#responses.delayMs = byMs / 2;
  }

  /** Stalls for some time. Then the responses and the connections are lost. */
  async loseResponses(forMs: number): Promise<void> {
    this.stall();
    await delay(forMs);
    this.reject();
    this.heal();
  }

  heal(): void {
    this.#requests.heal();
    this.#responses.heal();
    this.#gate.open();
  }

  [Symbol.dispose](): void {
    this.#gate.close();
  }
}

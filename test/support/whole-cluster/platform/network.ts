// The links between simulated machines, and the ports on which they listen.
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import type { Machine } from "./machine.ts";
import type { Socket } from "./socket.ts";
import type { Thread } from "./thread.ts";
import type { World } from "./world.ts";

export interface Listener {
  readonly thread: Thread;
  readonly isShared: boolean;
  accept(socket: Socket): void;
}

export class Network {
  readonly world: World;
  readonly machines = new Map<string, Machine>();
  /** By `address:port`. */
  readonly listeners = new Map<string, Listener[]>();
  /** All that were ever opened, and the parsers that Node's HTTP server has given them. */
  readonly sockets: Socket[] = [];
  readonly parsers = new Set<object>();
  readonly random: SeededRandom;
  /** One way, on average. */
  latencyMs = 0.5;
  /** How many faults block each direction of a link. */
  readonly #cuts = new Map<string, number>();
  readonly #delaysMs = new Map<string, number>();
  #ports = 32_768;

  constructor(world: World) {
    this.world = world;
    this.random = world.random("network");
  }

  /** Node keeps parsers that are in use or in its pool, and they would keep the whole simulation in memory. */
  close(): void {
    for (const parser of this.parsers) Reflect.deleteProperty(parser, "execute");
    for (const parser of new Set(this.sockets.flatMap((socket) => Reflect.get(socket, "parser") ?? []))) {
      parser.close();
      // An earlier simulation that used this parser still refers to it, and the program keeps its first one.
      for (const key of Reflect.ownKeys(parser)) Reflect.deleteProperty(parser, key);
    }
  }

  freePort(): number {
    return this.#ports++;
  }

  /** Packets from one machine to the other, or to one of its ports, are lost. @returns a function that ends this */
  cut(from: Machine, to: Machine, port?: number): () => void {
    return raise(this.#cuts, linkOf(from, to) + (port === undefined ? "" : `:${port}`), 1);
  }

  /** @returns a function that ends this */
  delay(from: Machine, to: Machine, ms: number): () => void {
    return raise(this.#delaysMs, linkOf(from, to), ms);
  }

  carries(from: Machine, to: Machine, port: number): boolean {
    const link = linkOf(from, to);
    return to.hasPower && !this.#cuts.get(link) && !this.#cuts.get(`${link}:${port}`);
  }

  travelMs(from: Machine, to: Machine): number {
    const usualMs = from === to ? 0.02 : this.latencyMs + (this.#delaysMs.get(linkOf(from, to)) ?? 0);
    return usualMs * (0.5 + this.random.next() / 2 ** 32);
  }
}

function linkOf(from: Machine, to: Machine): string {
  return `${from.name}>${to.name}`;
}

function raise(amounts: Map<string, number>, link: string, by: number): () => void {
  amounts.set(link, (amounts.get(link) ?? 0) + by);
  return () => amounts.set(link, (amounts.get(link) ?? 0) - by);
}

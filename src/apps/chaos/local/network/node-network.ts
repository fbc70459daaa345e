// The network between local nodes. Each pair has a link in each direction that can be cut or slowed down.
import { dialerOf } from "./dialer-of.ts";
import { Gate } from "./gate.ts";
import { Link } from "./link.ts";

export interface NetworkedNode {
  readonly name: string;
  /** Changes with each start. */
  readonly pid: number;
  readonly isRunning: boolean;
}

/** How soon a gate notices that its node has exited. */
const CHECK_INTERVAL_MS = 5;
/** The Raft port and the request forwarding port. */
const PORTS = 2;

export class NodeNetwork implements Disposable {
  readonly #links = new Map<string, Link>();
  readonly #gates = new Map<string, readonly Gate[]>();
  readonly #unknown = new Link();
  #nodes: readonly NetworkedNode[] = [];
  readonly #timer = setInterval(() => this.#check(), CHECK_INTERVAL_MS);

  /** Puts proxies before `port` and the next one. @returns the first proxy's port */
  admit(name: string, port: number): number {
    const reachedAt = port + PORTS;
    this.#gates.set(
      name,
      Array.from({ length: PORTS }, (_, up) => {
        const links = (from: string): readonly [Link, Link] =>
          from === "" ? [this.#unknown, this.#unknown] : [this.link(from, name), this.link(name, from)];
        return new Gate({
          port: reachedAt + up,
          targetPort: port + up,
          linksOf: async (socket) => links(this.#nameOf(await dialerOf(socket, this.#pids))),
        });
      }),
    );
    return reachedAt;
  }

  /** Names the nodes whose connections pass through this network. */
  attach(nodes: readonly NetworkedNode[]): void {
    this.#nodes = nodes;
    for (const gates of this.#gates.values()) for (const gate of gates) gate.open();
  }

  link(from: string, to: string): Link {
    const name = `${from} → ${to}`;
    const link = this.#links.get(name) ?? new Link();
    this.#links.set(name, link);
    return link;
  }

  heal(): void {
    for (const link of this.#links.values()) link.heal();
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    for (const gate of [...this.#gates.values()].flat()) gate.close();
  }

  get #pids(): number[] {
    return this.#nodes.map(({ pid }) => pid);
  }

  #nameOf(pid: number | undefined): string {
    return this.#nodes.find((node) => node.pid === pid)?.name ?? "";
  }

  #check(): void {
    for (const { name, isRunning } of this.#nodes) {
      for (const gate of this.#gates.get(name) ?? []) {
        if (isRunning) gate.open();
        else gate.reject();
      }
    }
  }
}

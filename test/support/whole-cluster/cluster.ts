// Three nodes, their clients, and the models that judge them.
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { Clients } from "./clients.ts";
import type { Exchange, Interval } from "./exchange.ts";
import { Registers } from "./models/registers.ts";
import { Secrecy } from "./models/secrecy.ts";
import { Timeline } from "./models/timeline.ts";
import { type CrashKind, Node } from "./node.ts";
import type { Settings } from "./plan.ts";
import { Machine } from "./platform/machine.ts";
import { Network } from "./platform/network.ts";
import type { Program } from "./platform/program.ts";
import type { Thread } from "./platform/thread.ts";
import type { TrapSite } from "./platform/traps.ts";
import type { World } from "./platform/world.ts";
import { Troubles } from "./troubles.ts";

const ADDRESSES = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
const AT_EVERY_START = /^==> Vault server|resource plan|tls_disable|client certificate chains/;

/** The shares of one unseal key. */
export type Keys = readonly string[];

export interface Snapshot {
  readonly saved: Exchange;
  /** Strikes during the restore. */
  fault(): Promise<unknown>;
}

/** A bug that every node has. */
export interface Trap {
  readonly site: TrapSite;
  readonly subject: string;
  /** @returns `undefined` if the node passes unharmed */
  spring(node: Node): CrashKind | undefined;
}

/** Repeats a story's check on one node. @param state see `Access.judge` */
export type Recheck = (node: Node, state?: Interval) => Promise<void>;

export class Cluster {
  readonly world: World;
  readonly network: Network;
  readonly nodes: readonly [Node, ...Node[]];
  readonly clients: Clients;
  readonly registers = new Registers();
  readonly secrecy = new Secrecy();
  rootToken = "";
  /** All that were ever created, oldest first. */
  readonly keySets: Keys[] = [];
  /** An index of `keySets`. */
  readonly currentKeys = new Timeline(0);
  snapshot: Snapshot | undefined;
  /** Run on each node after the faults have stopped. */
  readonly rechecks: { readonly addedAt: number; readonly run: Recheck }[] = [];
  /** The accessors of tokens with a short TTL, and by when each has expired. */
  readonly expiring = new Map<string, () => number>();
  /** Faults and operations of which only one is in progress at a time. */
  readonly inProgress = new Set<string>();
  readonly troubles = new Troubles();
  readonly traps = new Set<Trap>();
  /** How many responses had each outcome. */
  readonly outcomes = { succeeded: 0, rejected: 0, unserved: 0, unknown: 0 };

  constructor(world: World, program: Program, settings: Settings) {
    this.world = world;
    this.network = new Network(world);
    this.network.latencyMs = settings.latencyMs;
    this.clients = new Clients(this.network, (exchange) => {
      this.outcomes[exchange.outcome]++;
      this.secrecy.received(exchange);
    });
    const nodes = ADDRESSES.map((address, at) => {
      const machine = new Machine(this.network, `n${at + 1}`, address);
      machine.diskMs = settings.diskMs;
      machine.files.onWrite = (path, bytes) => this.secrecy.stored(machine.name, path, bytes);
      const onOutput = (text: string): void => {
        this.secrecy.stored(machine.name, "output", Buffer.from(text));
        if (AT_EVERY_START.test(text)) return;
        for (const line of text.trim().split("\n"))
          world.note(`  ${machine.name} | ${line.replace(/^\d{4}-\S+ +/, "")}`);
      };
      const peers = ADDRESSES.filter((other) => other !== address);
      const node = new Node({ machine, program, peers, requestThreads: settings.requestThreads, onOutput });
      machine.onTrapSite = (thread, site, subject) => this.#passed(node, thread, site, subject);
      return node;
    });
    this.nodes = nodes as [Node, ...Node[]];
  }

  /** Any node if none leads. */
  leader(random: SeededRandom): Node {
    return this.nodes.find(({ leads }) => leads) ?? random.pick(this.nodes);
  }

  others(node: Node): Node[] {
    return this.nodes.filter((other) => other !== node);
  }

  #passed(node: Node, thread: Thread, site: TrapSite, subject: unknown): void {
    if (node.hasCrashed) return;
    const trap = this.traps.values().find((one) => one.site === site && one.subject === subject);
    const kind = trap?.spring(node);
    if (kind) node.crash(thread, kind);
  }
}

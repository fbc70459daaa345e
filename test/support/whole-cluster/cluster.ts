// Three nodes, their clients and neighbors, and the models that judge them.
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { Violation } from "#test/simulation/world/violation.ts";
import { Clients } from "./clients.ts";
import type { Exchange } from "./exchange.ts";
import type { Fact } from "./models/fact.ts";
import { Registers } from "./models/registers.ts";
import { Secrecy } from "./models/secrecy.ts";
import { Timeline } from "./models/timeline.ts";
import { KubernetesApi, SharedBackend } from "./neighbors.ts";
import { API_PORT, type CrashKind, Node } from "./node.ts";
import type { Settings } from "./plan.ts";
import type { FaultPoint } from "./platform/fault-points.ts";
import { DATA_DIRECTORY } from "./platform/file-system.ts";
import { Machine } from "./platform/machine.ts";
import { Network } from "./platform/network.ts";
import type { Process } from "./platform/process.ts";
import type { Program } from "./platform/program.ts";
import type { Thread } from "./platform/thread.ts";
import type { World } from "./platform/world.ts";
import { Troubles } from "./troubles.ts";

const ADDRESSES = ["10.0.0.1", "10.0.0.2", "10.0.0.3"];
const PEER_ADDRESS = "10.0.4.1";
/** Of the nodes at their transit peer. */
export const PEER_TOKEN = "token-of-the-nodes";
const SEALS = {
  shamir: "",
  static: `seal "static" {
    current_key_id = "first"
    current_key = "${"5a".repeat(32)}"
  }`,
  transit: `seal "transit" {
    address = "http://${PEER_ADDRESS}:${API_PORT}"
    token = "${PEER_TOKEN}"
    key_name = "unseal"
  }`,
};
const SHARED_STORAGE = 'storage "postgresql" { connection_url = "postgres://coffer@10.0.5.1/coffer" }';
const AT_EVERY_START = /^==> Vault server|resource plan|tls_disable|client certificate chains/;

/** The shares of one unseal key. */
export type Keys = readonly string[];

/** A bug that every node has. */
export interface Trap {
  readonly point: FaultPoint;
  readonly subject: string;
  /** @returns `undefined` if the node passes unharmed */
  spring(node: Node): CrashKind | undefined;
}

export class Cluster {
  readonly world: World;
  readonly network: Network;
  readonly nodes: readonly [Node, ...Node[]];
  readonly settings: Settings;
  /** Another cluster, of one node, whose transit engine unseals this one. */
  readonly peer: Node | undefined;
  peerRootToken = "";
  readonly backend: SharedBackend | undefined;
  readonly kubernetes: KubernetesApi;
  readonly clients: Clients;
  readonly registers = new Registers();
  readonly secrecy = new Secrecy();
  rootToken = "";
  /** All that were ever created, oldest first. */
  readonly keySets: Keys[] = [];
  /** An index of `keySets`. */
  readonly currentKeys = new Timeline(0);
  /** An operator may have sealed these, so they need keys even with auto-unseal. */
  readonly sealedByHand = new WeakSet<Process>();
  readonly rootKeyRotations: Exchange[] = [];
  /** The response that saved it. */
  snapshot: Exchange | undefined;
  /** In the order of their last change. */
  readonly facts = new Set<Fact>();
  /** What background work must delete, and whether it has. */
  readonly leftovers = new Map<string, () => Promise<boolean>>();
  /** When the plan ends a leadership. */
  leaderChangesAtMs: readonly number[] = [];
  /** The accessors of tokens that background work must delete, at once or when a fact expires. */
  readonly expiring = new Map<string, Fact | undefined>();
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
    this.settings = settings;
    this.clients = new Clients(this.network, (exchange, call) => {
      this.outcomes[exchange.outcome]++;
      this.secrecy.received(exchange, call);
      const { status, summary } = exchange;
      // An unseal key also completes a join, which fails with this status if the cluster is unreachable.
      const isExcused =
        summary.includes("failed to join") ||
        (this.secrecy.mayFailToAudit && summary.includes("failed to audit"));
      if (status === 500 && !isExcused) throw new Violation("no internal errors", summary);
    });
    this.kubernetes = new KubernetesApi(this.network);
    this.backend = settings.storage === "shared" ? new SharedBackend(world) : undefined;
    const nodes = ADDRESSES.map((address, at) =>
      this.#add(program, new Machine(this.network, `n${at + 1}`, address), (nodeId) => {
        const storage = this.backend ? SHARED_STORAGE : raftStorage(nodeId, ADDRESSES.toSpliced(at, 1));
        return [SEALS[settings.seal], storage, `request_threads = ${settings.requestThreads}`].join("\n");
      }),
    );
    this.nodes = nodes as [Node, ...Node[]];
    if (settings.seal !== "transit") return;
    this.peer = this.#add(program, new Machine(this.network, "peer", PEER_ADDRESS), (nodeId) =>
      [SEALS.static, raftStorage(nodeId, []), "request_threads = 1"].join("\n"),
    );
  }

  /** Any node if none leads. */
  leader(random: SeededRandom): Node {
    return this.nodes.find(({ leads }) => leads) ?? random.pick(this.nodes);
  }

  others(node: Node): Node[] {
    return this.nodes.filter((other) => other !== node);
  }

  #add(program: Program, machine: Machine, configuration: (nodeId: string) => string): Node {
    const onOutput = (text: string): void => {
      this.secrecy.stored(machine.name, "output", Buffer.from(text));
      if (AT_EVERY_START.test(text)) return;
      for (const line of text.trim().split("\n"))
        this.world.note(`  ${machine.name} | ${line.replace(/^\d{4}-\S+ +/, "")}`);
    };
    const node = new Node({ machine, program, configuration, onOutput });
    machine.diskMs = this.settings.diskMs;
    machine.files.onWrite = (path, bytes) => this.secrecy.stored(machine.name, path, bytes);
    machine.connectToBackend = this.backend?.connect.bind(this.backend);
    machine.onFaultPoint = (thread, point, subject) => this.#passed(node, thread, point, subject);
    return node;
  }

  #passed(node: Node, thread: Thread, point: FaultPoint, subject: unknown): void {
    if (node.hasCrashed || node === this.peer) return;
    const trap = this.traps.values().find((one) => one.point === point && one.subject === subject);
    const kind = trap?.spring(node);
    if (kind) node.crash(thread, kind);
  }
}

function raftStorage(nodeId: string, others: readonly string[]): string {
  return `storage "raft" {
    path = "${DATA_DIRECTORY}"
    node_id = "${nodeId}"
    ${others.map((other) => `retry_join { leader_api_addr = "http://${other}:${API_PORT}" }`).join("\n")}
  }`;
}

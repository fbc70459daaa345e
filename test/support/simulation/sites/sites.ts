// What reaches a node's `LineageChanges` from outside: the greetings of its peers, and the steps that the
// coordinator of a failover sends (cluster/membership/lineage/failover.ts).
import { latest, type RespondingNode, successorOf } from "#cluster/membership/lineage/plan-failover.ts";
import { standingOf } from "#cluster/membership/lineage/standing.ts";
import { type Halt, haltAfterWithdrawal } from "#cluster/membership/node-file.ts";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { allMembers } from "#raft/core/confchange/membership.ts";
import type { Lineage } from "#raft/grpc/peer-protocol.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";
import type { Cluster } from "../world/cluster.ts";
import { Violation } from "../world/violation.ts";
import type { World } from "../world/world.ts";
import type { LineageWorld } from "./lineage-worlds.ts";
import { keysOf, signedWith } from "./site-keys.ts";
import { type SiteLedger, SiteNode } from "./site-node.ts";

const FIRST: Lineage = { clusterId: "c", lineageId: "0" };
const RETRY_MS = 300;
/** After so many tries, the operator leaves out a node that is still repairing its state. */
const PATIENT_TRIES = 8;
const MAX_TRIES = 100;
const LEAD_MS = 30_000;

export class Sites implements SiteLedger {
  readonly nodes = new Map<number, SiteNode>();
  readonly lineages: LineageWorld[];
  readonly listed = new Set<string>();
  readonly incomplete = new Set<World>();
  readonly counts = { kept: 0, renewed: 0, interrupted: 0 };
  readonly #random: SeededRandom;
  readonly #cluster: Cluster;
  /** Members whose removal a leader of the lineage has proposed. */
  readonly #removed = new Map<World, Set<number>>();

  constructor(cluster: Cluster, random: SeededRandom) {
    this.#cluster = cluster;
    this.#random = random;
    this.lineages = [{ lineage: FIRST, world: cluster.world }];
  }

  get newest(): LineageWorld {
    return this.lineages.at(-1) as LineageWorld;
  }

  /** Puts a machine that has not started yet into the newest lineage. */
  add(machine: SimulatedMachine): void {
    machine.world = this.newest.world;
    const node = new SiteNode(machine, this.newest.lineage, this);
    this.nodes.set(machine.id, node);
    this.#dial(node);
  }

  leaderOf({ world }: LineageWorld): SimulatedMachine | undefined {
    return this.#cluster
      .up()
      .find((machine) => machine.world === world && machine.process?.node?.proposals.isOpen);
  }

  /** The transport connects only nodes that greet with the same lineage. */
  admits(from: SimulatedMachine, to: SimulatedMachine): boolean {
    return this.#nodeOf(from).lineage.lineageId === this.#nodeOf(to).lineage.lineageId;
  }

  removes({ world }: SimulatedMachine, id: number): void {
    this.#removed.set(world, (this.#removed.get(world) ?? new Set<number>()).add(id));
  }

  /** The first machine coordinates it, so the new lineage continues with the data of its lineage. */
  async failover(site: readonly SimulatedMachine[]): Promise<void> {
    const pledged = await this.#pledge(site);
    const { lineage: own, machine } = this.#nodeOf(site[0] as SimulatedMachine);
    const leader = latest(own, pledged);
    const lineageId = String(this.lineages.length);
    const lineage = signedWith(keysOf(machine), successorOf(own, pledged, { lineageId, leader, atMs: 1 }));
    const node = this.#nodeOf({ id: leader.incarnation });
    node.record = { ...node.record, cluster: lineage, halt: { kind: "leads", changes: "" } };
    node.run((changes) => changes.lead(lineage, ""));
    const hasBegun = (): boolean => this.newest.lineage.lineageId === lineageId;
    await this.#pass(LEAD_MS, hasBegun);
    if (!hasBegun()) throw new Violation("liveness", `node ${leader.nodeId} does not begin its lineage`);
  }

  /** Begins a failover, and cancels it. */
  async cancelFailover(site: readonly SimulatedMachine[]): Promise<void> {
    for (const { incarnation } of await this.#pledge(site)) {
      const node = this.#nodeOf({ id: incarnation });
      node.record = { ...node.record, halt: haltAfterWithdrawal(node.halt) };
      node.run((changes) => changes.withdraw());
    }
    await this.#pass(this.#random.below(500));
  }

  async #pledge(site: readonly SimulatedMachine[]): Promise<RespondingNode[]> {
    for (let tries = 0; tries < MAX_TRIES; tries++) {
      const asked = site.filter(({ process }) => tries < PATIENT_TRIES || !process?.isRepairing);
      const pledged: RespondingNode[] = [];
      for (const machine of asked) this.#askToPledge(this.#nodeOf(machine), (node) => pledged.push(node));
      await this.#pass(RETRY_MS, () => pledged.length === asked.length);
      if (pledged.length < asked.length) continue;
      await this.#pass(this.#random.below(100));
      for (const node of pledged) this.#requireFrozen(node);
      return pledged;
    }
    throw new Violation("liveness", "not all nodes of the site accept a failover");
  }

  /** The main thread records a pledge before the consensus thread hears of it (own-membership.ts). */
  #askToPledge(node: SiteNode, done: (node: RespondingNode) => void): void {
    node.run(async (changes) => {
      const { halt, machine } = node;
      if (halt?.kind === "follows" || halt?.kind === "leads") return;
      const rival = halt?.rival;
      const pledged: Halt = { kind: "pledged", pledge: "p", ...(rival && { rival }) };
      node.record = { ...node.record, halt: pledged };
      try {
        await changes.pledge(pledged);
      } catch (error) {
        if (!(error instanceof VaultError)) throw error;
        if (node.halt === pledged) node.record = { ...node.record, halt };
        return;
      }
      machine.process?.note(`has pledged at entry ${changes.end.index}`);
      const unheard = { isLeading: false, leaderHeardMsAgo: undefined, othersHeardMsAgo: undefined };
      const state = { ...unheard, lineage: node.lineage, end: changes.end, rival };
      done({ incarnation: machine.id, nodeId: String(machine.id), state });
    });
  }

  /** The fork index comes from this end, and decides what other nodes keep and what they list as lost. */
  #requireFrozen({ incarnation: id, state: { end } }: RespondingNode): void {
    const { lastIndex } = this.#nodeOf({ id }).machine.world.logChecks.issued(id);
    if (lastIndex !== end.index)
      throw new Violation(
        "a halted log does not change",
        `node ${id} pledged ${end.index}, and has ${lastIndex}`,
      );
  }

  /** A node keeps dialing the peers of other lineages, and names its own each time. */
  #dial(node: SiteNode): void {
    if (node.machine.state === "lost") return;
    this.#cluster.world.time.after(this.#random.between(20, 200), () => {
      for (const peer of this.nodes.values())
        if (node.machine.isUp && node.reaches(peer) && !this.admits(node.machine, peer.machine))
          this.#greet(node, peer);
      this.#dial(node);
    });
  }

  /** A removed member is rejected, and asks why. */
  #greet({ lineage, machine: { id } }: SiteNode, peer: SiteNode): void {
    const membership = peer.isSuperseded ? undefined : peer.machine.process?.node?.log.membership;
    const isRemoved =
      this.#removed.get(peer.machine.world)?.has(id) && membership && !allMembers(membership).includes(id);
    if (isRemoved && standingOf(peer.lineage, { lineage, known: "removed" }) === "removed")
      throw new Violation(
        "a replaced site cannot remove its successor",
        `node ${peer.machine.id} seals node ${id}`,
      );
    peer.run((changes) => changes.greeted(lineage));
  }

  #nodeOf({ id }: { readonly id: number }): SiteNode {
    return this.nodes.get(id) as SiteNode;
  }

  #pass(ms: number, isOver?: () => boolean): Promise<void> {
    return this.#cluster.run(this.#cluster.world.time.nowMs + ms, isOver);
  }
}

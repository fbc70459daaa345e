// How the machines of a simulated cluster go from one lineage to another, as the server does it: cluster/membership/lineage/failover.ts at the
// site that takes over, cluster/repair/lineage-changes.ts at all others.
import { descendsFrom, includes, leadsFrom, relationOf } from "#cluster/membership/lineage/lineage.ts";
import { latest, type NodeState, successorOf } from "#cluster/membership/lineage/plan-failover.ts";
import { standingOf } from "#cluster/membership/lineage/standing.ts";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { allMembers } from "#raft/core/confchange/membership.ts";
import type { Lineage } from "#raft/grpc/peer-protocol.ts";
import { proposalName } from "#storage/consensus.ts";
import { decodePayload } from "#storage/entry-payload.ts";
import {
  committedPlace,
  endOfLog,
  entriesBehind,
  withoutUncommitted,
} from "#storage/raft/recovery/other-lineage.ts";
import { StateMachine } from "#storage/state/state-machine.ts";
import { SimulatedDisk } from "#test/simulated-disk/simulated-disk.ts";
import type { SimulatedMachine } from "../node/simulated-machine.ts";
import { storeOf } from "../node/simulated-state-port.ts";
import { SimulatedStateStore } from "../node/simulated-state-store.ts";
import type { Cluster } from "../world/cluster.ts";
import { Violation } from "../world/violation.ts";
import { beginLineage, endIn, type LineageWorld, withLog } from "./lineage-worlds.ts";
import { isAcceptedBy, keysOf, signedWith } from "./site-keys.ts";

const LAST_RESPONSES_MS = 20;
const FIRST: Lineage = { clusterId: "c", lineageId: "0" };

export class SiteMachines {
  readonly #random: SeededRandom;
  readonly #cluster: Cluster;
  readonly lineages: LineageWorld[];
  /** On their way to another lineage. */
  readonly #leaving = new Set<SimulatedMachine>();
  /** Have heard a site that took over at the same time, and wait for a decision. */
  readonly #halted = new Map<SimulatedMachine, LineageWorld>();
  readonly #stoppedAtMs = new Map<SimulatedMachine, number>();
  /** By name of the proposal, what the lists of replaced nodes hold: whether it was known to be committed. */
  readonly listed = new Map<string, boolean>();
  /** Lineages some of whose lists are not complete. */
  readonly incomplete = new Set<LineageWorld>();
  /** Members whose removal a leader of the lineage has proposed. */
  readonly #removed = new Map<LineageWorld, Set<number>>();
  kept = 0;
  renewed = 0;

  constructor(cluster: Cluster, random: SeededRandom) {
    this.#cluster = cluster;
    this.#random = random;
    this.lineages = [{ lineage: FIRST, world: cluster.world }];
  }

  get newest(): LineageWorld {
    return this.lineages.at(-1) as LineageWorld;
  }

  get haltedCount(): number {
    return this.#halted.size;
  }

  /** Takes no part in its lineage any more. */
  hasStopped(machine: SimulatedMachine): boolean {
    return this.#leaving.has(machine) || this.#halted.has(machine);
  }

  /** Answers to what was committed before may still be on their way between its threads. */
  mayResponse(machine: SimulatedMachine): boolean {
    const stoppedAtMs = this.#stoppedAtMs.get(machine) ?? 0;
    return !this.hasStopped(machine) || this.#cluster.world.time.nowMs - stoppedAtMs < LAST_RESPONSES_MS;
  }

  leaderOf({ world }: LineageWorld): SimulatedMachine | undefined {
    return this.#cluster.up().find((machine) => {
      return machine.world === world && !this.hasStopped(machine) && machine.process?.node?.proposals.isOpen;
    });
  }

  /** With the data of the lineage of the first one. Each step may find a node that has just lost its power. */
  async failover(site: readonly SimulatedMachine[]): Promise<void> {
    const keys = keysOf(site[0] as SimulatedMachine);
    for (const machine of site) await this.#stop(machine);
    const own = this.#worldOf(site[0]);
    const nodes = await Promise.all(
      site.map(async (machine) => {
        const state: NodeState = {
          lineage: this.#worldOf(machine).lineage,
          end: await withLog(machine, endOfLog),
          isLeading: false,
          leaderHeardMsAgo: undefined,
          othersHeardMsAgo: undefined,
          rival: this.#halted.get(machine)?.lineage,
        };
        return { incarnation: machine.id, nodeId: String(machine.id), state };
      }),
    );
    const leader = latest(own.lineage, nodes);
    const machine = this.#cluster.machines.get(leader.incarnation) as SimulatedMachine;
    const options = { lineageId: String(this.lineages.length), leader, atMs: 1 };
    const lineage = signedWith(keys, successorOf(own.lineage, nodes, options));
    const begun = await beginLineage(machine, lineage, (id) => this.#cluster.machines.get(id));
    this.lineages.push(begun);
    machine.world = begun.world;
    machine.leadsFrom = 0;
    machine.isFounder = false;
    this.#halted.delete(machine);
    this.#cluster.start(machine);
    // One that has pledged itself takes part again once it hears of the new lineage; the others show that even more is harmless.
    for (const other of site) if (other !== machine && !this.#halted.has(other)) this.#cluster.start(other);
    for (const [other, rival] of this.#halted) {
      this.#later(2000, () => {
        if (this.#halted.get(other) === rival) this.#replaced(other, begun);
      });
    }
  }

  /** The fence between lineages: whoever hears of its successor stops, and tells its own. */
  admits(from: SimulatedMachine, to: SimulatedMachine): boolean {
    if (this.hasStopped(from) || this.hasStopped(to)) return false;
    if (from.world === to.world) return true;
    this.greet(from, to);
    return false;
  }

  removes(leader: SimulatedMachine, id: number): void {
    const own = this.#worldOf(leader);
    this.#removed.set(own, (this.#removed.get(own) ?? new Set<number>()).add(id));
  }

  #hasRemoved(machine: SimulatedMachine, { id }: SimulatedMachine): boolean {
    const membership = machine.process?.node?.log.membership;
    const isProposed = this.#removed.get(this.#worldOf(machine))?.has(id) === true;
    return isProposed && membership !== undefined && !allMembers(membership).includes(id);
  }

  /** Both ends of a connection name their lineage. A removed member is rejected, and asks why. */
  greet(one: SimulatedMachine, other: SimulatedMachine): void {
    const [own, theirs] = [this.#worldOf(other), this.#worldOf(one)];
    if (own !== theirs && this.#hasRemoved(other, one)) {
      if (standingOf(own.lineage, { lineage: theirs.lineage, known: "removed" }) === "removed")
        throw new Violation(
          "a replaced site cannot remove its successor",
          `node ${other.id} seals node ${one.id}`,
        );
    }
    const relation = relationOf(own.lineage, theirs.lineage);
    if ((relation !== "replaced" && relation !== "rival") || !isAcceptedBy(other, theirs.lineage)) return;
    if (relation === "replaced") this.#replaced(other, theirs);
    if (relation !== "rival") return;
    this.#halt(other, theirs);
    this.#later(50, () => this.#halt(one, own));
  }

  #halt(machine: SimulatedMachine, rival: LineageWorld): void {
    if (this.hasStopped(machine) || machine.world === rival.world) return;
    this.#halted.set(machine, rival);
    this.#stoppedAtMs.set(machine, this.#cluster.world.time.nowMs);
    this.#cluster.world.time.after(0, () => this.#stop(machine));
  }

  #replaced(machine: SimulatedMachine, successor: LineageWorld): void {
    if (this.#leaving.has(machine) || machine.world === successor.world) return;
    const { time, network } = this.#cluster.world;
    const own = this.#worldOf(machine);
    this.#leaving.add(machine);
    if (!this.#halted.delete(machine)) this.#stoppedAtMs.set(machine, time.nowMs);
    time.after(0, async () => {
      await this.#stop(machine);
      await this.#goOver(machine, own, successor);
      this.#leaving.delete(machine);
      this.#later(500, () => machine.start());
    });
    for (const peer of this.#cluster.machines.values()) {
      if (peer.world !== machine.world || network.isCut(machine.id, peer.id)) continue;
      this.#later(20, () => {
        if (peer.world === own.world && (peer.isUp || this.#halted.has(peer)))
          this.#replaced(peer, successor);
      });
    }
  }

  async #goOver(machine: SimulatedMachine, own: LineageWorld, successor: LineageWorld): Promise<void> {
    const end = endIn(successor.lineage, own.lineage);
    const keeps = await withLog(machine, async (log, write) => {
      if (log.firstIndex > end.forkIndex + 1) this.incomplete.add(own);
      const { applied } = await StateMachine.open(storeOf(machine.store));
      const committed = committedPlace(log, applied.index);
      for (const page of entriesBehind(log, (place) => includes(end, place))) {
        for (const { index, kind, data } of page) {
          if (kind === "data" && data.length > 0)
            this.listed.set(proposalName(decodePayload(data).id), index <= committed.index);
        }
      }
      if (!descendsFrom(successor.lineage, own.lineage) || !includes(end, committed)) return false;
      write([withoutUncommitted(log, committed)]);
      return true;
    });
    if (keeps) this.kept++;
    else {
      this.renewed++;
      machine.disk = new SimulatedDisk(undefined, machine.diskFaults);
      machine.store = this.#stateFrom(successor);
      machine.hasLog = false;
    }
    machine.isFounder = false;
    machine.leadsFrom = leadsFrom(successor.lineage);
    machine.world = successor.world;
  }

  /** That of any member, which may know the voters of the former lineage only; or the leader offers one later. */
  #stateFrom({ world }: LineageWorld): SimulatedStateStore {
    const delegators = this.#cluster.up().filter((machine) => machine.world === world);
    const delegator = delegators[this.#random.below(Math.max(1, delegators.length))];
    const found = world.snapshots.contentOf(delegator?.process);
    return found ? SimulatedStateStore.holding(new Map(found.entries)) : new SimulatedStateStore();
  }

  /** Cleanly, or by a loss of power. */
  async #stop(machine: SimulatedMachine): Promise<void> {
    const isDown = (): boolean => machine.state === "down";
    if (isDown()) return;
    if (this.#random.chance(0.7)) machine.stopCleanly(() => {});
    else machine.losePower();
    await this.#cluster.run(this.#cluster.world.time.nowMs + 300, isDown);
    if (!isDown()) machine.losePower();
  }

  #later(mostMs: number, act: () => void): void {
    this.#cluster.world.time.after(this.#random.below(mostMs), act);
  }

  #worldOf(machine: SimulatedMachine | undefined): LineageWorld {
    return this.lineages.find(({ world }) => world === machine?.world) ?? this.newest;
  }
}

// What a cluster can do, and which nodes it needs for that, from what its nodes observe. Pure.
import type { Placement } from "../../state/quorum-risks.ts";
import { type ConditionName, hasEffect } from "./catalog.ts";
import type { Effect } from "./kinds/condition-kind.ts";

export interface ObservedNode extends Placement {
  readonly name: string;
  readonly isVoter: boolean;
  /** To the observer. */
  readonly isConnected: boolean;
  readonly isSealed: boolean;
  /** Empty until the node reports it. */
  readonly version: string;
  /** The names of those that the node reports about itself. */
  readonly conditions: readonly string[];
  /** The nodes whose Raft port it cannot reach. */
  readonly withoutRaft: readonly string[];
  readonly withoutForwarding: readonly string[];
}

/** Members exchange it (proto/members.proto). */
export interface ObservedCluster {
  /** `shared`: external storage, which needs no quorum. */
  readonly storage: "raft" | "shared";
  readonly unsealsAutomatically: boolean;
  readonly hasDrSecondary: boolean;
  readonly leader?: string | undefined;
  readonly nodes: readonly ObservedNode[];
  /** Members without a cluster port are not in `nodes`. */
  readonly hasUnseenMembers: boolean;
}

export interface Verdict {
  /** A leader serves, and has its quorum. */
  readonly hasLeader: boolean;
  /** Stale reads count. */
  readonly canRead: boolean;
  readonly canWrite: boolean;
  /** Every write waits for a slow disk. */
  readonly areWritesSlow: boolean;
  /** The nodes through which requests fail. */
  readonly failing: readonly string[];
  /** The loss of any one of these would end reads or writes that work now. */
  readonly needed: readonly string[];
}

/** @returns `undefined` if the observer does not know all members */
export function verdictOf(cluster: ObservedCluster): Verdict | undefined {
  const { storage, nodes, hasUnseenMembers } = cluster;
  if (hasUnseenMembers || nodes.length === 0) return undefined;
  const up = nodes.filter(({ isConnected }) => isConnected);
  const voters = nodes.filter(({ isVoter }) => isVoter).length;
  const quorum = storage === "shared" ? 1 : Math.floor(voters / 2) + 1;
  const leader = up.find(({ name }) => name === cluster.leader);
  const leads = (node: ObservedNode | undefined, among: readonly ObservedNode[]): boolean =>
    node?.isVoter === true &&
    serves(node) &&
    among.includes(node) &&
    among.filter((other) => other.isVoter && replicates(node, other)).length >= quorum;
  // A leader confirms reads without a disk, but each new leader must first commit an entry.
  const isLed = (among: readonly ObservedNode[]): boolean => leads(leader, without(among, "out-of-raft"));
  const reads = (among: readonly ObservedNode[]): boolean =>
    isLed(among) || among.some((node) => has(node, ["stale-reads"]));
  const writes = (among: readonly ObservedNode[]): boolean =>
    among.some((node) => leads(node, among) && (node === leader || takesForwarded(node, among)));

  const canRead = reads(up);
  const hasLeader = isLed(up);
  const canWrite = hasLeader && writes(without(up, "not-storing"));
  const survives = (rest: readonly ObservedNode[]): boolean =>
    canWrite ? writes(without(rest, "not-storing", "unreliable")) : reads(rest);
  const isServed = (node: ObservedNode): boolean =>
    leader !== undefined && node.isConnected && serves(node) && forwards(node, leader);
  return {
    hasLeader,
    canRead,
    canWrite,
    areWritesSlow: canWrite && !writes(without(up, "not-storing", "slows-writes")),
    failing: namesOf(nodes.filter((node) => !hasLeader || !isServed(node) || has(node, ["no-leader"]))),
    needed: namesOf(
      up.filter(
        (lost) => canRead && (lost.isVoter || !canWrite) && !survives(up.filter((one) => one !== lost)),
      ),
    ),
  };
}

export function has({ conditions }: ObservedNode, names: readonly ConditionName[]): boolean {
  return names.some((name) => conditions.includes(name));
}

export function serves(node: ObservedNode): boolean {
  return !node.isSealed && !suffers(node, "not-serving");
}

function suffers({ conditions }: ObservedNode, ...effects: readonly Effect[]): boolean {
  return conditions.some((name) => hasEffect(name, ...effects));
}

function without(nodes: readonly ObservedNode[], ...effects: readonly Effect[]): ObservedNode[] {
  return nodes.filter((node) => !suffers(node, ...effects));
}

function replicates(a: ObservedNode, b: ObservedNode): boolean {
  return !a.withoutRaft.includes(b.name) && !b.withoutRaft.includes(a.name);
}

function forwards(from: ObservedNode, to: ObservedNode): boolean {
  return !from.withoutForwarding.includes(to.name);
}

/** A leader that no standby can forward to would leave them all unready. */
function takesForwarded(leader: ObservedNode, among: readonly ObservedNode[]): boolean {
  const standbys = among.filter((node) => node !== leader && serves(node));
  return standbys.length === 0 || standbys.some((node) => forwards(node, leader));
}

function namesOf(nodes: readonly ObservedNode[]): string[] {
  return nodes.map(({ name }) => name);
}

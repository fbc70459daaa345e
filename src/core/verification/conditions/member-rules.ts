// The conditions that follow from what the members observe of each other. Pure.
import { hasEffect, isConditionName } from "./catalog.ts";
import { ofPlacement } from "./cluster-rules.ts";
import { type Finding, finding } from "./condition.ts";
import { has, type ObservedCluster, type ObservedNode, verdictOf } from "./verdict.ts";

export function memberFindings(cluster: ObservedCluster): Finding[] {
  const up = cluster.nodes.filter(({ isConnected }) => isConnected);
  return [
    ...cluster.nodes.flatMap((node) =>
      node.isConnected
        ? [...ofPorts(node, up), ...(node.isSealed ? ofAnnouncement(node) : [])]
        : [finding("member-missing", { node: node.name })],
    ),
    ...ofVersions(up),
    ...ofPlacement(new Map(cluster.nodes.map((node) => [node.name, node]))),
    ...ofNeededNodes(cluster),
  ];
}

/** For a member that cannot be asked, such as a sealed one. */
export function ofAnnouncement(member: ObservedNode): Finding[] {
  // A node announces its conditions a moment later than its sealing, which therefore decides.
  const names = member.conditions.filter(isConditionName).filter((name) => !hasEffect(name, "sealed"));
  if (member.isSealed) names.push(has(member, ["joining", "uninitialized"]) ? "joining" : "sealed");
  return names.map((name) => finding(name, { node: member.name }));
}

function ofPorts(member: ObservedNode, up: readonly ObservedNode[]): Finding[] {
  const { name: node, isVoter, isSealed } = member;
  const cutOff = up.filter((other) => (isVoter || other.isVoter) && other.withoutRaft.includes(node));
  if (cutOff.length > 0)
    return [
      finding("member-missing", {
        node,
        cause: `the Raft port of ${node} is unreachable from ${listOf(cutOff)}`,
      }),
    ];
  // Such a node does not respond on an open port either.
  if (isSealed || has(member, ["node-unchecked", "disk-stalled"])) return [];
  const blocked = up.filter((other) => !other.isSealed && other.withoutForwarding.includes(node));
  const cause = `the forwarding port of ${node} is unreachable from ${listOf(blocked)}`;
  return blocked.length > 0 ? [finding("forwarding-blocked", { node, cause })] : [];
}

function ofVersions(up: readonly ObservedNode[]): Finding[] {
  const byVersion = Map.groupBy(
    up.filter(({ version }) => version !== ""),
    ({ version }) => version,
  );
  if (byVersion.size < 2) return [];
  const parts = Array.from(byVersion, ([version, on]) => `${version} on ${listOf(on)}`);
  return [finding("versions-differ", { cause: `the members run ${parts.join("; ")}` })];
}

/** A single voter is a choice, which the verdict states. */
function ofNeededNodes(cluster: ObservedCluster): Finding[] {
  const { needed = [], canWrite } = verdictOf(cluster) ?? {};
  if (!canWrite || needed.length === 0 || cluster.nodes.filter(({ isVoter }) => isVoter).length < 2)
    return [];
  return [finding("quorum-at-risk", { cause: `the cluster would stop if it lost ${needed.join(" or ")}` })];
}

function listOf(nodes: readonly ObservedNode[]): string {
  return nodes.map(({ name }) => name).join(", ");
}

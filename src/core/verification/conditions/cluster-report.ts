// Combines the reports of the nodes into that of the cluster. Pure.
import { kindOf } from "./catalog.ts";
import { type Condition, distinct, type Finding, finding, keyOf } from "./condition.ts";
import { memberFindings, ofAnnouncement } from "./member-rules.ts";
import { has, type ObservedCluster, type ObservedNode, serves, type Verdict, verdictOf } from "./verdict.ts";

/** Members exchange it (proto/members.proto). */
export interface NodeReport {
  readonly conditions: readonly Condition[];
  readonly cluster: ObservedCluster;
  /** Set if the node leads. */
  readonly leaderTerm?: number | undefined;
}

export interface OwnReport extends NodeReport {
  readonly name: string;
}

export interface ClusterReport {
  /** The nodes that have reported. */
  readonly nodes: readonly string[];
  readonly conditions: readonly Condition[];
  readonly cluster: ObservedCluster;
  readonly verdict: Verdict | undefined;
}

/**
 * The leader's view decides, so that every node gives the same verdict.
 * @param reports by node name, including `own`
 */
export function combine(
  own: OwnReport,
  reports: ReadonlyMap<string, NodeReport>,
  nowMs: number,
): ClusterReport {
  const all = [...reports.values()];
  const [leading] = all
    .filter(({ leaderTerm }) => leaderTerm !== undefined)
    .sort((a, b) => Number(b.leaderTerm) - Number(a.leaderTerm));
  const view = leading?.cluster ?? own.cluster;
  const reported = all.flatMap(({ conditions }) => conditions);
  const ofNodes = reported.filter((one) => !kindOf(one.name)?.isObservedByOthers);
  const nodes = view.nodes.map((node) => refreshed(node, reports.get(node.name), ofNodes));
  const silent = nodes.filter(({ name, isConnected }) => isConnected && !reports.has(name));
  const unchecked = silent.filter((node) => !node.isSealed && !isCutOff(node, nodes));
  const cluster = {
    ...view,
    nodes: nodes.map((node) =>
      unchecked.includes(node) ? { ...node, conditions: [...node.conditions, "node-unchecked"] } : node,
    ),
  };
  const starts = new Map(reported.map((one) => [keyOf(one), one.sinceMs]));
  const verdict = verdictOf(cluster);
  const found = [
    ...memberFindings(cluster),
    ...silent.flatMap(ofAnnouncement),
    ...unchecked.map(({ name: node }) => finding("node-unchecked", { node })),
  ];
  // During a change of leader, the list must neither lack the reason for its verdict nor look complete.
  if (verdict?.hasLeader === false && !explainsMissingLeader(cluster))
    found.push(finding("no-leader", { node: own.name }));
  if (verdict?.hasLeader && !leading && view.leader && reports.has(view.leader))
    found.push(ofUnreadData(view.leader));
  const dated = found.map((one) => ({ ...one, sinceMs: starts.get(keyOf(one)) ?? nowMs }));
  return {
    nodes: [...reports.keys()].sort(),
    conditions: distinct([...ofNodes, ...dated]),
    cluster,
    verdict,
  };
}

/** `operator health` asks again when it sees this. */
export function ofUnreadData(leader: string): Finding {
  return finding("node-unchecked", {
    node: leader,
    cause: "the leader has not finished reading the cluster's data",
    remedy: "Run the command again, and check the node's log if this persists.",
  });
}

function explainsMissingLeader({ nodes, leader }: ObservedCluster): boolean {
  return nodes.some(
    (node) => node.isConnected && (has(node, ["no-leader"]) || (node.name === leader && !serves(node))),
  );
}

/** A node's report is newer than its announcement. */
function refreshed(
  node: ObservedNode,
  report: NodeReport | undefined,
  found: readonly Finding[],
): ObservedNode {
  const names = found.flatMap((one) =>
    one.node === node.name && one.name !== "node-unchecked" ? [one.name] : [],
  );
  if (!report) return { ...node, conditions: [...new Set([...node.conditions, ...names])] };
  const { withoutRaft, withoutForwarding } =
    report.cluster.nodes.find(({ name }) => name === node.name) ?? node;
  return { ...node, withoutRaft, withoutForwarding, conditions: names };
}

/** Then a condition of its ports explains why it has not responded. */
function isCutOff({ name }: ObservedNode, nodes: readonly ObservedNode[]): boolean {
  return nodes.some(
    (other) => other.isConnected && [...other.withoutRaft, ...other.withoutForwarding].includes(name),
  );
}

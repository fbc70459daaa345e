// What to do about a condition in the cluster's current state. Pure. Only `restarting` advises stopping a
// member, and only `ofMissingMember` advises removing one. No remedy names a node, so all callers may see it.
import { CONDITIONS, type ConditionName } from "./catalog.ts";
import type { Finding } from "./condition.ts";
import { has, type ObservedCluster, serves, type Verdict } from "./verdict.ts";

/** For scripts. Those that concern a node apply to the condition's. `repair`: what the text describes. */
export type Action =
  | "repair"
  | "wait"
  | "start"
  | "unseal"
  | "reconnect"
  | "restart"
  | "remove"
  | "add-node"
  | "roll-back"
  | "recover"
  | "fail-over";

export interface Remedy {
  readonly text: string;
  readonly action: Action;
  /** What to do if the action is impossible, because nodes are permanently lost. */
  readonly fallback?: Action;
}

export interface Situation {
  readonly cluster: ObservedCluster;
  readonly verdict: Verdict | undefined;
  readonly conditions: readonly Finding[];
}

/** The next node to start may meet these too, and then not serve. */
const FAILED_STARTS: readonly ConditionName[] = [
  "seal-unusable",
  "seal-migration-pending",
  "wrong-storage",
  "saved-configuration",
  "audit-blocked",
];
const ROLL_BACK = "Roll back the change, with Helm by running `helm rollback RELEASE REVISION`.";

type Rule = (condition: Finding, situation: Situation) => Remedy;

const RULES: Partial<Record<ConditionName, Rule>> = {
  joining: ({ remedy }) => ({ text: remedy, action: "wait" }),
  sealed: ofSealed,
  "seal-unusable": ofFailedStart,
  "wrong-storage": ofFailedStart,
  "audit-blocked": ofFailedStart,
  "saved-configuration": ofFailedStart,
  "configuration-not-applied": ofChangedFiles,
  "no-leader": ofNoLeader,
  "member-missing": ofMissingMember,
  "forwarding-blocked": ({ remedy }) => ({ text: remedy, action: "reconnect" }),
  "quorum-at-risk": ofQuorumRisk,
  "node-unchecked": ofUnchecked,
  "work-paused": (condition, situation) =>
    condition.node === undefined
      ? { text: condition.remedy, action: "repair" }
      : restarting(condition, situation, "Once the cause is fixed, remove `pause_background_work`."),
  // Version 0.6 words these with a restart, a removal or a sealing.
  "stale-reads": generalRemedy,
  "storage-not-durable": generalRemedy,
  "unverified-reads": generalRemedy,
  "work-set-aside": generalRemedy,
};

export function remedyFor(condition: Finding, situation: Situation): Remedy {
  return RULES[condition.name]?.(condition, situation) ?? { text: condition.remedy, action: "repair" };
}

function generalRemedy({ name }: Finding): Remedy {
  return { text: CONDITIONS[name].remedy, action: "repair" };
}

/** @param first what precedes the restart */
function restarting({ node }: Finding, situation: Situation, first: string): Remedy {
  const obstacle = whyNotRestart(node, situation);
  if (obstacle) return { text: `${first} ${obstacle}`, action: "wait" };
  return {
    text: `${first} The cluster can spare one node, so restart it, and check again before you restart another.`,
    action: "restart",
  };
}

function whyNotRestart(
  name: string | undefined,
  { cluster, verdict, conditions }: Situation,
): string | undefined {
  const node = cluster.nodes.find((one) => one.name === name);
  if (!verdict || !node) return "Before a restart, check that another node is ready to serve.";
  if (verdict.needed.includes(node.name))
    return cluster.nodes.filter(({ isVoter }) => isVoter).length === 1
      ? "This is the only voter, so plan a short outage for its restart."
      : "Do not restart it now, because the cluster needs it.";
  if (!serves(node)) return undefined;
  if (!verdict.canWrite) return "Do not restart it before the cluster serves again.";
  const failed = conditions.find((one) => FAILED_STARTS.includes(one.name));
  return failed && `Do not restart it while \`${failed.name}\` is listed, because it may not return.`;
}

/** A node that responds is only unchecked because of its version, or because it is still reading. */
function ofUnchecked(condition: Finding, situation: Situation): Remedy {
  return situation.cluster.nodes.some((node) => node.name === condition.node && has(node, ["node-unchecked"]))
    ? restarting(condition, situation, "Ask the node at its own address. If it hangs, it needs a restart.")
    : { text: condition.remedy, action: "wait" };
}

function ofSealed(condition: Finding, situation: Situation): Remedy {
  const { cluster, verdict, conditions } = situation;
  const cause = conditions.find(({ name, node }) => node === condition.node && FAILED_STARTS.includes(name));
  if (cause && cause.name !== "saved-configuration")
    return { text: `Resolve \`${cause.name}\` first, which keeps the node sealed.`, action: "wait" };
  if (!cluster.unsealsAutomatically)
    return { text: "Run `vault operator unseal` on the node.", action: "unseal" };
  return verdict
    ? restarting(condition, situation, "Read the reason in the node's log.")
    : generalRemedy(condition);
}

/** The node has started with changed files and does not serve, while others still run on the earlier ones. */
function hasStalledRollout({ node }: Finding, { conditions }: Situation): boolean {
  const outdated = conditions.filter(({ name }) => name === "configuration-not-applied");
  return outdated.length > 0 && outdated.every((one) => one.node !== node);
}

function ofFailedStart(condition: Finding, situation: Situation): Remedy {
  if (!hasStalledRollout(condition, situation)) return generalRemedy(condition);
  return {
    text: `This node has a changed configuration, which has stalled the rollout. ${ROLL_BACK} Delete no other pod.`,
    action: "roll-back",
  };
}

function ofChangedFiles(condition: Finding, situation: Situation): Remedy {
  const { cluster, conditions } = situation;
  if (conditions.some((one) => FAILED_STARTS.includes(one.name) && hasStalledRollout(one, situation)))
    return {
      text: `Keep this pod running, because a new one would not serve. ${ROLL_BACK}`,
      action: "roll-back",
    };
  const isOut = ({ name, isConnected, isSealed }: ObservedCluster["nodes"][number]): boolean =>
    name !== condition.node && (!isConnected || isSealed);
  if (cluster.nodes.some(isOut))
    return {
      text: `Keep this pod running while another one is down or sealed. If that one does not become ready, the rollout has stalled. ${ROLL_BACK}`,
      action: "wait",
      fallback: "roll-back",
    };
  return restarting(
    condition,
    situation,
    "Let any rollout finish. A pod that is still listed then needs a restart.",
  );
}

function ofNoLeader(_: Finding, { cluster, verdict, conditions }: Situation): Remedy {
  if (conditions.some(({ name }) => name === "storage-unavailable"))
    return { text: "Repair the external storage. A node then leads automatically.", action: "wait" };
  if (verdict?.hasLeader)
    return {
      text: "The cluster has a leader. Check that this node reaches its cluster ports.",
      action: "reconnect",
    };
  if (cluster.storage === "shared")
    return {
      text: "Check that an unsealed node reaches the external storage, and its cluster ports are open.",
      action: "repair",
    };
  const { text, fallback } = lastResort(cluster);
  if (conditions.some(({ name }) => name === "disk-stalled" || name === "disk-full"))
    return {
      text: "Repair the listed disks, because a majority of the voters must store writes.",
      action: "wait",
    };
  const first = "Start and unseal enough voters, and check that they reach each other's cluster ports.";
  return { text: `${first} ${text}`, action: "start", fallback };
}

/** A node cannot tell a partition from a loss, and both steps would split a cluster that still serves. */
function lastResort({ hasDrSecondary }: ObservedCluster): {
  readonly text: string;
  readonly fallback: Action;
} {
  const caution = "Missing nodes may only be cut off and still serve, so ask them at their own addresses.";
  const step = hasDrSecondary
    ? "stop the primary site, and run `coffer operator site failover` on the DR secondary"
    : "run `coffer operator raft recover`";
  return {
    text: `${caution} Only if half or more of the voters are permanently lost, ${step}.`,
    fallback: hasDrSecondary ? "fail-over" : "recover",
  };
}

function ofMissingMember({ node }: Finding, { cluster, verdict }: Situation): Remedy {
  if (cluster.nodes.some(({ name, isConnected }) => name === node && isConnected))
    return { text: "The node is running. Open its cluster ports to all members.", action: "reconnect" };
  const first = "Start or reconnect the node.";
  if (cluster.storage === "shared" || !verdict) return { text: first, action: "start" };
  if (verdict.canWrite) {
    const text = `${first} If it is permanently lost, run \`vault operator raft remove-peer\`, and add a new node.`;
    return { text, action: "start", fallback: "remove" };
  }
  if (verdict.hasLeader) return { text: first, action: "start" };
  const { text, fallback } = lastResort(cluster);
  return { text: `${first} ${text}`, action: "start", fallback };
}

function ofQuorumRisk({ subject, remedy }: Finding, { cluster }: Situation): Remedy {
  if (subject) return { text: remedy, action: "add-node" };
  const { storage, nodes } = cluster;
  if (storage === "raft" && nodes.filter(({ isVoter }) => isVoter).length < 3)
    return { text: "Add a third voter, and stop no node until it votes.", action: "add-node" };
  return { text: "Resolve the other conditions, and stop no node until then.", action: "wait" };
}

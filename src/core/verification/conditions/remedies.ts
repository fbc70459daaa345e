// What to do about a condition in the cluster's current state. Pure. Only `restarting` advises stopping a
// member, and only `ofMissingMember` advises removing one. No remedy names a node, so all callers may see it.
import { CONDITIONS, hasEffect, kindOf } from "./catalog.ts";
import type { Finding } from "./condition.ts";
import type { Action } from "./kinds/condition-kind.ts";
import { has, type ObservedCluster, serves, type Verdict } from "./verdict.ts";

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

const ROLL_BACK = "Roll back the change, with Helm by running `helm rollback RELEASE REVISION`.";

export function remedyFor(condition: Finding, situation: Situation): Remedy {
  const { name, node, remedy } = condition;
  if (name === "sealed") return ofSealed(condition, situation);
  if (name === "configuration-not-applied") return ofChangedFiles(condition, situation);
  if (name === "no-leader") return ofNoLeader(situation);
  if (name === "member-missing") return ofMissingMember(condition, situation);
  if (name === "quorum-at-risk") return ofQuorumRisk(condition, situation);
  if (name === "node-unchecked") return ofUnchecked(condition, situation);
  if (name === "work-paused" && node !== undefined)
    return restarting(condition, situation, "Once the cause is fixed, remove `pause_background_work`.");
  if (failsStarts(condition) && hasStalledRollout(condition, situation)) {
    const text = `This node has a changed configuration, which has stalled the rollout. ${ROLL_BACK} Delete no other pod.`;
    return { text, action: "roll-back" };
  }
  return { text: remedy, action: kindOf(name)?.action ?? "repair" };
}

function failsStarts({ name }: Finding): boolean {
  return hasEffect(name, "fails-starts");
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
  const failed = conditions.find(failsStarts);
  if (failed) return `Do not restart it while \`${failed.name}\` is listed, because it may not return.`;
  return conditions.some((one) => one.node === name && one.mayNotReturn)
    ? "Do not restart it by hand, because its files are invalid or have another seal, and it may not return."
    : undefined;
}

/** A node that responds is only unchecked because it is still reading. */
function ofUnchecked(condition: Finding, situation: Situation): Remedy {
  return situation.cluster.nodes.some((node) => node.name === condition.node && has(node, ["node-unchecked"]))
    ? restarting(condition, situation, "Ask the node at its own address. If it hangs, it needs a restart.")
    : { text: condition.remedy, action: "wait" };
}

function ofSealed(condition: Finding, situation: Situation): Remedy {
  const { cluster, verdict, conditions } = situation;
  const cause = conditions.find((one) => one.node === condition.node && failsStarts(one));
  if (cause && cause.name !== "saved-configuration")
    return { text: `Resolve \`${cause.name}\` first, which keeps the node sealed.`, action: "wait" };
  if (!cluster.unsealsAutomatically)
    return { text: "Run `vault operator unseal` on the node.", action: "unseal" };
  return verdict
    ? restarting(condition, situation, "Read the reason in the node's log.")
    : { text: CONDITIONS.sealed.remedy, action: "repair" };
}

/** The node has started with changed files and does not serve, while others still run on the earlier ones. */
function hasStalledRollout({ node }: Finding, { conditions }: Situation): boolean {
  const outdated = conditions.filter(({ name }) => name === "configuration-not-applied");
  return outdated.length > 0 && outdated.every((one) => one.node !== node);
}

function ofChangedFiles(condition: Finding, situation: Situation): Remedy {
  const { cluster, conditions } = situation;
  const hasLostSeal = (one: Finding): boolean =>
    one.name === "seal-unusable" && one.node === condition.node && one.mayNotReturn === true;
  if (conditions.some((one) => hasLostSeal(one) || (failsStarts(one) && hasStalledRollout(one, situation))))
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

function ofNoLeader({ cluster, verdict, conditions }: Situation): Remedy {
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
  const first =
    "Start or reconnect the node. If it has not started since an upgrade or another change, roll that back.";
  if (cluster.storage === "shared" || !verdict) return { text: first, action: "start" };
  if (verdict.canWrite) {
    const text = `${first} Only if its host or volume is permanently lost, run \`vault operator raft remove-peer\`, and add a new node.`;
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
    return {
      text: "Add a third voter, and stop no node until it votes. A removed node needs an empty data directory.",
      action: "add-node",
    };
  return { text: "Resolve the other conditions, and stop no node until then.", action: "wait" };
}

// Transfers leadership to another member: on SIGTERM, and when an operator calls sys/step-down.
import { setTimeout as delay } from "node:timers/promises";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import type { ConsensusCaller } from "./consensus-methods.ts";

const MAX_WAIT_MS = 2000;
/** A shutdown must still fit into the supervisor's grace period. */
const MAX_SLACK_MS = 6000;
const POLL_MS = 5;

/**
 * Resolves when this node no longer leads, or when no other member became leader in time.
 * @param to Raft ID of the next leader. Default: any eligible member
 */
export async function transferLeadership(
  status: Pick<NodeStatus, "role" | "get">,
  consensus: ConsensusCaller,
  to?: number,
): Promise<void> {
  if (status.role !== "leader" || !(await consensus.call("transferLeadership", { to }))) return;
  const maxWaitMs = MAX_WAIT_MS + Math.min(status.get("slackMs"), MAX_SLACK_MS);
  for (let waitedMs = 0; status.role === "leader" && waitedMs < maxWaitMs; waitedMs += POLL_MS) {
    await delay(POLL_MS);
  }
}

/** Like `transferLeadership`, but lets the external calls of requests finish first. */
export type HandOver = (to?: number) => Promise<void>;

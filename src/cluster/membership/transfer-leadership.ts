// Transfers leadership to another member: on SIGTERM, and when an operator calls sys/step-down.
import { setTimeout as delay } from "node:timers/promises";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import type { ConsensusCaller } from "./consensus-methods.ts";

const MAX_WAIT_MS = 2000;
const POLL_MS = 5;

/**
 * Settles when this node is no longer the leader, or when no other member has taken over in time.
 * @param to incarnation of the member that is to lead. Default: whichever is fit
 */
export async function transferLeadership(
  status: Pick<NodeStatus, "role">,
  consensus: ConsensusCaller,
  to?: number,
): Promise<void> {
  if (status.role !== "leader" || !(await consensus.call("transferLeadership", { to }))) return;
  for (let waitedMs = 0; status.role === "leader" && waitedMs < MAX_WAIT_MS; waitedMs += POLL_MS) {
    await delay(POLL_MS);
  }
}

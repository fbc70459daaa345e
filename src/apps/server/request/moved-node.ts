// Decides whether a node that started at another place has moved within its cluster, or belongs to a copy.
import type { MemberView } from "#cluster/membership/cluster-view.ts";
import { currentPlace, MOVED, recordPlace } from "#cluster/membership/node-place.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import type { ClusterEndpoint } from "./cluster-endpoint.ts";
import type { ThreadCore } from "./thread-core.ts";

const CHECK_MS = 100;
const RETRY_MS = 5000;

/** The members of a copy have all moved, until its leader has stored the hold. */
export function reachesUnmovedMember(members: readonly MemberView[], self: number): boolean {
  return members.some(
    ({ incarnation, isConnected, observation }) =>
      incarnation !== self && isConnected === true && observation?.conditions.includes(MOVED) === false,
  );
}

/** Never rejects. */
export async function settleMove(
  { dataDirectory, addresses, record }: Pick<RequestThreadData, "dataDirectory" | "addresses" | "record">,
  { thread, parts }: Pick<ThreadCore, "thread" | "parts">,
  peers: Pick<ClusterEndpoint, "members" | "fetchView">,
  signal: AbortSignal,
): Promise<void> {
  const { status, barrier, transactor, pause, logger } = thread;
  while (status.get("moved") === 1 && !signal.aborted) {
    try {
      const leads = status.isOpenLeader && !barrier.isSealed;
      // The view must include the voters that have just elected this node.
      if (leads) await peers.fetchView();
      const isSameCluster = reachesUnmovedMember(peers.members.members, record.incarnation);
      if (leads && !isSameCluster)
        await transactor.run((transaction) => parts.effectServices.effectsOwner.noteCopy(transaction));
      if (leads || isSameCluster) {
        recordPlace(dataDirectory, currentPlace(dataDirectory, addresses.clusterAddr));
        status.set("moved", 0);
      } else await pause(CHECK_MS, signal);
    } catch (error) {
      logger.warn("cannot record this node's new place; will retry", { error: String(error) });
      await pause(RETRY_MS, signal);
    }
  }
}

// Connects the crash guard to the node's shared memory and to the other members.
import { canSpareLeader, hasPeers, presentVoters } from "#cluster/membership/spare-leader.ts";
import { CrashGuard } from "#core/jobs/crash-guard.ts";
import { WorkReports } from "#core/jobs/work-report.ts";
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import type { RequestThreadData } from "../main/thread-data.ts";
import type { ClusterEndpoint } from "./cluster-endpoint.ts";
import type { ClusterConditions } from "./conditions/cluster-conditions.ts";

interface CrashGuardParts {
  readonly thread: CoreResources;
  readonly data: Pick<RequestThreadData, "memory" | "sharesStore" | "record">;
  readonly peers: Pick<ClusterEndpoint, "consensus" | "members">;
  readonly conditions: Pick<ClusterConditions, "responds">;
}

export function createCrashGuard(parts: CrashGuardParts): {
  readonly crashGuard: CrashGuard;
  readonly workReports: WorkReports;
} {
  const { thread, data, peers } = parts;
  const shared = data.sharesStore ? { hadPeers: false } : undefined;
  const workReports = new WorkReports(data.memory.workReport);
  const crashGuard = new CrashGuard({
    ...thread,
    memory: data.memory.runningWork,
    logger: thread.logger.named("duties"),
    canSpareLeader: () => {
      if (shared) shared.hadPeers ||= hasPeers(peers.members.members, data.record.incarnation);
      return survey(parts, shared);
    },
    takeReport: () => workReports.take(),
  });
  return { crashGuard, workReports };
}

/** Asks each member, because one whose request thread hangs still votes. */
async function survey(
  { peers, conditions }: CrashGuardParts,
  shared: { readonly hadPeers: boolean } | undefined,
): Promise<boolean> {
  const status = await peers.consensus.call("clusterStatus");
  const present = presentVoters(status, peers.members.members, shared !== undefined);
  const responses = await Promise.all(present.map((member) => conditions.responds(member)));
  const hasApplicants = (await peers.consensus.call("applicants")).length > 0;
  return canSpareLeader(status, responses.filter(Boolean).length, shared && { ...shared, hasApplicants });
}

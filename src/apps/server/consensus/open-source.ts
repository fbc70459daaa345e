// Opens the source of the log that the configuration selects.

import type { ClusterIds } from "#cluster/membership/node-file.ts";
import { randomBelow } from "#lib/crypto/secure-random.ts";
import { WHY_READS_ARE_UNVERIFIED } from "#storage/level/read-protection.ts";
import { NodeStatus } from "#storage/shared/node-status.ts";
import { UNVERIFIED_READS, VERIFY_READS } from "#storage/storage-errors.ts";
import type { ConsensusThreadData } from "../main/thread-data.ts";
import { type ConsensusTelemetry, raftReports } from "../observability/threads/consensus-telemetry.ts";
import type { LogSource, SourceContext } from "./log-source.ts";
import { openStore } from "./open-store.ts";
import { RaftSource, type RaftSourceOptions } from "./raft-source.ts";

interface SourceOptions
  extends SourceContext,
    Pick<RaftSourceOptions, "mustHaveLog" | "threads" | "logClock"> {
  readonly data: ConsensusThreadData;
  readonly telemetry: ConsensusTelemetry;
}

export async function openSource(options: SourceOptions): Promise<LogSource> {
  const { data, telemetry, logClock, mustHaveLog, threads, ...context } = options;
  const { cluster, logger } = context;
  if (WHY_READS_ARE_UNVERIFIED !== undefined)
    logger.warn(`${UNVERIFIED_READS}. ${VERIFY_READS}`, { reason: WHY_READS_ARE_UNVERIFIED });
  const onCluster = (ids: ClusterIds): void => {
    cluster().belongTo(ids);
    threads.clusterChanged(cluster().view);
  };
  if (data.sharedStore !== undefined) {
    const { kind: type } = data.sharedStore;
    const { SharedSource } = await import("./shared-source.ts");
    return new SharedSource({
      ...context,
      store: await openStore(
        data.sharedStore,
        (reason) => logger.warn(`storage ${type} is not responding yet`, { reason }),
        (message) => logger.warn(`storage ${type}: ${message}`),
      ),
      type,
      telemetry,
      hasNoClusterPort: !data.addresses.isClustered,
      onDurabilityRisks: (count) => new NodeStatus(data.memory.status).set("durabilityRisks", count),
      onCluster,
    });
  }
  return RaftSource.open({
    ...context,
    mustHaveLog,
    statusMemory: data.memory.status,
    threads,
    meters: telemetry.meters,
    reports: raftReports(
      logger,
      telemetry.meters,
      (member) => context.cluster().nameOf(member),
      () => new NodeStatus(data.memory.status).get("removed") === 1,
    ),
    record: data.record,
    random: randomBelow,
    logClock,
  });
}

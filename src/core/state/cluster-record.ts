import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";

/** Stored encrypted. */
export interface ClusterIdentity {
  name: string;
  id: string;
}

export const CLUSTER_KEY = clusterKey("core", "cluster");
export const clusterRecord = jsonRecord<ClusterIdentity>("cluster", 1);

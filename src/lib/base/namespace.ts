/** The root namespace's id. What belongs to the cluster has none (`clusterKey` of storage/key-areas.ts). */
export const ROOT_NAMESPACE = "root";

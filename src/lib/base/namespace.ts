/** The root namespace's ID. Cluster-wide records have no namespace (see `clusterKey`). */
export const ROOT_NAMESPACE = "root";

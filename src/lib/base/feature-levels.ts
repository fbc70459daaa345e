// Feature levels version the formats of log entries, records and messages. Members advertise the highest
// level that they read, and a feature waits until all members read its level.
export const KNOWS_LEASES = 2;
export const KNOWS_IMPORTS = 3;
export const KNOWS_NAMESPACES = 4;
export const KNOWS_SITES = 5;
export const KNOWS_V0_2 = 6;
export const FEATURE_LEVEL = KNOWS_V0_2;

/** The features that require each level. */
export const FEATURES: ReadonlyMap<number, string> = new Map([
  [KNOWS_LEASES, "engines with leases"],
  [KNOWS_IMPORTS, "restoring snapshots and importing data"],
  [KNOWS_NAMESPACES, "namespaces"],
  [KNOWS_SITES, "disaster recovery"],
  [KNOWS_V0_2, "the features of version 0.2.0"],
]);

// Formats of log entries, records and messages, in the order in which releases began to write them. Members
// tell each other the highest that they read, and whatever needs a higher one waits until all do.
export const KNOWS_LEASES = 2;
export const KNOWS_IMPORTS = 3;
export const KNOWS_NAMESPACES = 4;
export const KNOWS_SITES = 5;
export const KNOWS_V0_2 = 6;
export const FEATURE_LEVEL = KNOWS_V0_2;

/** What cannot be used while a member reads less. */
export const FEATURES: ReadonlyMap<number, string> = new Map([
  [KNOWS_LEASES, "engines with leases"],
  [KNOWS_IMPORTS, "restoring snapshots and importing data"],
  [KNOWS_NAMESPACES, "namespaces"],
  [KNOWS_SITES, "disaster recovery"],
  [KNOWS_V0_2, "the features of version 0.2.0"],
]);

// Versions the formats of log entries, records and messages. Members advertise the highest level that they
// read. A new format raises it, and is used only if `ClusterMembers.allRead` is true.
export const KNOWS_RESTORE_PLANS = 7;
export const FEATURE_LEVEL = KNOWS_RESTORE_PLANS;

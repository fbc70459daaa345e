/**
 * Versions the formats of log entries, records and messages. Members advertise the highest level that they
 * read. A new format raises it, and is not written while `MembershipOperations.below` names a member.
 */
export const FEATURE_LEVEL = 6;

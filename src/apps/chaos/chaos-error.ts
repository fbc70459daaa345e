/** The run cannot start or continue, for a reason that the message explains to the operator. */
export class ChaosError extends Error {}

/** A flag has an invalid value. */
export class UsageError extends ChaosError {}

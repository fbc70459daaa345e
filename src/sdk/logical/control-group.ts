// What a policy's `control_group` requires before a request may run.

export interface Factor {
  readonly name: string;
  /** The capabilities that need approval, as a `CapabilitySet`. */
  readonly capabilities: number;
  /** Members of any of these groups may approve. Names are lowercase. */
  readonly groupNames: readonly string[];
  readonly groupIds: readonly string[];
  readonly approvals: number;
  /** How long the request waits for its approvals. */
  readonly ttlSeconds: number;
}

/** Whether a request has the approvals that all of these factors require. */
export type ApprovalCheck = (factors: readonly Factor[]) => boolean;

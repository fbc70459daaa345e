// A delegation that results from an access request (core/identity/access), stored in the requester's entity.
import type { DelegatedAcl, Delegation } from "./delegation.ts";

export interface AccessGrant extends Delegation {
  /** ID of the request. */
  readonly request: string;
  readonly untilMs: number;
  readonly within: string;
}

export interface LiveGrant {
  readonly grant: AccessGrant;
  readonly acl: DelegatedAcl;
}

/** Shown in place of a policy name where a response explains why a request is allowed. */
export function nameOfGrant({ request }: Pick<AccessGrant, "request">): string {
  return `access request ${request}`;
}

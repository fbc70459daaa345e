// A token, entity or group whose permissions are checked.
import type { LiveGrant } from "./access-grant.ts";
import type { TemplateContext } from "./caller-identity.ts";

export interface PolicySubject {
  /** Id of the namespace to which the policies belong. */
  readonly namespace: string;
  /** Its path, with trailing slash. Absent: the root. */
  readonly namespacePath?: string | undefined;
  /** The policies of the token and its identity. */
  readonly policies: readonly string[];
  /** For a limited token: these and the policies that it omits, which restrict it but grant nothing. */
  readonly restrictingPolicies?: readonly string[];
  readonly templates?: TemplateContext | undefined;
  /** Temporary access grants. */
  readonly grants?: readonly LiveGrant[] | undefined;
}

export interface EntitySubject extends PolicySubject {
  /** After any merges. */
  readonly entityId: string;
}

// The API paths that a caller must be able to read before a summary may explain a holder's permissions.
import type { PolicySubject } from "../../model/policy-subject.ts";

export function policyPath(name: string): string {
  return `sys/policies/acl/${name}`;
}

export function policySourcesOf({ policies, grants = [] }: PolicySubject): string[] {
  const granted = grants.flatMap(({ grant }) => ("policies" in grant.gives ? grant.gives.policies : []));
  return [
    ...[...policies, ...granted].map(policyPath),
    ...grants.map(({ grant }) => `identity/access/request/${grant.request}`),
  ];
}

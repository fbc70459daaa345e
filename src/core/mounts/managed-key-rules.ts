// Policies restrict top-level parameters, but a new mount has `allowed_managed_keys` inside `config`. Without
// this check, enabling a mount would bypass a rule that holds for tuning one.
import { nameList } from "#sdk/logical/fields/collections.ts";
import type { Request } from "#sdk/logical/request.ts";
import { type Acl, type AclQuestion, requireAllowed } from "../model/acl.ts";
import { allowedManagedKeys, type MountConfig } from "../state/mount-entry.ts";

interface Call {
  readonly acl: Acl | undefined;
  readonly request: Request;
}

/** Key names are case-insensitive, in a policy too. */
const FIELDS = { allowed_managed_keys: { ...nameList(""), isCaseless: true } } as const;

/** For a new mount: applies the parameter rules of its path and of its tune path. @throws VaultError */
export function requireAllowedManagedKeys(
  call: Call & { readonly ownAcl: Acl | undefined },
  config: MountConfig,
): void {
  const { acl, ownAcl, request } = call;
  requireManagedKeysAt(call, request.path, config);
  const path = `${request.path}/tune`;
  const tuning = { acl, request: { ...request, parameters: new Map() } };
  // A grant for only the mount hides its delegator's rules for the tune path, so it must cover that too.
  const isGranted = ownAcl !== acl && !ownAcl?.allows(questionOf(request, request.path));
  // A tune rule with a control group restricts the keys too.
  const mayTune = acl?.allows({ ...questionOf(tuning.request, path), isApproved: () => true });
  if (isGranted || mayTune) requireManagedKeysAt(tuning, path, config);
}

/** Applies the parameter rules of `path` to the names as they are stored. @throws VaultError */
export function requireManagedKeysAt({ acl, request }: Call, path: string, config: MountConfig): void {
  const names = allowedManagedKeys(config);
  if (names.length === 0) return;
  const parameters = new Map([...request.parameters, ["allowed_managed_keys", names]]);
  requireAllowed(acl, { ...questionOf(request, path), parameters, fields: FIELDS });
}

function questionOf(
  { operation, parameters, wrapTtlSeconds, isApproved }: Request,
  path: string,
): AclQuestion {
  return { operation, path, parameters, wrapTtlSeconds, isApproved, needsSudo: false };
}

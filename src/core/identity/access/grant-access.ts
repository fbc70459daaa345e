// Grants an access request: temporarily as a delegation, or permanently as a policy or group membership.
// Approvers can grant only what they have themselves, unless they may write policies.
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import type { AccessGrant } from "../../model/access-grant.ts";
import { type Acl, requireAllowed } from "../../model/acl.ts";
import { mayWritePolicies } from "../../model/delegation.ts";
import { escalatingPolicies } from "../../model/given-policies.ts";
import type { SystemReadCall, SystemWriteCall } from "../../model/system-path.ts";
import type { Entity } from "../entity.ts";
import { groupsAbove, unitedPolicies } from "../group.ts";
import type { Identity } from "../identity.ts";
import type { IdentityRecords } from "../identity-records.ts";
import { policiesOf } from "../metadata.ts";
import type { FoundRequest, RequestedAccess, Requester } from "./access-request.ts";

export interface Approval {
  /** 0: permanently. */
  readonly ttlSeconds: number;
  /** A policy or group to grant instead of the paths. "": neither. */
  readonly policy: string;
  readonly group: string;
}

/** @throws VaultError */
export function grantAccess(
  identity: Identity,
  call: SystemWriteCall,
  asked: FoundRequest,
  approval: Approval,
): void {
  const { person, request } = asked;
  if (approval.policy && approval.group) throwInvalid("expected a policy or a group, not both");
  // Such requests may still be stored.
  if (!(call.request.namespacePath ?? "").startsWith(person.namespacePath))
    throwInvalid("the requester's namespace is neither this one nor an ancestor of it");
  if ((approval.policy || approval.group) && person.namespace !== call.request.namespace)
    throwInvalid("the policies and groups of this user belong to another namespace");
  const records = identity.records(call.transaction, person.namespace);
  const entity = identity.currentEntity(call.transaction, person.namespace, person.entityId);
  if (!entity) throw new VaultError("not_found", "the entity of the requester no longer exists");
  const grants = otherGrants(entity, call, person, request.id);
  const changed =
    approval.ttlSeconds === 0
      ? { ...withGiftForGood(records, call, { entity, approval }), grants }
      : { ...entity, grants: [...grants, grantOf(records, call, asked, approval)] };
  // After the permission checks, so that only an approver who may grant a policy learns whether it exists.
  if (approval.policy && !call.policyExists(person.namespace, policiesOf([approval.policy])[0] ?? ""))
    throwInvalid(`policy: ${JSON.stringify(approval.policy)} not found; expected the name of one policy`);
  records.entities.save(entity, { ...changed, updatedAtMs: call.nowMs });
}

/** Whether a request's temporary grant is suspended because its delegator has lost the access. */
export function isStopped(
  identity: Identity,
  call: SystemReadCall,
  { person, request }: FoundRequest,
): boolean {
  const entity = identity.currentEntity(call.transaction, person.namespace, person.entityId);
  const grant = entity?.grants?.find((one) => isGrantOf(one, call, person, request.id));
  return !grant || call.reachOf(grant, person) === "none";
}

/** Revokes the temporary grant of a request. @returns whether there was one */
export function revokeGrant(
  identity: Identity,
  call: SystemWriteCall,
  person: Requester,
  id: string,
): boolean {
  const entity = identity.currentEntity(call.transaction, person.namespace, person.entityId);
  if (!entity?.grants?.some((grant) => isGrantOf(grant, call, person, id))) return false;
  const { entities } = identity.records(call.transaction, person.namespace);
  entities.save(entity, { ...entity, grants: otherGrants(entity, call, person, id) });
  return true;
}

function otherGrants(
  { grants = [] }: Entity,
  call: SystemWriteCall,
  person: Requester,
  id: string,
): readonly AccessGrant[] {
  return grants.filter((grant) => !isGrantOf(grant, call, person, id) && call.nowMs < grant.untilMs);
}

/** Older requests in different namespaces can have the same ID. */
function isGrantOf(
  { request, within }: AccessGrant,
  call: SystemReadCall,
  person: Requester,
  id: string,
): boolean {
  return request === id && within === withinOf(call, person);
}

function withinOf({ request }: SystemReadCall, person: Requester): string {
  return (request.namespacePath ?? "").slice(person.namespacePath.length);
}

function grantOf(
  records: IdentityRecords,
  call: SystemWriteCall,
  { person, request }: FoundRequest,
  { ttlSeconds, ...approval }: Approval,
): AccessGrant {
  const within = withinOf(call, person);
  const policies = givenPolicies(records, approval);
  const { capabilities, paths } = request;
  if (policies) requirePolicies(call, policies, approval.group !== "");
  else requirePermissions(call, request);
  const own = call.subRequests();
  const untilMs = call.nowMs + ttlSeconds * 1000;
  const { expiresAtMs } = own.caller;
  const gives = policies ? { policies } : { capabilities, paths };
  if (expiresAtMs > 0 && expiresAtMs < untilMs && !own.outlivesToken({ gives, within: "" }))
    call.warn("The grant stops working when your token expires, which is before the grant does");
  const grant: AccessGrant = {
    request: request.id,
    by: own.delegator(),
    untilMs,
    gives: policies ? gives : { capabilities, paths: paths.map((path) => within + path) },
    within,
    ...(within !== "" && { withinId: call.request.namespace }),
  };
  if (policies && call.reachOf(grant, person) !== "all")
    call.warn(
      "The grant excludes paths that you cannot access, such as those that a templated policy names for the requester",
    );
  return grant;
}

/** For a group, its current policies. `undefined`: the paths themselves are granted. */
function givenPolicies(
  records: IdentityRecords,
  { policy, group }: Pick<Approval, "policy" | "group">,
): readonly string[] | undefined {
  if (policy) return policiesOf([policy]);
  if (!group) return undefined;
  const member = { groupIds: [internalGroup(records, group)], aliases: [] };
  return unitedPolicies(
    [],
    groupsAbove(member, (id) => records.groups.byId(id)),
  );
}

function internalGroup(records: IdentityRecords, name: string): string {
  const found = records.groupByName(name) ?? throwInvalid("group not found");
  if (found.type === "external")
    throwInvalid("the members of an external group are managed by its auth method");
  return found.id;
}

/** The same change as through `identity/entity` or `identity/group`, so it needs the same permissions. */
function withGiftForGood(
  records: IdentityRecords,
  call: SystemWriteCall,
  { entity, approval: { policy, group } }: { entity: Entity; approval: Approval },
): Entity {
  if (policy) {
    const policies = [...new Set([...entity.policies, ...policiesOf([policy])])].sort();
    requireChange(call, `identity/entity/id/${entity.id}`, { policies });
    return { ...entity, policies };
  }
  if (!group) throwInvalid("ttl: permanent access requires a policy or a group");
  const id = internalGroup(records, group);
  requireChange(call, `identity/group/id/${id}`, { member_entity_ids: [entity.id] });
  return { ...entity, groupIds: [...new Set([...entity.groupIds, id])] };
}

function requireChange(call: SystemWriteCall, path: string, sent: Record<string, readonly string[]>): void {
  const parameters = new Map(Object.entries(sent));
  // The declared fields decide how a policy's values are compared, such as without case.
  const fields = call.findRoute(path)?.match?.path.fields;
  requireAllowed(call.ownAcl, {
    operation: "update",
    path,
    parameters,
    fields,
    wrapTtlSeconds: undefined,
    needsSudo: false,
  });
}

function requirePolicies(
  { ownAcl, caller, token, request }: SystemWriteCall,
  names: readonly string[],
  isGroup: boolean,
): void {
  const policies = token?.namespace === request.namespace ? (caller?.policies ?? []) : [];
  const lacking = escalatingPolicies(names, { policies, isSudo: mayWritePolicies(requireToken(ownAcl)) });
  if (lacking.length === 0) return;
  // The approver may not be allowed to read the group.
  rejectGift(isGroup ? "all policies of the group" : `the policies ${lacking.join(", ")}`);
}

function requirePermissions({ ownAcl }: SystemWriteCall, { paths, capabilities }: RequestedAccess): void {
  const own = requireToken(ownAcl);
  for (const path of paths) {
    const stem = path.replace(/\*$/, "");
    if (own.denies?.(stem))
      throw new VaultError("permission_denied", `you cannot grant ${path}: one of your policies denies it`);
    const held = mayWritePolicies(own) ? capabilities : own.capabilities(stem);
    const lacking = capabilities.filter((word) => !held.includes(word) && !held.includes("root"));
    if (lacking.length > 0) rejectGift(`${lacking.join(", ")} on ${path}`);
  }
}

function requireToken(acl: Acl | undefined): Acl {
  if (!acl) throw new VaultError("permission_denied", "no token");
  return acl;
}

function rejectGift(what: string): never {
  throw new VaultError(
    "permission_denied",
    `granting this requires ${what}, or permission to write policies`,
    {
      cause: "a permission that the caller lacks",
    },
  );
}

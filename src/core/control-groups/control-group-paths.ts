// sys/control-group: shows and approves held requests.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { PERMISSION_DENIED, permissionDenied } from "#lib/base/permission-denied.ts";
import { formatRfc3339 } from "#lib/base/rfc3339.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { objectOf } from "#sdk/framework/json/body-object.ts";
import { ListDetails } from "#sdk/framework/list-details.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { narrowing } from "#sdk/logical/fields/field.ts";
import { seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../model/system-path.ts";
import { heldRequestRecord } from "../state/held-request.ts";
import { isMember } from "./approvers.ts";
import {
  type ControlGroups,
  type Review,
  requesterDenied,
  SETTINGS_KEY,
  settingsRecord,
} from "./control-groups.ts";

const FIELDS = { accessor: text("Accessor of the wrapping token that the request returned.") };
const SETTINGS = {
  max_ttl: narrowing(seconds("Longest time that a request waits for approval. 0: as the policy says.")),
};
const AUTHORIZE = "sys/control-group/authorize";
const MAX_LISTED = 1000;
const MAX_APPROVALS = 1024;

type Call = SystemReadCall<typeof FIELDS>;

export function controlGroupPaths(groups: ControlGroups): AnyPath<unknown>[] {
  return [
    systemPath(FIELDS, {
      pattern: "control-group/request",
      access: "self",
      needsNoApproval: true,
      summary: "Read or list the requests that the caller has made or may approve.",
      operations: {
        update: systemReads((call) => show(groups, call)),
        list: systemReads((call) => list(groups, call)),
      },
    }),
    systemPath(FIELDS, {
      pattern: "control-group/authorize",
      changesAccess: true,
      summary: "Approve a request as a member of its control group.",
      operations: { update: systemWrites((call) => approve(groups, call)) },
    }),
  ];
}

export const controlGroupSettingsPath: AnyPath<unknown> = systemPath(SETTINGS, {
  pattern: "config/control-group",
  changesAccess: true,
  takesBounds: true,
  summary: "Settings for all control groups.",
  operations: {
    read: systemReads(({ transaction }) => ({
      data: { max_ttl: transaction.read(settingsRecord, SETTINGS_KEY)?.maxTtlSeconds ?? 0 },
    })),
    update: systemWrites(({ transaction, fields: { max_ttl: maxTtlSeconds } }) => {
      if (maxTtlSeconds === undefined) throwInvalid("max_ttl is required");
      if (maxTtlSeconds < 0) throwInvalid("max_ttl cannot be negative");
      transaction.write(settingsRecord, SETTINGS_KEY, { maxTtlSeconds });
    }),
    delete: systemWrites(({ transaction }) => void transaction.delete(SETTINGS_KEY)),
  },
});

async function requireReview(groups: ControlGroups, { transaction, request, fields }: Call): Promise<Review> {
  if (!fields.accessor) throwInvalid("missing accessor");
  return (
    (await groups.find(transaction, request.namespace, fields.accessor)) ?? throwInvalid("invalid accessor")
  );
}

async function show(groups: ControlGroups, call: Call): Promise<Response> {
  const review = await requireReview(groups, call);
  if (!maySee(call, review)) throw permissionDenied("the caller is neither the requester nor an approver");
  const parameters = objectOf(groups.parametersOf(call.transaction, review.token));
  const { target } = review.held;
  const query = target?.slice(target.indexOf("?") + 1);
  return {
    data: { ...describe(call, review), request_data: parameters, ...(query && { request_query: query }) },
  };
}

async function list(groups: ControlGroups, call: Call): Promise<Response | undefined> {
  const keys: string[] = [];
  const details = new ListDetails();
  const pause = timeSlices();
  for await (const review of groups.all(call.transaction, call.request.namespace)) {
    await pause();
    if (!review.factors || !maySee(call, review)) continue;
    if (keys.length === MAX_LISTED) {
      const { warnings = [], ...response } = details.response(keys);
      return { ...response, warnings: [`only ${MAX_LISTED} requests are listed`, ...warnings] };
    }
    keys.push(review.token.accessor);
    details.add(review.token.accessor, describe(call, review));
  }
  return keys.length > 0 ? details.response(keys) : undefined;
}

async function approve(groups: ControlGroups, call: SystemWriteCall<typeof FIELDS>): Promise<Response> {
  const { key, held, approvers, factors } = await requireReview(groups, call);
  const origin = call.subRequests().origin();
  const entityId = entityIn(call, held.requester.namespace);
  const user = approvers.user(entityId);
  if (approvers.isOfRequester(origin)) throw denied("users cannot approve their own requests");
  if (!factors) throw requesterDenied();
  if (!user || !factors.some((factor) => isMember(user, factor)))
    throw denied("only members of the request's control group can approve it");
  if (approvers.hasApproved(origin)) {
    if (approvers.counted.some(({ id }) => id === user.id))
      return { data: { approved: approvers.satisfy(factors) } };
    throw denied("a user who created or holds this token has already approved the request");
  }
  if (held.approvals.length >= MAX_APPROVALS)
    throwInvalid(`a request takes at most ${MAX_APPROVALS} approvals`);
  const approvals = [...held.approvals, { entityId, origin }];
  call.transaction.write(heldRequestRecord, key, { ...held, approvals });
  const after = await requireReview(groups, call);
  return { data: { approved: after.approvers.satisfy(factors) } };
}

function denied(reason: string): VaultError {
  return new VaultError("permission_denied", `${PERMISSION_DENIED}: ${reason}`);
}

/** "": the caller has no entity in that namespace. */
function entityIn({ token, caller }: Call, namespace: string): string {
  return token?.namespace === namespace ? (caller?.entityId ?? "") : "";
}

/** The request's data may hold secrets. */
function maySee(call: Call, review: Review): boolean {
  return isRequester(call, review) || isApprover(call, review) || call.caller?.isRoot === true;
}

function isRequester(call: Call, { held, approvers }: Review): boolean {
  const { requester, operation, path } = held;
  if (requester.accessor !== "" && requester.accessor === call.token?.accessor) return true;
  // Other tokens of the entity may have fewer permissions, as when the user has given one to a program.
  const isSameUser = entityIn(call, requester.namespace) === approvers.user(requester.entityId)?.id;
  return isSameUser && call.requests.check({ operation, path, isApprovalAssumed: true });
}

function isApprover(call: Call, { held, approvers, factors = [] }: Review): boolean {
  const user = approvers.user(entityIn(call, held.requester.namespace));
  if (!user || !factors.some((factor) => isMember(user, factor))) return false;
  return call.requests.check({ operation: "update", path: AUTHORIZE });
}

function describe(call: Call, review: Review): JsonObject {
  const { token, held, approvers, factors } = review;
  const { entityId, displayName } = held.requester;
  const requester = approvers.user(entityId);
  const origin = call.subRequests().origin();
  return {
    approved: factors !== undefined && approvers.satisfy(factors),
    request_operation: held.operation,
    request_path: held.path,
    request_entity: { id: requester?.id ?? entityId, name: requester?.name ?? displayName },
    authorizations: approvers.counted.map(({ id, name }) => ({ entity_id: id, entity_name: name })),
    factors: (factors ?? []).map((factor) => ({
      name: factor.name,
      group_names: factor.groupNames,
      group_ids: factor.groupIds,
      approvals: approvers.countFor(factor),
      required_approvals: factor.approvals,
    })),
    is_own: isRequester(call, review),
    can_approve:
      isApprover(call, review) && !approvers.isOfRequester(origin) && !approvers.hasApproved(origin),
    creation_time: formatRfc3339(call.transaction.wallOf(token.createdAtMs)),
    expire_time: formatRfc3339(call.transaction.wallOf(token.expiresAtMs)),
  };
}

// identity/access/request: lists, reads and decides the access requests of all users.

import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { isCreatedBy } from "#sdk/framework/created-by.ts";
import { mapInSlices } from "#sdk/framework/time-slices.ts";
import { caseless } from "#sdk/logical/fields/field.ts";
import { boolean, seconds, text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import {
  type SystemAccess,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../../model/system-path.ts";
import { shownName } from "../entity.ts";
import type { Identity } from "../identity.ts";
import {
  allRequests,
  changeRequest,
  type FoundRequest,
  findRequest,
  isOpen,
  requesterOf,
} from "./access-request.ts";
import { describeRequest, responseOf } from "./describe-request.ts";
import { grantAccess, revokeGrant } from "./grant-access.ts";
import { requireText, requireTtl } from "./requested-access.ts";

const listFields = { open: boolean("List only requests that await a decision.") };
const fields = {
  id: text("ID of the request."),
  decision: text("grant or deny. Denying a granted request revokes the grant."),
  ttl: seconds(
    "Duration of the grant; 0 is permanent and requires a policy or group. Default: as requested.",
  ),
  policy: caseless(text("Grant this policy instead of the requested paths.")),
  group: caseless(text("Grant this group's policies instead, or membership if the grant is permanent.")),
  note: text("Note for the requester."),
};
type WriteDecision = SystemWriteCall<typeof fields>;

export function decisionPaths(identity: Identity): AnyPath<unknown>[] {
  return [
    systemPath(listFields, {
      pattern: "access/request",
      summary: "List access requests.",
      operations: {
        list: systemReads(async (call) => {
          const all = await allRequests(call.storage);
          const listed = call.fields.open ? all.filter(({ request }) => isOpen(request, call.nowMs)) : all;
          return responseOf(
            identity,
            call,
            await mapInSlices(listed, (asked) => withCurrentName(identity, call, asked)),
          );
        }),
      },
    }),
    systemPath(fields, {
      pattern: "access/request/:id",
      changesAccess: true,
      summary: "Read or decide another user's access request.",
      description: "A grant works only while its approver has the permission, or may write policies.",
      operations: {
        read: systemReads((call) => {
          const asked = findRequest(call.storage, call.fields.id ?? "");
          return asked && { data: describeRequest(identity, call, withCurrentName(identity, call, asked)) };
        }),
        update: systemWrites((call) => decide(identity, call)),
      },
    }),
  ];
}

/** Older records have the role ID of an AppRole as its name. */
function withCurrentName(
  identity: Identity,
  { transaction }: SystemAccess,
  { person, request }: FoundRequest,
): FoundRequest {
  const entity = identity.currentEntity(transaction, person.namespace, person.entityId);
  return { person: entity ? { ...person, name: shownName(entity) } : person, request };
}

function decide(identity: Identity, call: WriteDecision): Response | undefined {
  const { storage, nowMs, transaction, fields: given } = call;
  const { id = "", decision, policy = "", group = "", note = "" } = given;
  if (decision !== "grant" && decision !== "deny") throwInvalid("decision: expected grant or deny");
  requireText("note", note);
  const asked = findRequest(storage, id);
  if (!asked) {
    // An older grant may have outlived its request.
    const requester = decision === "deny" ? requesterOf(storage, id) : undefined;
    if (requester && revokeGrant(identity, call, requester, id)) return undefined;
    throw new VaultError("not_found", "access request not found");
  }
  const { namespace, entityId } = asked.person;
  const person = identity.currentEntity(transaction, namespace, entityId);
  const own = call.subRequests();
  const ids = person ? [person.id, ...person.mergedIds] : [entityId];
  if (isCreatedBy(own, (token) => ids.includes(token.entityId)))
    throw new VaultError("permission_denied", "users cannot decide their own requests", {
      cause: "the token belongs to the requester, or descends from one of their tokens",
    });
  const isGranted = decision === "grant";
  if (asked.request.decision?.isGranted && asked.request.untilMs === 0)
    throwInvalid("this grant is permanent: remove the policy or group membership from the entity");
  const ttlSeconds = given.ttl === 0 ? 0 : requireTtl(given.ttl ?? asked.request.ttlSeconds);
  if (isGranted) grantAccess(identity, call, asked, { ttlSeconds, policy, group });
  else revokeGrant(identity, call, asked.person, id);
  const untilMs = !isGranted ? nowMs : ttlSeconds === 0 ? 0 : nowMs + ttlSeconds * 1000;
  const by = own.caller.displayName;
  const revoked = isGranted ? {} : revocationOf(asked, note);
  const request = { ...asked.request, untilMs, decision: { isGranted, by, note, policy, group, ...revoked } };
  changeRequest(storage, asked, () => request);
  call.emitEvent("identity/access-decided", { dataPath: `access/request/${id}` });
  return { data: describeRequest(identity, call, withCurrentName(identity, call, { ...asked, request })) };
}

/** What a denial adds if it revokes a grant. */
function revocationOf({ request: { decision } }: FoundRequest, note: string) {
  if (!decision?.isGranted && !decision?.isRevoked) return {};
  return { isRevoked: true, note: note || decision.note } as const;
}

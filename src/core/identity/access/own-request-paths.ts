// identity/access/own: the caller's access requests. The policy `default` is enough, even where it is older
// than these paths, unless a rule denies them.
import { permissionDenied } from "#lib/base/permission-denied.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { DEFAULT_POLICY } from "#sdk/logical/policy-names.ts";
import { NO_PARAMETERS } from "../../model/read-fields.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../../model/system-path.ts";
import { shownName } from "../entity.ts";
import type { Identity } from "../identity.ts";
import {
  addRequest,
  changeRequest,
  type FoundRequest,
  findRequest,
  type Requester,
  requestsOf,
} from "./access-request.ts";
import { describeRequest, responseOf } from "./describe-request.ts";
import { revokeGrant } from "./grant-access.ts";
import { accessFields, readAccess } from "./requested-access.ts";

const idFields = { id: text("ID of the request.") };

export function ownRequestPaths(identity: Identity): AnyPath<unknown>[] {
  const ownRequest = (
    call: SystemReadCall<typeof idFields> | SystemWriteCall<typeof idFields>,
  ): FoundRequest => {
    const person = userOf(identity, call);
    const found = findRequest(call.storage, call.fields.id ?? "");
    if (found?.person.entityId !== person.entityId)
      throw new VaultError("not_found", "access request not found");
    return { ...found, person };
  };
  const access = { access: "self" } as const;
  return [
    systemPath(accessFields, {
      ...access,
      pattern: "access/own",
      summary: "Request access, and list the caller's requests.",
      operations: {
        list: systemReads((call) => {
          const person = userOf(identity, call);
          return responseOf(
            identity,
            call,
            requestsOf(call.storage, person).map((request) => ({ person, request })),
          );
        }),
        update: systemWrites(async (call) => {
          const person = userOf(identity, call);
          const requested = readAccess(call.fields);
          const request = await addRequest(call.storage, call.request.namespace, person, requested);
          // A repeated request emits no event.
          if (request.askedMs === call.nowMs)
            call.emitEvent("identity/access-asked", { dataPath: `access/request/${request.id}` });
          return { data: describeRequest(identity, call, { person, request }) };
        }),
      },
    }),
    systemPath(idFields, {
      ...access,
      pattern: "access/own/:id",
      changesAccess: true,
      summary: "One of the caller's access requests.",
      operations: {
        read: systemReads((call) => ({
          data: describeRequest(identity, call, ownRequest(call)),
        })),
        delete: systemWrites(
          (call) => {
            const own = ownRequest(call);
            if (own.request.decision?.isGranted && own.request.untilMs === 0)
              throwInvalid(
                "permanent access cannot be withdrawn: ask an administrator to remove the policy or group",
              );
            revokeGrant(identity, call, own.person, own.request.id);
            changeRequest(call.storage, own, () => undefined);
          },
          { summary: "Withdraw the request, or return its temporary grant." },
        ),
      },
    }),
  ];
}

/** @throws VaultError permission_denied */
function userOf(identity: Identity, call: SystemReadCall): Requester {
  const { caller, token, acl, request, transaction } = call;
  if (!caller || !token || !acl) throw permissionDenied("no token");
  const { operation, path, isApproved } = request;
  const question = { operation, path, parameters: NO_PARAMETERS, wrapTtlSeconds: undefined } as const;
  const isAllowed = acl.allows({ ...question, isApproved, isWithoutBody: true, needsSudo: false });
  if (!isAllowed && (!caller.policies.includes(DEFAULT_POLICY) || acl.denies?.(path, undefined, true)))
    throw permissionDenied(`no ${operation} on ${path}`);
  const { namespace, namespacePath = "" } = token;
  if (!(request.namespacePath ?? "").startsWith(namespacePath))
    throw permissionDenied("the namespace is neither that of the token nor below it");
  const entity = identity.currentEntity(transaction, namespace, caller.entityId);
  if (!entity) throwInvalid("access requests require a token with an entity: log in with an auth method");
  return { entityId: entity.id, namespace, namespacePath, name: shownName(entity) };
}

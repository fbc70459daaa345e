// identity/mfa/login-enforcement: which logins require MFA.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { nameList } from "#sdk/logical/fields/collections.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import type { Request } from "#sdk/logical/request.ts";
import { namesWithInfo } from "#sdk/logical/response.ts";
import {
  type SystemReadCall,
  type SystemWriteCall,
  systemPath,
  systemReads,
  systemWrites,
} from "../../model/system-path.ts";
import { idsFrom, shownNamespace } from "../../state/namespace-record.ts";
import type { Identity } from "../identity.ts";
import {
  allMethods,
  type Enforcement,
  mfaSettingsFor,
  readMfaSettings,
  writeMfaSettings,
} from "./factor-settings.ts";

const FIELDS = {
  name: text("Name of the enforcement."),
  mfa_method_ids: nameList("IDs of MFA methods. A login must pass one of them."),
  auth_method_accessors: nameList("Accessors of auth methods whose logins need MFA."),
  auth_method_types: nameList("Types of auth methods whose logins need MFA, such as userpass."),
  identity_group_ids: nameList("IDs of groups whose members need MFA, including members of nested groups."),
  identity_entity_ids: nameList("IDs of entities that need MFA."),
};
type ReadEnforcement = SystemReadCall<typeof FIELDS>;
type WriteEnforcement = SystemWriteCall<typeof FIELDS>;
const MAX_ENFORCEMENTS = 1000;

export function enforcementPaths(identity: Identity): readonly AnyPath<unknown>[] {
  return [listPath, enforcementPath(identity)];
}

const listPath = systemPath({
  pattern: "mfa/login-enforcement",
  summary: "List the names of all login enforcements.",
  operations: {
    list: systemReads(({ transaction, request }) => {
      const { enforcements } = readMfaSettings(transaction, request.namespace);
      return namesWithInfo(enforcements.map((one) => [one.name, describe(one, request)]));
    }),
  },
});

const enforcementPath = (identity: Identity) =>
  systemPath(FIELDS, {
    pattern: "mfa/login-enforcement/:name",
    keepsOmitted: { except: ["mfa_method_ids"] },
    changesAccess: true,
    takesBounds: true,
    summary: "Manage an MFA login enforcement.",
    operations: {
      read: systemReads((call) => {
        const found = enforcementOf(call);
        return found && { data: describe(found, call.request) };
      }),
      update: systemWrites((call) => save(identity, call), {
        summary: "Require MFA for matching logins.",
      }),
      delete: systemWrites(
        (call) => {
          const { transaction, request, fields } = call;
          if (!enforcementOf(call)) return;
          const settings = readMfaSettings(transaction, request.namespace);
          const enforcements = settings.enforcements.filter(({ name }) => name !== fields.name);
          writeMfaSettings(transaction, request.namespace, { ...settings, enforcements });
        },
        { summary: "Delete a login enforcement. Its logins may no longer require MFA." },
      ),
    },
  });

function enforcementOf({
  transaction,
  request,
  fields,
}: Pick<ReadEnforcement, "transaction" | "request" | "fields">): Enforcement | undefined {
  const { enforcements } = readMfaSettings(transaction, request.namespace);
  return enforcements.find(({ name }) => name === fields.name);
}

/** As in Vault, omitted fields are kept, so adding a group exempts no user from MFA. */
async function save(identity: Identity, call: WriteEnforcement): Promise<undefined> {
  const { transaction, request, fields } = call;
  const settings = readMfaSettings(transaction, request.namespace);
  const before = enforcementOf(call);
  const { mfa_method_ids: methodIds = [] } = fields;
  const usable = mfaSettingsFor(transaction, request.namespacePath);
  const known = new Set(allMethods(usable).map(({ id }) => id));
  if (methodIds.length === 0) throwInvalid("missing method ids");
  const unknown = methodIds.find((id) => !known.has(id));
  if (unknown !== undefined)
    throwInvalid("one of the provided method ids doesn't exist: see identity/mfa/method");
  const enforcement: Enforcement = {
    id: before?.id ?? randomUuid(),
    name: fields.name ?? "",
    methodIds,
    mountAccessors: fields.auth_method_accessors ?? before?.mountAccessors ?? [],
    mountTypes: fields.auth_method_types ?? before?.mountTypes ?? [],
    groupIds: fields.identity_group_ids ?? before?.groupIds ?? [],
    entityIds: fields.identity_entity_ids ?? before?.entityIds ?? [],
  };
  const { mountAccessors, mountTypes, groupIds, entityIds } = enforcement;
  if ([mountAccessors, mountTypes, groupIds, entityIds].every((ids) => ids.length === 0)) {
    throwInvalid(
      "One of auth_method_accessors, auth_method_types, identity_group_ids, identity_entity_ids must be specified",
    );
  }
  await requireKnown(identity, call, enforcement);
  const others = settings.enforcements.filter(({ name }) => name !== enforcement.name);
  if (others.length >= MAX_ENFORCEMENTS)
    throwInvalid(`at most ${MAX_ENFORCEMENTS} login enforcements are allowed`);
  writeMfaSettings(transaction, request.namespace, {
    ...settings,
    enforcements: [...others, enforcement],
  });
}

/**
 * A misspelled name would enforce nothing. Names may refer to this namespace or its descendants.
 * @throws VaultError invalid_request
 */
async function requireKnown(
  identity: Identity,
  { transaction, request }: WriteEnforcement,
  { mountAccessors, mountTypes, groupIds, entityIds }: Enforcement,
): Promise<void> {
  const unknown = {
    "auth method accessors": new Set(mountAccessors),
    "auth method types": new Set(mountTypes),
    "group ids": new Set(groupIds),
    "entity ids": new Set(entityIds),
  };
  const isDone = () => Object.values(unknown).every(({ size }) => size === 0);
  for await (const namespace of idsFrom(transaction, request)) {
    for (const { accessor, type } of await identity.authMounts(transaction, namespace)) {
      unknown["auth method accessors"].delete(accessor);
      unknown["auth method types"].delete(type);
    }
    const { groups } = identity.records(transaction, namespace);
    for (const id of groupIds) if (groups.byId(id)) unknown["group ids"].delete(id);
    for (const id of entityIds)
      if (identity.currentEntity(transaction, namespace, id)) unknown["entity ids"].delete(id);
    if (isDone()) return;
  }
  for (const [what, [first]] of Object.entries(unknown))
    if (first !== undefined) throwInvalid(`one of the ${what} provided is invalid: ${JSON.stringify(first)}`);
}

function describe(enforcement: Enforcement, request: Request): JsonObject {
  return {
    id: enforcement.id,
    name: enforcement.name,
    ...shownNamespace(request),
    mfa_method_ids: enforcement.methodIds,
    auth_method_accessors: enforcement.mountAccessors,
    auth_method_types: enforcement.mountTypes,
    identity_group_ids: enforcement.groupIds,
    identity_entity_ids: enforcement.entityIds,
  };
}

// -format=json: two-space indentation, and responses with Vault's field names.
import type { AuthInfo, Envelope, WrapInfo } from "#lib/client/envelope.ts";
import { isJsonObject, type Json, type JsonObject, stringifyJson } from "#lib/client/json-text.ts";

export function jsonOutput(value: Json): string {
  return stringifyJson(value, 2);
}

/** Sorts the keys of all maps, as Go does. */
export function sortedMembers(value: Json): Json {
  if (Array.isArray(value)) return value.map(sortedMembers);
  if (!isJsonObject(value)) return value;
  return Object.fromEntries(
    Object.keys(value)
      .sort()
      .map((name) => [name, sortedMembers(value[name] ?? null)]),
  );
}

/** A response with its fields in Vault's order. */
export function envelopeJson(envelope: Envelope): JsonObject {
  return {
    request_id: envelope.requestId,
    lease_id: envelope.leaseId,
    lease_duration: envelope.leaseDurationSeconds,
    renewable: envelope.renewable,
    data: sortedMembers(envelope.data ?? null),
    warnings: envelope.warnings ?? null,
    ...(envelope.auth === undefined ? {} : { auth: authJson(envelope.auth) }),
    ...(envelope.wrapInfo === undefined ? {} : { wrap_info: wrapJson(envelope.wrapInfo) }),
    ...(envelope.mountType ? { mount_type: envelope.mountType } : {}),
  };
}

function authJson(auth: AuthInfo): JsonObject {
  return {
    client_token: auth.clientToken,
    accessor: auth.accessor,
    policies: auth.policies ?? null,
    token_policies: auth.tokenPolicies ?? null,
    identity_policies: auth.identityPolicies ?? null,
    metadata: auth.metadata ?? null,
    orphan: auth.orphan,
    entity_id: auth.entityId,
    lease_duration: auth.leaseDurationSeconds,
    renewable: auth.renewable,
    mfa_requirement: auth.mfaRequirement ?? null,
  };
}

function wrapJson(wrap: WrapInfo): JsonObject {
  return {
    token: wrap.token,
    accessor: wrap.accessor,
    ttl: wrap.ttlSeconds,
    creation_time: wrap.creationTime,
    creation_path: wrap.creationPath,
    wrapped_accessor: wrap.wrappedAccessor,
  };
}

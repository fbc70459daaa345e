// Reads Vault's response envelope. A field of an unexpected type counts as absent.
import { nextPageAfter } from "#lib/base/list-pages.ts";
import { isJsonObject, type Json, type JsonObject, numberOf, textOf, textsOf } from "./json-text.ts";

export interface AuthInfo {
  readonly clientToken: string;
  readonly accessor: string;
  readonly policies: readonly string[] | undefined;
  readonly tokenPolicies: readonly string[] | undefined;
  readonly identityPolicies: readonly string[] | undefined;
  readonly metadata: Readonly<Record<string, string>> | undefined;
  readonly orphan: boolean;
  readonly entityId: string;
  readonly leaseDurationSeconds: number;
  readonly renewable: boolean;
  readonly mfaRequirement: JsonObject | undefined;
  readonly hasUseLimit?: true;
}

export interface WrapInfo {
  readonly token: string;
  readonly accessor: string;
  readonly ttlSeconds: number;
  readonly creationTime: string;
  readonly creationPath: string;
  readonly wrappedAccessor: string;
}

export interface Envelope {
  readonly requestId: string;
  readonly leaseId: string;
  readonly leaseDurationSeconds: number;
  readonly renewable: boolean;
  readonly data: JsonObject | undefined;
  readonly warnings: readonly string[] | undefined;
  readonly auth: AuthInfo | undefined;
  readonly wrapInfo: WrapInfo | undefined;
  readonly mountType: string | undefined;
  /** The write-only fields that have a stored value. */
  readonly secretsSet?: readonly string[];
  /** As in `ApiResponse`. */
  readonly ageMs?: number;
}

export function readEnvelope(body: JsonObject): Envelope {
  return ENVELOPE_MEMBERS.some((name) => Object.hasOwn(body, name))
    ? readMembers(body)
    : { ...readMembers({}), data: body };
}

/** The pages of a list as one response. */
export function joinedPages(pages: readonly Envelope[]): Envelope | undefined {
  const [first] = pages;
  if (!first?.data || nextPageAfter(first.warnings) === undefined) return first;
  const keys = pages.flatMap(({ data }) => textsOf(data?.keys));
  const rows = pages.flatMap(({ data }) =>
    isJsonObject(data?.key_info) ? Object.entries(data.key_info) : [],
  );
  const data = { keys, ...(rows.length > 0 && { key_info: Object.fromEntries(rows) }) };
  return { ...first, data, warnings: undefined };
}

/** A body without any of these members, such as that of sys/health, is data as a whole. */
const ENVELOPE_MEMBERS = [
  "request_id",
  "lease_id",
  "data",
  "auth",
  "wrap_info",
  "warnings",
  "lease_duration",
];

function readMembers(body: JsonObject): Envelope {
  return {
    requestId: textOf(body.request_id),
    leaseId: textOf(body.lease_id),
    leaseDurationSeconds: numberOf(body.lease_duration) ?? 0,
    renewable: body.renewable === true,
    data: isJsonObject(body.data) ? body.data : undefined,
    warnings: textList(body.warnings),
    auth: isJsonObject(body.auth) ? readAuth(body.auth) : undefined,
    wrapInfo: isJsonObject(body.wrap_info) ? readWrapInfo(body.wrap_info) : undefined,
    ...(body.secrets_set !== undefined && { secretsSet: textsOf(body.secrets_set) }),
    mountType: typeof body.mount_type === "string" ? body.mount_type : undefined,
  };
}

function readAuth(auth: JsonObject): AuthInfo {
  return {
    clientToken: textOf(auth.client_token),
    accessor: textOf(auth.accessor),
    policies: textList(auth.policies),
    tokenPolicies: textList(auth.token_policies),
    identityPolicies: textList(auth.identity_policies),
    metadata: isJsonObject(auth.metadata) ? textRecord(auth.metadata) : undefined,
    orphan: auth.orphan === true,
    entityId: textOf(auth.entity_id),
    leaseDurationSeconds: numberOf(auth.lease_duration) ?? 0,
    renewable: auth.renewable === true,
    mfaRequirement: isJsonObject(auth.mfa_requirement) ? auth.mfa_requirement : undefined,
    ...((numberOf(auth.num_uses) ?? 0) > 0 && { hasUseLimit: true }),
  };
}

function readWrapInfo(wrap: JsonObject): WrapInfo {
  return {
    token: textOf(wrap.token),
    accessor: textOf(wrap.accessor),
    ttlSeconds: numberOf(wrap.ttl) ?? 0,
    creationTime: textOf(wrap.creation_time),
    creationPath: textOf(wrap.creation_path),
    wrappedAccessor: textOf(wrap.wrapped_accessor),
  };
}

function textList(value: Json | undefined): string[] | undefined {
  return Array.isArray(value) ? value.filter((item): item is string => typeof item === "string") : undefined;
}

function textRecord(record: JsonObject): Record<string, string> {
  return Object.fromEntries(
    Object.entries(record).filter((entry): entry is [string, string] => typeof entry[1] === "string"),
  );
}

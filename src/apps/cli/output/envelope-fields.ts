// The fields of a response: all as table rows, or one by its name in the table.
import type { AuthInfo, Envelope, WrapInfo } from "#lib/client/envelope.ts";
import { type Json, type JsonObject, numberOf, ownMember } from "#lib/client/json-text.ts";
import { mfaMethodsOf } from "../mfa.ts";
import { humanDuration, isInSeconds, plainText, quotedList } from "./text.ts";

type Row = readonly [key: string, value: string];

/** In Vault's order: lease, auth, wrapping, data. */
export function envelopeRows(envelope: Envelope): Row[] {
  const rows = leaseRows(envelope);
  if (envelope.auth !== undefined) rows.push(...authRows(envelope.auth));
  if (envelope.wrapInfo !== undefined) rows.push(...wrapRows(envelope.wrapInfo));
  if (envelope.data !== undefined) rows.push(...dataRows(envelope.data));
  return rows;
}

export function dataRows(data: JsonObject): Row[] {
  return Object.keys(data)
    .sort()
    .map((name) => [name, cellOf(name, data[name])]);
}

function cellOf(name: string, value: Json | undefined): string {
  const seconds = isInSeconds(name) ? secondsOf(value) : undefined;
  return seconds === undefined ? plainText(value) : humanDuration(seconds);
}

function secondsOf(value: Json | undefined): number | undefined {
  if (typeof value === "string" && /^\d+$/.test(value)) return Number(value);
  return numberOf(value);
}

function leaseRows(envelope: Envelope): Row[] {
  const duration = humanDuration(envelope.leaseDurationSeconds);
  if (envelope.leaseId !== "") {
    return [
      ["lease_id", envelope.leaseId],
      ["lease_duration", duration],
      ["lease_renewable", String(envelope.renewable)],
    ];
  }
  // kv version 1 returns a duration without a lease: the recommended refresh interval.
  return envelope.leaseDurationSeconds > 0 ? [["refresh_interval", duration]] : [];
}

function authRows(auth: AuthInfo): Row[] {
  const mfa = auth.mfaRequirement;
  if (mfa !== undefined) {
    return [
      ["mfa_request_id", plainText(mfa.mfa_request_id)],
      ...mfaMethodsOf(mfa).flatMap((factor): Row[] => {
        const name = `mfa_constraint_${factor.constraint}_${factor.type}`;
        return [
          [`${name}_id`, factor.id],
          [`${name}_uses_passcode`, String(factor.usesPasscode)],
          ...(factor.name === "" ? [] : [[`${name}_name`, factor.name] as const]),
        ];
      }),
    ];
  }
  const metadata = Object.entries(auth.metadata ?? {}).sort(([a], [b]) => (a < b ? -1 : 1));
  return [
    ["token", auth.clientToken],
    ["token_accessor", auth.accessor],
    ["token_duration", auth.leaseDurationSeconds === 0 ? "∞" : humanDuration(auth.leaseDurationSeconds)],
    ["token_renewable", String(auth.renewable)],
    ["token_policies", quotedList(auth.tokenPolicies)],
    ["identity_policies", quotedList(auth.identityPolicies)],
    ["policies", quotedList(auth.policies)],
    ...metadata.map(([name, value]): Row => [`token_meta_${name}`, value]),
  ];
}

function wrapRows(wrap: WrapInfo): Row[] {
  const rows: Row[] = [
    ["wrapping_token:", wrap.token],
    ["wrapping_accessor:", wrap.accessor],
    ["wrapping_token_ttl:", humanDuration(wrap.ttlSeconds)],
    ["wrapping_token_creation_time:", goTime(wrap.creationTime)],
    ["wrapping_token_creation_path:", wrap.creationPath],
  ];
  if (wrap.wrappedAccessor !== "") rows.push(["wrapped_accessor:", wrap.wrappedAccessor]);
  return rows;
}

/** An RFC 3339 time in UTC as Go prints it: `2026-11-23 21:14:03.7 +0000 UTC`. */
function goTime(text: string): string {
  const match = /^(\d{4}-\d\d-\d\d)T(\d\d:\d\d:\d\d(?:\.\d+)?)Z$/.exec(text);
  return match === null ? text : `${match[1]} ${match[2]} +0000 UTC`;
}

/** The value for -field. @returns `undefined` if the response has no such field */
export function fieldValue(envelope: Envelope, field: string): Json | undefined {
  return (
    envelopeField(envelope, field) ??
    ownMember(envelope.data, field) ??
    wholeData(envelope, field) ??
    emptyField(envelope, field)
  );
}

/** Every response with data has these fields, because scripts read them even without a lease. */
function emptyField({ auth, wrapInfo, renewable }: Envelope, field: string): Json | undefined {
  if (auth !== undefined || wrapInfo !== undefined) return undefined;
  if (field === "lease_id") return "";
  if (field === "renewable") return renewable;
  return field === "lease_duration" || field === "refresh_interval" ? 0 : undefined;
}

function envelopeField({ auth, wrapInfo, ...envelope }: Envelope, field: string): Json | undefined {
  switch (field) {
    case "request_id":
      return envelope.requestId;
    case "lease_id":
      return envelope.leaseId === "" ? undefined : envelope.leaseId;
    case "lease_duration":
    case "refresh_interval":
      return envelope.leaseDurationSeconds > 0 ? envelope.leaseDurationSeconds : undefined;
    case "lease_renewable":
      return envelope.leaseId === "" ? undefined : envelope.renewable;
    default:
      return authField(auth, field) ?? wrapField(wrapInfo, field);
  }
}

function authField(auth: Envelope["auth"], field: string): Json | undefined {
  if (auth === undefined) return undefined;
  const values: Record<string, Json | undefined> = {
    token: auth.clientToken,
    token_accessor: auth.accessor,
    token_duration: auth.leaseDurationSeconds,
    token_renewable: auth.renewable,
    token_policies: auth.tokenPolicies ?? [],
    identity_policies: auth.identityPolicies ?? [],
    policies: auth.policies ?? [],
    entity_id: auth.entityId,
  };
  if (field.startsWith("token_meta_")) return ownMember(auth.metadata, field.slice("token_meta_".length));
  return Object.hasOwn(values, field) ? values[field] : undefined;
}

function wrapField(wrap: Envelope["wrapInfo"], field: string): Json | undefined {
  if (wrap === undefined) return undefined;
  const values: Record<string, Json> = {
    wrapping_token: wrap.token,
    wrapping_accessor: wrap.accessor,
    wrapping_token_ttl: wrap.ttlSeconds,
    wrapping_token_creation_time: wrap.creationTime,
    wrapping_token_creation_path: wrap.creationPath,
    wrapped_accessor: wrap.wrappedAccessor,
  };
  return ownMember(values, field);
}

function wholeData(envelope: Envelope, field: string): Json | undefined {
  return field === "data" ? envelope.data : undefined;
}

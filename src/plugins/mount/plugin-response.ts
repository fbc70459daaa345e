// Converts a plugin's response to a `Response`: data, a lease, a login, or a raw body.
import { decodeBase64, utf8, utf8Text } from "#lib/base/bytes.ts";
import { type JsonObject, parseKeepingNumbers, RawJson } from "#lib/base/json/raw-json.ts";
import type { Auth } from "#proto/plugin-backend_pb.js";
import type { AuthGrant, SecretGrant, TokenSettings } from "#sdk/logical/grants.ts";
import { isListOperation, type Operation } from "#sdk/logical/operation.ts";
import type { Response } from "#sdk/logical/response.ts";
import { isLeased, type PluginResponse, secondsOf } from "./plugin-port.ts";

/** Type name of the secrets that plugins create. */
export const PLUGIN_SECRET = "plugin";

/** Stored with the lease: what the plugin needs to renew or revoke it. */
export interface StoredSecret extends JsonObject {
  readonly path: string;
  /** The response's data, as JSON text. */
  readonly data: string;
  readonly internalData: string;
  readonly ttlSeconds: number;
  readonly maxTtlSeconds: number;
  readonly renewable: boolean;
  readonly issuedAtWallMs: number;
}

export interface Received {
  readonly operation: Operation;
  /** Relative to the mount. */
  readonly path: string;
  readonly response: PluginResponse | undefined;
  readonly data: unknown;
  /** Wall-clock time. */
  readonly respondedAtMs: number;
}

export function responseOf({
  operation,
  path,
  response,
  data,
  respondedAtMs,
}: Received): Response | undefined {
  if (!response) return undefined;
  const members = (typeof data === "object" && data !== null ? data : {}) as JsonObject;
  const raw = members.http_status_code === undefined ? undefined : rawResponse(members);
  if (raw) return { ...raw, ...headersOf(response) };
  if (isListOperation(operation) && !hasNames(members)) return undefined;
  const { secret, auth, warnings, wrapInfo } = response;
  const seconds = secondsOf(secret?.leaseOptions?.TTL);
  return {
    ...(data !== null && data !== undefined && dataOf(response.data, members, operation)),
    ...(warnings.length > 0 && { warnings }),
    ...headersOf(response),
    ...(isLeased(response) && { secret: secretGrant(storedSecret(path, response, respondedAtMs)) }),
    ...(secret && !isLeased(response) && { leaseDurationSeconds: seconds }),
    ...(auth && { auth: authGrant(path, auth, respondedAtMs) }),
    ...((wrapInfo?.TTL ?? 0n) > 0n && { wrap: { ttlSeconds: secondsOf(wrapInfo?.TTL) } }),
  };
}

/** A list's `key_info` is split into items, so that the pipeline can remove denied ones. */
function dataOf(bytes: Uint8Array, { keys, key_info: info }: JsonObject, operation: Operation): Response {
  const hasDetails = isListOperation(operation) && typeof info === "object" && info !== null;
  if (!hasDetails || Array.isArray(info)) return { rawData: new RawJson(bytes) };
  const exact = parseKeepingNumbers(bytes) as { key_info: object };
  return { data: { ...rawMembers(exact), keys, key_info: rawMembers(exact.key_info) } };
}

function rawMembers(object: object): JsonObject {
  return Object.fromEntries(
    Object.entries(object).map(([name, value]) => [name, new RawJson(utf8(JSON.stringify(value)))]),
  );
}

function hasNames({ keys }: JsonObject): boolean {
  return Array.isArray(keys) && keys.length > 0;
}

/** Plugins send bytes as base64 and text unchanged. */
function rawResponse({
  http_status_code: status,
  http_content_type: type,
  http_raw_body: body,
}: JsonObject): Response {
  const text = String(body ?? "");
  const bytes = decodeBase64(text) ?? utf8(text);
  return { status: Number(status), raw: { contentType: String(type ?? ""), body: bytes } };
}

function headersOf({ headers }: PluginResponse): Pick<Response, "headers"> {
  const entries = Object.entries(headers);
  if (entries.length === 0) return {};
  return { headers: Object.fromEntries(entries.map(([name, { header }]) => [name, header.join(", ")])) };
}

function secretGrant(internal: StoredSecret): SecretGrant {
  const { ttlSeconds, maxTtlSeconds, renewable } = internal;
  return { kind: PLUGIN_SECRET, connection: PLUGIN_SECRET, ttlSeconds, maxTtlSeconds, renewable, internal };
}

export function storedSecret(
  path: string,
  { data, secret }: PluginResponse,
  issuedAtWallMs: number,
): StoredSecret {
  const { TTL, MaxTTL, renewable = false } = secret?.leaseOptions ?? {};
  return {
    path,
    data: data.length > 0 ? utf8Text(data) : "{}",
    internalData: secret?.internalData ?? "{}",
    ttlSeconds: secondsOf(TTL),
    maxTtlSeconds: secondsOf(MaxTTL),
    renewable,
    issuedAtWallMs,
  };
}

const TOKEN_TYPES: readonly TokenSettings["type"][] = [
  "default",
  "service",
  "batch",
  "default-service",
  "default-batch",
];

/** Omits the plugin's tokens and entities: the core decides about the client's identity. */
export function authGrant(path: string, auth: Auth, issuedAtWallMs: number): AuthGrant {
  const { leaseOptions, alias, groupAliases } = auth;
  return {
    settings: {
      policies: [...new Set([...auth.policies, ...auth.tokenPolicies])],
      ttlSeconds: secondsOf(leaseOptions?.TTL),
      maxTtlSeconds: secondsOf(leaseOptions?.MaxTTL),
      explicitMaxTtlSeconds: secondsOf(auth.explicitMaxTtl),
      periodSeconds: secondsOf(auth.period),
      numUses: Number(auth.numUses),
      boundCidrs: auth.boundCidrs,
      noDefaultPolicy: auth.noDefaultPolicy,
      type: TOKEN_TYPES[auth.tokenType] ?? "default",
      ...(alias?.customMetadata && { aliasMetadata: { ...alias.customMetadata } }),
    },
    displayName: auth.displayName,
    metadata: auth.metadata,
    alias: { name: alias?.name ?? "", metadata: { ...alias?.metadata } },
    renewable: leaseOptions?.renewable ?? false,
    internal: {
      path,
      issuedAtWallMs,
      auth: JSON.parse(JSON.stringify({ ...auth, clientToken: "" }, asStored)),
    },
    groupAliases: groupAliases.map(({ name }) => name),
  };
}

/** Stored records use numbers instead of bigints, and omit type names. */
function asStored(name: string, value: unknown): unknown {
  if (name === "$typeName") return undefined;
  return typeof value === "bigint" ? Number(value) : value;
}

// Parses Vault's response envelope. Numbers in `data` keep the server's notation.
import { readJson } from "../encodings/json-reader.ts";
import { FunctionError } from "../function-error.ts";
import { fromBytes, ofBuffer } from "../text/byte-text.ts";
import { ZERO_TIME_MS } from "../values/instant.ts";
import { integerOf, isTrue, textOf } from "../values/kinds.ts";
import { Dict, JsonNumber, List, type Value } from "../values/value.ts";
import type { VaultAuth, VaultSecret, VaultWrapping } from "./dependency.ts";

const NOTHING = new Dict({ key: "string", value: "interface {}" });

/** Undefined if the body is not a JSON object. */
export function parseBody(body: Uint8Array): Dict | undefined {
  try {
    const value = readJson(ofBuffer(body), true);
    return value instanceof Dict ? value : undefined;
  } catch (error) {
    if (error instanceof FunctionError) return undefined;
    throw error;
  }
}

export const member = (dict: Dict, name: string): Value => dict.entries.get(name);
export const textAt = (dict: Dict, name: string): string => fromBytes(textOf(member(dict, name)) ?? "");

export function numberAt(dict: Dict, name: string): number {
  const value = member(dict, name);
  return value instanceof JsonNumber ? Number(value.text) : Number(integerOf(value) ?? 0);
}

export function dictAt(dict: Dict, name: string): Dict | undefined {
  const value = member(dict, name);
  return value instanceof Dict ? value : undefined;
}

export function textsAt(dict: Dict, name: string): string[] {
  const value = member(dict, name);
  return value instanceof List ? value.items.map((item) => fromBytes(textOf(item) ?? "")) : [];
}

const ENVELOPE = [
  "request_id",
  "lease_id",
  "lease_duration",
  "renewable",
  "data",
  "warnings",
  "auth",
  "wrap_info",
];

export function secretOfBody(body: Dict): VaultSecret {
  // A few paths, such as sys/health or the keys of OpenID, have no envelope: the whole body is data.
  const isBare = ENVELOPE.every((name) => !isTrue(member(body, name)) && !dictAt(body, name));
  const data = isBare ? body : dictAt(body, "data");
  return {
    requestId: textAt(body, "request_id"),
    leaseId: textAt(body, "lease_id"),
    leaseDurationSeconds: numberAt(body, "lease_duration"),
    isRenewable: member(body, "renewable") === true,
    data: data && data.entries.size > 0 ? data : undefined,
    warnings: textsAt(body, "warnings"),
    auth: authOf(dictAt(body, "auth")),
    wrapping: wrappingOf(dictAt(body, "wrap_info")),
  };
}

function authOf(auth: Dict | undefined): VaultAuth | undefined {
  if (auth === undefined) return undefined;
  const metadata = dictAt(auth, "metadata") ?? NOTHING;
  return {
    clientToken: textAt(auth, "client_token"),
    accessor: textAt(auth, "accessor"),
    policies: textsAt(auth, "policies"),
    metadata: Object.fromEntries(
      [...metadata.entries.keys()].map((key) => [fromBytes(String(key)), textAt(metadata, String(key))]),
    ),
    leaseDurationSeconds: numberAt(auth, "lease_duration"),
    isRenewable: member(auth, "renewable") === true,
    ...(numberAt(auth, "num_uses") > 0 && { hasUseLimit: true }),
  };
}

function wrappingOf(wrapping: Dict | undefined): VaultWrapping | undefined {
  if (wrapping === undefined) return undefined;
  const createdMs = Date.parse(textAt(wrapping, "creation_time"));
  return {
    token: textAt(wrapping, "token"),
    ttlSeconds: numberAt(wrapping, "ttl"),
    creationTimeMs: Number.isNaN(createdMs) ? ZERO_TIME_MS : createdMs,
    wrappedAccessor: textAt(wrapping, "wrapped_accessor"),
  };
}

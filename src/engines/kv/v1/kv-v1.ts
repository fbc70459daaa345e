// kv version 1: the body of a write is the secret. Each path holds one.

import { ByteReader } from "#lib/base/byte-reader.ts";
import { parseDurationSeconds } from "#lib/base/duration.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { readMembers } from "#migrations/records/secret-members.ts";
import { objectOf } from "#sdk/framework/json/body-object.ts";
import { requestedPage, scanNames } from "#sdk/framework/list-names.ts";
import { defineEngine } from "#sdk/logical/engine.ts";
import { text } from "#sdk/logical/fields/scalars.ts";
import type { MountContext } from "#sdk/logical/mount-context.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { bytesCodec } from "#sdk/logical/record.ts";
import type { Parameter } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";

interface KvV1 {
  defaultLeaseSeconds: number;
}

const pathFields = { path: text("Path of the secret.") };
type Call = ReadCall<typeof pathFields>;

const secretPath = definePath<KvV1>()(pathFields, {
  pattern: ":path*",
  runsOn: "any",
  takesAnyParameter: true,
  storesBody: true,
  summary: "Secrets by path.",
  description:
    "Returns the data exactly as it was written. A `ttl` field sets the lease duration of the response.",
  exists: (_engine, call) => call.storage.has(valueKey(call.fields.path ?? "")),
  recover: writes(recoverValue),
  operations: {
    read: reads(readValue, { summary: "Read a secret." }),
    update: writes(writeValue, { summary: "Write a secret." }),
    delete: writes(deleteValue, { summary: "Delete a secret." }),
    list: reads(listValues, { summary: "List keys under a path." }),
    scan: reads(scanValues, { summary: "List all keys under a path, recursively." }),
  },
});

// A stored secret and the lease duration that it names: hasLease(1) leaseSeconds(8), then the JSON object.
interface Value {
  /** Undefined: the mount's default. */
  leaseSeconds: number | undefined;
  data: RawJson;
}

export const valueRecord = bytesCodec<Value>(
  "kv-value",
  2,
  {
    encode(out, { leaseSeconds, data }) {
      out
        .u8(leaseSeconds === undefined ? 0 : 1)
        .u64(leaseSeconds ?? 0)
        .raw(data.bytes);
    },
    decode: (content) => recordOf(content, (input) => new RawJson(input.raw(input.remaining))),
  },
  { 1: (content) => recordOf(content, (input) => objectOf(readMembers(input))) },
);

function recordOf(content: Uint8Array, dataOf: (input: ByteReader) => RawJson): Value {
  const input = new ByteReader(content);
  const hasLease = input.u8() === 1;
  const leaseSeconds = input.u64();
  return { leaseSeconds: hasLease ? leaseSeconds : undefined, data: dataOf(input) };
}

const PREFIX = "v1/";

/** Version 2 has other prefixes, so an upgrade can move values one by one. */
export function valueKey(path: string): string {
  return PREFIX + path;
}

/** Serves mounts with the option `version` absent or 1. */
export const kvV1 = defineEngine<KvV1>({
  type: "kv",
  kind: "secret",
  isTransactional: true,
  paths: [secretPath],
  searchedNames: { storedBelow: valueKey(""), listedAt: (folder) => folder },
  open: ({ limits }: MountContext) => ({ defaultLeaseSeconds: limits.defaultTtlSeconds }),
});

function readValue(engine: KvV1, { storage, fields }: Call): Response | undefined {
  const value = storage.read(valueRecord, valueKey(fields.path ?? ""));
  if (!value) return undefined;
  const leaseDurationSeconds = value.leaseSeconds ?? engine.defaultLeaseSeconds;
  return { rawData: value.data, leaseDurationSeconds };
}

function writeValue(_engine: KvV1, call: WriteCall<typeof pathFields>): undefined {
  const { storage, fields, request } = call;
  const path = fields.path ?? "";
  if (path === "") throwInvalid("missing path");
  const { parameters } = request;
  if (parameters.size === 0) throwInvalid("missing data fields");
  const value = { leaseSeconds: leaseSecondsOf(parameters), data: objectOf(parameters) };
  storage.write(valueRecord, valueKey(path), value);
  call.emitEvent("kv-v1/write");
}

function recoverValue(_engine: KvV1, call: WriteCall<typeof pathFields>): undefined {
  const source = call.request.recovery?.source;
  const path = call.fields.path || throwInvalid("missing path");
  const value = source?.storage.get(valueKey(source.name)) ?? throwInvalid("no data in the snapshot");
  call.storage.put(valueKey(path), value);
  call.emitEvent("kv-v1/write");
}

function deleteValue(_engine: KvV1, { storage, fields, emitEvent }: WriteCall<typeof pathFields>): undefined {
  const { path = "" } = fields;
  if (path === "") return;
  storage.delete(valueKey(path));
  emitEvent("kv-v1/delete");
}

async function listValues(_engine: KvV1, { storage, request, fields }: Call): Promise<Response> {
  return { data: { keys: await storage.list(valueKey(fields.path ?? ""), requestedPage(request)) } };
}

async function scanValues(_engine: KvV1, { storage, request, fields }: Call): Promise<Response> {
  return { data: { keys: await scanNames(storage, valueKey(fields.path ?? ""), requestedPage(request)) } };
}

function leaseSecondsOf(parameters: ReadonlyMap<string, Parameter>): number | undefined {
  const given = parameters.get("ttl") ?? parameters.get("lease");
  return leaseSecondsIn(given instanceof RawJson ? given.parse() : given);
}

export function leaseSecondsIn(value: unknown): number | undefined {
  if (typeof value !== "string" && typeof value !== "number") return undefined;
  const seconds = parseDurationSeconds(value);
  return typeof seconds === "number" && value !== "" ? seconds : undefined;
}

// <mount>/data/:path: secrets. Their bytes go from the request to storage and back without being parsed.
import { utf8 } from "#lib/base/bytes.ts";
import { isMembers, mergePatch } from "#lib/base/json/merge-patch.ts";
import { type JsonObject, type JsonValue, parseKeepingNumbers, RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { object } from "#sdk/logical/fields/collections.ts";
import type { Field } from "#sdk/logical/fields/field.ts";
import { apiOnly } from "#sdk/logical/fields/form.ts";
import { integer } from "#sdk/logical/fields/scalars.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import type { Response } from "#sdk/logical/response.ts";
import { requireCas } from "./check-and-set.ts";
import { deleteNewest } from "./deletion.ts";
import type { StoredKey } from "./key-record.ts";
import { misplaced } from "./misplaced-path.ts";
import { deletionOf, type KvMount, readSettings, versionsToKeep } from "./mount-settings.ts";
import { authorOf, describeVersion, type SecretKey } from "./secret-key.ts";
import { eventVersions, forSecret, nothingToPatch, secretExists, secretPathField } from "./secret-path.ts";
import { addVersion, copyVersions, infoOf, readKey, versionBytes, writeKey } from "./stored-keys.ts";
import { isGone } from "./version-infos.ts";

type PatchCall = Omit<WriteCall, "fields"> & {
  fields: { readonly path?: string; readonly data?: RawJson; readonly options?: JsonObject };
};

/** Creates a version by JSON merge patch. The only write that parses the value; numbers keep all digits. */
async function patchData(path: string, call: PatchCall): Promise<Response | undefined> {
  const { data } = call.fields;
  if (!data) throwInvalid("no data provided");
  const { storage, nowMs } = call;
  const key = readKey(storage, path);
  const info = key && infoOf(storage, key, key.currentVersion);
  if (!key || !info) return nothingToPatch();
  requireWritable(call, key);
  if (isGone(info, nowMs))
    return { status: 404, data: describeVersion(key, key.currentVersion, info, storage) };
  const pause = timeSlices();
  const before = parseKeepingNumbers(versionBytes(storage, key, key.currentVersion));
  await pause();
  const patch = parseKeepingNumbers(data.bytes);
  await pause();
  const merged = mergePatch(before ?? {}, patch ?? {});
  await pause();
  return writeNewest(call, { type: "kv-v2/data-patch", path, key, value: utf8(JSON.stringify(merged)) });
}

const OPEN_OBJECT = 0x7b;
const EMPTY = new RawJson(utf8("{}"));
const OPEN_LIST = 0x5b;
const SPACE = 0x20;

const dataField: Field<RawJson> = {
  type: "object",
  description: "The secret: an object.",
  expected: "an object",
  sensitive: true,
  parse(parameter) {
    if (!(parameter instanceof RawJson)) return undefined;
    const { bytes } = parameter;
    if (bytes[0] === OPEN_OBJECT) return parameter;
    return parameter.isNull || isEmptyList(bytes) ? EMPTY : undefined;
  },
};

const dataFields = {
  path: secretPathField,
  data: dataField,
  options: object('"cas": the version that this write replaces.'),
  version: apiOnly(integer("GET: the version to read; 0 is the latest.")),
};

export const dataPath = definePath<KvMount>()(dataFields, {
  pattern: "data/:path*",
  runsOn: "any",
  storesBody: true,
  summary: "The value of a secret.",
  exists: secretExists,
  recover: writes(forSecret(recoverSecret)),
  operations: {
    read: reads(forSecret(readData), { summary: "Read the latest or the given version." }),
    update: writes(forSecret(writeData), { summary: "Write a new version." }),
    patch: writes(forSecret(patchData), {
      summary: "Write a new version with the given fields changed.",
    }),
    delete: writes(forSecret(deleteNewest), { summary: "Delete the latest version; it can be restored." }),
    list: misplaced("list"),
    scan: misplaced("list"),
  },
});

function readData(path: string, call: ReadCall<typeof dataFields>): Response | undefined {
  const key = readKey(call.storage, path);
  return key && responseOf(call, key);
}

function responseOf(
  { fields, storage, nowMs }: ReadCall<typeof dataFields>,
  key: StoredKey,
): Response | undefined {
  const asked = fields.version ?? 0;
  const version = asked > 0 ? asked : key.currentVersion;
  const info = infoOf(storage, key, version);
  if (!info) return undefined;
  const isDescribed = version === key.currentVersion && info.deletionMs === 0;
  const metadata = isDescribed ? key.newest : describeVersion(key, version, info, storage);
  if (isGone(info, nowMs)) return { status: 404, data: { data: null, metadata } };
  return { data: { data: new RawJson(versionBytes(storage, key, version)), metadata } };
}

function writeData(path: string, call: WriteCall<typeof dataFields>, mount: KvMount): Response {
  const { data } = call.fields;
  if (!data) throwInvalid("no data provided");
  const key = readKey(call.storage, path) ?? mount.newKey(call.storage.wallOf(call.nowMs));
  return writeNewest(call, { type: "kv-v2/data-write", path, key, value: data.bytes });
}

/** PHP encodes an empty map as an empty list. */
function isEmptyList(json: Uint8Array): boolean {
  return json[0] === OPEN_LIST && json.subarray(1, -1).every((byte) => byte <= SPACE);
}

type WritingCall = Pick<WriteCall, "storage" | "cachedStorage" | "nowMs" | "emitEvent" | "caller"> & {
  fields: { readonly options?: JsonObject };
};

function requireWritable({ fields, cachedStorage }: WritingCall, key: SecretKey): void {
  const isRequired = key.settings.casRequired || readSettings(cachedStorage).casRequired;
  requireCas(fields.options, { isRequired, currentVersion: key.currentVersion });
}

interface NewValue {
  /** Event type. */
  type: string;
  path: string;
  key: SecretKey;
  value: Uint8Array;
}

/** @throws VaultError invalid_request when check-and-set forbids it */
function writeNewest(call: WritingCall, { type, path, key, value }: NewValue): Response {
  const { storage, cachedStorage, nowMs } = call;
  requireWritable(call, key);
  const mount = readSettings(cachedStorage);
  const info = {
    createdMs: storage.wallOf(nowMs),
    deletionMs: deletionOf(mount, key.settings.deleteAfterSeconds, nowMs),
    isDestroyed: false,
  };
  const maxVersions = versionsToKeep(mount, key.settings.maxVersions);
  const operation = type === "kv-v2/data-patch" ? "patch" : key.currentVersion === 0 ? "create" : "update";
  const by = authorOf(call, operation);
  const writer = by && utf8(JSON.stringify(by));
  const written = addVersion(storage, key, { value, info, maxVersions, writer });
  const data = describeVersion(written, written.currentVersion, info, storage);
  writeKey(storage, path, written, data);
  call.emitEvent(type, { metadata: eventVersions(written) });
  return { data };
}

const subkeysFields = {
  path: secretPathField,
  version: integer("The version to read; 0 is the latest."),
  depth: integer("Number of levels of keys to return; 0 for all."),
};

export const subkeysPath = definePath<KvMount>()(subkeysFields, {
  pattern: "subkeys/:path*",
  runsOn: "any",
  summary: "The keys of a secret, without values.",
  operations: { read: reads(forSecret(readSubkeys), { summary: "Read the keys." }) },
});

function readSubkeys(path: string, call: ReadCall<typeof subkeysFields>): Response | undefined {
  const { storage, fields, nowMs } = call;
  const key = readKey(storage, path);
  const asked = fields.version ?? 0;
  const version = key && (asked > 0 ? asked : key.currentVersion);
  const info = key && version !== undefined && infoOf(storage, key, version);
  if (!key || version === undefined || !info) return undefined;
  const metadata = describeVersion(key, version, info, storage);
  if (isGone(info, nowMs)) return { status: 404, data: { subkeys: null, metadata } };
  const value = new RawJson(versionBytes(storage, key, version)).parse();
  return { data: { subkeys: namesOf(value, depthOf(fields.depth)), metadata } };
}

/** As in Vault, a negative depth means one level. */
function depthOf(given = 0): number {
  return given === 0 ? Number.POSITIVE_INFINITY : Math.max(1, given);
}

/** Replaces values, objects below `depth` and nested empty objects by null. */
function namesOf(value: JsonValue, depth: number): JsonValue {
  if (!isMembers(value)) return null;
  const names: Record<string, JsonValue> = Object.create(null);
  for (const [name, member] of Object.entries(value)) {
    const isShown = depth > 1 && isMembers(member) && Object.keys(member).length > 0;
    names[name] = isShown ? namesOf(member as JsonValue, depth - 1) : null;
  }
  return names;
}

/**
 * Recovers a secret from a loaded snapshot. A deleted secret is restored with all versions and its metadata.
 * An existing secret, or a copy at another path, gets the snapshot's value as a new version.
 */
function recoverSecret(
  path: string,
  call: WriteCall<typeof dataFields>,
  mount: KvMount,
): Response | undefined {
  const { storage, nowMs } = call;
  const source = call.request.recovery?.source;
  const old = source && readKey(source.storage, source.name);
  if (!old) throwInvalid("no data in the snapshot");
  const key = readKey(storage, path);
  const type = "kv-v2/data-write";
  if (source.isCopy || (key && key.currentVersion > 0)) {
    // An earlier version is not what a read of the snapshot returns, and may have been replaced for a reason.
    const info = infoOf(source.storage, old, old.currentVersion);
    if (!info || isGone(info, nowMs)) throwInvalid("the secret's current version is deleted in the snapshot");
    const value = versionBytes(source.storage, old, old.currentVersion);
    const { cachedStorage, emitEvent, caller } = call;
    const fields = { options: { cas: key?.currentVersion ?? 0 } };
    const target = { type, path, key: key ?? mount.newKey(storage.wallOf(nowMs)), value };
    return writeNewest({ storage, cachedStorage, nowMs, emitEvent, caller, fields }, target);
  }
  const copied = { ...old, id: mount.newKey(nowMs).id };
  copyVersions(source.storage, old, storage, copied);
  writeKey(storage, path, copied);
  call.emitEvent(type, { metadata: eventVersions(copied) });
  // A secret with only metadata has no version to describe.
  return old.currentVersion > 0 ? { rawData: old.newest } : undefined;
}

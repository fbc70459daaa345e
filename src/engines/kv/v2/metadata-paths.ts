// <mount>/metadata/:path: settings and versions of a key, without its values.

import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { listFields, scanNames } from "#sdk/framework/list-names.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { boolean, integer } from "#sdk/logical/fields/scalars.ts";
import { checkHugeNames } from "#sdk/logical/long-names.ts";
import { definePath, type ReadCall, reads, type WriteCall, writes } from "#sdk/logical/path.ts";
import { isRestoring } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { requireMetadataCas } from "./check-and-set.ts";
import { customOf, describeKey } from "./describe-key.ts";
import { expirySeconds, expiryText, unindexExpiry } from "./expiry-index.ts";
import { givesSettings, patched, replaced, settingsFields, withSettings } from "./metadata-change.ts";
import { type KvMount, readSettings } from "./mount-settings.ts";
import type { SecretKey } from "./secret-key.ts";
import {
  eventVersions,
  forSecret,
  nothingToPatch,
  pathOf,
  secretExists,
  secretPathField,
} from "./secret-path.ts";
import { keyPath, readKey, removeKey, writeKey } from "./stored-keys.ts";

const metadataFields = {
  ...settingsFields,
  path: secretPathField,
  metadata_cas: integer(
    "Change only if this is the current metadata version; 0 means that there is no metadata.",
  ),
  ...listFields,
};
type Call = WriteCall<typeof metadataFields>;

const MAX_DESCRIBED = 10_000;
const MAX_DESCRIBED_MIB = 64;
/** An estimate of its JSON, with an author. */
const BYTES_PER_VERSION = 200;

export const metadataPath = definePath<KvMount>()(metadataFields, {
  pattern: "metadata/:path*",
  keepsOmitted: true,
  runsOn: "any",
  summary: "Settings and versions of a secret, and the names of secrets.",
  exists: secretExists,
  operations: {
    read: reads(forSecret(readMetadata), { summary: "Read settings and versions." }),
    update: writes(forSecret(writeMetadata), { summary: "Change settings; custom_metadata is replaced." }),
    patch: writes(forSecret(patchMetadata), { summary: "Change settings; custom_metadata is merged." }),
    delete: writes(forSecret(deleteMetadata), {
      summary: "Permanently remove the secret with all its versions.",
    }),
    list: reads(listNames, { summary: "List keys under a path." }),
    scan: reads(scanKeys, { summary: "List all keys under a path, recursively." }),
  },
});

const detailFields = {
  ...metadataFields,
  custom_metadata_only: boolean("Return only the custom metadata of each secret."),
};
type DetailsCall = ReadCall<typeof detailFields>;

export const detailedMetadataPath = definePath<KvMount>()(detailFields, {
  pattern: "detailed-metadata/:path*",
  alsoDeniedBy: (path) => path.replace("detailed-", ""),
  runsOn: "any",
  summary: "Names of secrets with their settings and versions.",
  operations: {
    list: reads(listDetails, { summary: "List names with their metadata." }),
    scan: reads(scanDetails, { summary: "List all keys under a path with their metadata, recursively." }),
  },
});

function readMetadata(path: string, call: ReadCall<typeof metadataFields>): Response | undefined {
  const key = readKey(call.storage, path);
  return key && { data: describeKey(call.storage, key) };
}

function writeMetadata(path: string, call: Call, mount: KvMount): Response | undefined {
  const before = readKey(call.storage, path) ?? mount.newKey(call.storage.wallOf(call.nowMs));
  if (!givesSettings(call.fields)) return undefined;
  requireCasOf(call, before);
  const key = withSettings(before, call.fields, call.storage.wallOf(call.nowMs), replaced);
  replaceKey(call, path, before, key);
  call.emitEvent("kv-v2/metadata-write", { metadata: eventVersions(key) });
  return warningsOf(call);
}

function patchMetadata(path: string, call: Call): Response | undefined {
  const before = readKey(call.storage, path);
  if (!givesSettings(call.fields)) return undefined;
  if (!before) return nothingToPatch();
  requireCasOf(call, before);
  const key = withSettings(before, call.fields, call.storage.wallOf(call.nowMs), patched);
  replaceKey(call, path, before, key);
  call.emitEvent("kv-v2/metadata-patch", { metadata: eventVersions(key) });
  return warningsOf(call);
}

function replaceKey(call: Call, path: string, before: SecretKey, key: SecretKey): void {
  const { storage, fields, warn } = call;
  if (!isRestoring(call.request)) requireEffectiveLimit(call, before);
  const seconds = expirySeconds(key);
  if (seconds !== expirySeconds(before)) unindexExpiry(storage, path, before);
  writeKey(storage, path, key);
  if (fields.custom_metadata && seconds === undefined && expiryText(key) !== undefined)
    warn(
      "expires_at is not a time like 2027-03-01T00:00:00Z or a date, so this secret gets no expiry notices",
    );
}

/** The larger limit applies. The stored value passes, since clients write back what they have read. */
function requireEffectiveLimit({ fields, cachedStorage }: Call, before: SecretKey): void {
  const { max_versions: most = 0 } = fields;
  const { maxVersions } = readSettings(cachedStorage);
  if (most > 0 && most < maxVersions && most !== before.settings.maxVersions)
    throwInvalid(
      `max_versions: the mount keeps ${maxVersions} versions of every secret: lower its limit first`,
    );
}

function requireCasOf({ fields, cachedStorage }: Call, key: ReturnType<KvMount["newKey"]>): void {
  const isRequired = key.settings.metadataCasRequired || readSettings(cachedStorage).metadataCasRequired;
  requireMetadataCas(fields.metadata_cas, { isRequired, currentVersion: key.metadataVersion });
}

/** A key cannot disable what its mount requires. */
function warningsOf({ fields, cachedStorage }: Call): Response | undefined {
  const mount = readSettings(cachedStorage);
  const ignored: string[] = [];
  if (fields.cas_required === false && mount.casRequired) ignored.push("cas_required");
  if (fields.metadata_cas_required === false && mount.metadataCasRequired)
    ignored.push("metadata_cas_required");
  const warnings = ignored.map(
    (name) => `"${name}" set to false, but is mandated by backend config. This value will be ignored.`,
  );
  return warnings.length > 0 ? { warnings } : undefined;
}

function deleteMetadata(path: string, call: Call): Response | undefined {
  const key = readKey(call.storage, path);
  if (!key) return undefined;
  removeKey(call.storage, path, key);
  call.emitEvent("kv-v2/metadata-delete");
  // For subscribers that may read only the data, to whom a secret without versions is invisible.
  if (key.currentVersion > 0)
    call.emitEvent("kv-v2/data-delete", { dataPath: `data/${path}`, metadata: eventVersions(key) });
  return undefined;
}

async function listNames(mount: KvMount, call: ReadCall<typeof metadataFields>): Promise<Response> {
  mount.requireReady(call.cachedStorage);
  return { data: { keys: await namesBelow(call) } };
}

function namesBelow({ storage, fields }: ReadCall<typeof metadataFields>, most?: number): Promise<string[]> {
  const { path = "", after, limit = 0 } = fields;
  return storage.list(keyPath(path), { after, limit: limit > 0 ? limit : most });
}

async function listDetails(mount: KvMount, call: DetailsCall): Promise<Response> {
  mount.requireReady(call.cachedStorage);
  return detailsOf(call, await namesBelow(call, MAX_DESCRIBED + 1));
}

async function scanKeys(mount: KvMount, call: ReadCall<typeof metadataFields>): Promise<Response> {
  mount.requireReady(call.cachedStorage);
  return { data: { keys: await scanNames(call.storage, keyPath(pathOf(call)), call.fields) } };
}

async function scanDetails(mount: KvMount, call: DetailsCall): Promise<Response> {
  mount.requireReady(call.cachedStorage);
  return detailsOf(call, await scanNames(call.storage, keyPath(pathOf(call)), call.fields));
}

async function detailsOf(call: DetailsCall, keys: string[]): Promise<Response> {
  if (keys.length > MAX_DESCRIBED) {
    const reason = `more than ${MAX_DESCRIBED} names: paginate with "limit" and "after"`;
    throwInvalid(reason);
  }
  checkHugeNames(keys);
  const { custom_metadata_only: isShort = false } = call.fields;
  const info: Record<string, JsonObject> = Object.create(null);
  const others = call.subRequests();
  const mountPath = others.mountOf(call.request.path)?.path ?? "";
  const pause = timeSlices();
  let length = 0;
  for (const name of keys) {
    await pause();
    const isHidden = name.endsWith("/") || others.denies(`${mountPath}metadata/${pathOf(call)}${name}`);
    const key = isHidden ? undefined : readKey(call.storage, pathOf(call) + name);
    if (!key) continue;
    const row = isShort ? customOf(key) : describeKey(call.storage, key);
    info[name] = row;
    length += key.settings.customMetadata?.bytes.length ?? 0;
    length += Object.keys(row.versions ?? {}).length * BYTES_PER_VERSION;
    if (length > MAX_DESCRIBED_MIB * 2 ** 20)
      throwInvalid(`the metadata exceeds ${MAX_DESCRIBED_MIB} MiB: paginate with "limit" and "after"`);
  }
  return { data: { keys, key_info: info } };
}

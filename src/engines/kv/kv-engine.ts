// kv: one type of engine with two APIs. The mount option `version` selects one; the default is 1.

import { assert } from "#lib/base/assert.ts";
import { EMPTY_BYTES, encodeHex, utf8, utf8Text } from "#lib/base/bytes.ts";
import { encodeJson } from "#lib/base/json/json-text.ts";
import { type JsonObject, RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { randomBytes, secureRandom } from "#lib/crypto/secure-random.ts";
import { sha256 } from "#lib/crypto/sha256.ts";
import { fittingStep, scanNames } from "#sdk/framework/list-names.ts";
import { defineEngine, type MountOptions, type OptionsChange } from "#sdk/logical/engine.ts";
import { hasChange } from "#sdk/logical/server-version.ts";
import type { MountViews, StorageView } from "#sdk/logical/storage-view.ts";
import type { ImportedMount, VaultImport } from "#sdk/logical/vault-import.ts";
import { Message } from "#sdk/vault-format/message.ts";
import { kvV1, leaseSecondsIn, valueKey, valueRecord } from "./v1/kv-v1.ts";
import { dataPath, subkeysPath } from "./v2/data-paths.ts";
import { versionPaths } from "./v2/deletion.ts";
import { metadataOf } from "./v2/describe-key.ts";
import { EXPIRY_INDEX } from "./v2/expiry-index.ts";
import { expiringSecretAt, expiryStep } from "./v2/expiry-notices.ts";
import { detailedMetadataPath, metadataPath } from "./v2/metadata-paths.ts";
import { misplacedPath } from "./v2/misplaced-path.ts";
import { configPath, KvMount, readUpgrade, writeUpgrade } from "./v2/mount-settings.ts";
import { ID_BYTES, newSecretKey, type SecretKey, withDeleter } from "./v2/secret-key.ts";
import {
  addVersion,
  changeInfo,
  keyPath,
  readKey,
  removeKey,
  removeValue,
  writeKey,
} from "./v2/stored-keys.ts";
import { VersionInfos } from "./v2/version-infos.ts";

/** Serves mounts with the option `version` 2. */
const kvV2 = defineEngine<KvMount>({
  type: "kv",
  kind: "secret",
  isTransactional: true,
  paths: [
    configPath,
    dataPath,
    ...versionPaths,
    metadataPath,
    detailedMetadataPath,
    subkeysPath,
    misplacedPath,
  ],
  searchedNames: {
    storedBelow: keyPath(""),
    listedAt: (folder) => `metadata/${folder}`,
    pathsOf: (name) =>
      ["data", "metadata", "subkeys", "delete", "undelete", "destroy"].map((part) => `${part}/${name}`),
    metadata: { readAt: (name) => `metadata/${name}`, of: metadataOf },
    expiring: { storedBelow: EXPIRY_INDEX, nameAt: expiringSecretAt },
  },
  open: ({ random, wallMs }) => new KvMount(random, wallMs),
  periodicTask: { isDeferrable: true, step: expiryStep },
});

/** Per proposal, which is also limited to the size of a log entry. */
const MAX_VALUES = 128;
const MAX_BYTES = 256 * 1024;

/**
 * Upgrades a mount from kv version 1 to 2: every value becomes version 1 of a key. The proposal that writes
 * the key deletes the old value, so the upgrade is complete when no old value is left. Progress is stored, so
 * that a step does not scan the deleted records of earlier steps.
 */
const upgrade = {
  begin({ cachedStorage, nowMs }: MountViews): void {
    writeUpgrade(cachedStorage, { startedAtMs: nowMs });
  },

  async step({ storage, cachedStorage, nowMs }: MountViews): Promise<boolean> {
    const progress = readUpgrade(cachedStorage);
    if (!progress) return true;
    const { startedAtMs, after } = progress;
    const paths = await scanNames(storage, valueKey(""), { after, limit: MAX_VALUES });
    const turned = turnSome(storage, fittingStep(paths, String), storage.wallOf(nowMs));
    if (turned !== undefined) writeUpgrade(cachedStorage, { startedAtMs, after: turned });
    // Starts once more from the beginning, to be sure that nothing is left.
    else writeUpgrade(cachedStorage, after === undefined ? undefined : { startedAtMs });
    return turned === undefined && after === undefined;
  },
};

/** More than a key can have, so that no version is dropped on the way. */
const ALL_VERSIONS = Number.MAX_SAFE_INTEGER;

interface ServerRules {
  /** A secret's `max_versions` applies even if the mount's is larger. */
  readonly prefersSecretLimit: boolean;
}

/** Imports Vault's KV secrets with all versions, timestamps and authors. */
const vaultImport: VaultImport<ServerRules> = {
  takesChanges: true,
  serverRules: (server) => ({
    prefersSecretLimit: hasChange(server, { vault: "never", openbao: ["2.7.3"] }),
  }),
  derivedRecords: new RegExp(`^${EXPIRY_INDEX}`),
  fill: (mount) => (mount.options.version === "2" ? fillVersion2(mount) : fillVersion1(mount)),
};

export const kvEngine = defineEngine({
  ...kvV1,
  formerType: "generic",
  forOptions: (options) => (versionOf(options) === 2 ? kvV2 : kvV1),
  checkOptions: ({ version }) =>
    version === undefined || version === "1" || version === "2"
      ? undefined
      : 'the option "version" of a kv mount is "1" or "2"',
  changeOptions,
  upgrade,
  vaultImport,
});

function versionOf({ version }: MountOptions): number {
  return version === "2" ? 2 : 1;
}

function changeOptions(before: MountOptions, after: MountOptions): OptionsChange {
  const [from, to] = [versionOf(before), versionOf(after)];
  if (from === to) return { kind: "nothing" };
  if (to < from) return { kind: "refused", reason: "cannot downgrade mount from version 2" };
  return {
    kind: "upgrade",
    warning:
      "Upgrading mount from version 1 to version 2. This mount will be unavailable for a brief period and will resume service shortly.",
  };
}

/** @returns the last converted path; the next step continues after it */
function turnSome(storage: StorageView, paths: readonly string[], nowMs: number): string | undefined {
  let bytes = 0;
  let turned: string | undefined;
  for (const path of paths) {
    const value = valueToTurn(storage, path);
    if (bytes > 0 && bytes + value.length > MAX_BYTES) break;
    bytes += value.length;
    turn(storage, path, { value, nowMs });
    turned = path;
  }
  return turned;
}

function valueToTurn(storage: StorageView, path: string): Uint8Array {
  const stored = storage.read(valueRecord, valueKey(path));
  assert(stored, "what is listed is there");
  return stored.data.bytes;
}

function turn(
  storage: StorageView,
  path: string,
  { value, nowMs }: { value: Uint8Array; nowMs: number },
): void {
  const info = { createdMs: nowMs, deletionMs: 0, isDestroyed: false };
  const key = newSecretKey(randomBytes(ID_BYTES), nowMs);
  writeKey(storage, path, addVersion(storage, key, { value, info, maxVersions: 1 }));
  storage.delete(valueKey(path));
}

async function fillVersion1(mount: ImportedMount): Promise<void> {
  for await (const { name: path, value: body, isGone } of mount.data.changes("")) {
    if (isGone) {
      await mount.change(({ storage }) => storage.delete(valueKey(path)), path);
      mount.removed("secrets");
      continue;
    }
    if (!mount.canName(path)) continue;
    const { ttl, lease } = JSON.parse(utf8Text(body)) as JsonObject;
    const value = { leaseSeconds: leaseSecondsIn(ttl ?? lease), data: new RawJson(body) };
    await mount.change(({ storage }) => storage.write(valueRecord, valueKey(path), value), path);
    mount.imported("secrets");
  }
}

async function fillVersion2(mount: ImportedMount<ServerRules>): Promise<void> {
  const { data } = mount;
  const root = `${mount.backendUuid}/`;
  const upgrade = data.bytes(`${root}upgrading`);
  // Skipping the mount would make a later incremental import miss the secrets that are already upgraded.
  if (upgrade && !new Message(upgrade).isSet(2))
    throwInvalid(
      "its upgrade to version 2 is not complete: let the old server finish, then take a new snapshot",
    );
  const settings = (await data.hasChanged(`${root}config`)) ? data.bytes(`${root}config`) : undefined;
  if (settings) await writeSettings(mount, new Message(settings));
  const mountLimit = new Message(data.bytes(`${root}config`) ?? EMPTY_BYTES).number(1);
  // A new limit of the mount also concerns the secrets that have not changed.
  if (settings && mountLimit > 0 && mount.serverRules.prefersSecretLimit)
    for await (const metadata of unchangedBelow(data, `${root}metadata/`))
      stopAtLowerLimit(mount, metadata, mountLimit);
  const salt = utf8Text(data.bytes(`${root}salt`) ?? EMPTY_BYTES);
  for await (const { value: stored, isGone } of data.changes(`${root}metadata/`)) {
    const metadata = new Message(stored);
    const path = metadata.text(1);
    if (!isGone && !mount.canName(path)) continue;
    if (!isGone) stopAtLowerLimit(mount, metadata, mountLimit);
    const readVersion = (version: number): Uint8Array | undefined => {
      const hash = encodeHex(sha256(`${salt}${path}|${version}`));
      const value = data.bytes(`${root}versions/${hash.slice(0, 3)}/${hash.slice(3)}`);
      return value && new Message(value).bytes(1);
    };
    await mount.change(({ storage }) => {
      // From an earlier import, or created here.
      const present = readKey(storage, path);
      if (present) removeKey(storage, path, present);
      if (!isGone) writeSecret(storage, metadata, readVersion);
    }, path);
    if (isGone) mount.removed("secrets");
    else mount.imported("secrets");
  }
}

async function* unchangedBelow(data: ImportedMount["data"], prefix: string): AsyncGenerator<Message> {
  for await (const name of data.names(prefix))
    if (!(await data.hasChanged(prefix + name))) yield new Message(data.bytes(prefix + name) ?? EMPTY_BYTES);
}

function stopAtLowerLimit(mount: ImportedMount<ServerRules>, metadata: Message, mountLimit: number): void {
  const limit = metadata.number(7);
  if (limit > 0 && limit < mountLimit && mount.serverRules.prefersSecretLimit)
    mount.stop(`metadata/${metadata.text(1)}`, "Coffer keeps the larger of its max_versions and the mount's");
}

async function writeSettings(mount: ImportedMount, settings: Message): Promise<void> {
  await mount.write("config", {
    max_versions: settings.number(1),
    cas_required: settings.isSet(2),
    delete_version_after: settings.seconds(3),
    metadata_cas_required: settings.isSet(400),
  });
}

/** @param readValue the JSON of a version; `undefined`: it was destroyed */
function writeSecret(
  storage: StorageView,
  metadata: Message,
  readValue: (version: number) => Uint8Array | undefined,
): void {
  const versions = new Map(metadata.messages(2).map((pair) => [pair.number(1), pair.message(2)]));
  let key = keyOf(metadata, Math.min(...versions.keys()));
  for (const number of [...versions.keys()].sort((a, b) => a - b)) {
    const info = versions.get(number);
    const value = readValue(number);
    const times = { createdMs: info?.timeMs(1) ?? 0, deletionMs: info?.timeMs(2) ?? 0, isDestroyed: false };
    const writer = authorOf(info?.message(4));
    key = addVersion(storage, key, {
      value: value ?? utf8("{}"),
      info: times,
      maxVersions: ALL_VERSIONS,
      writer: writer && encodeJson(writer),
    });
    key = withDeleter(key, number, authorOf(info?.message(5)));
    if (value !== undefined && !info?.isSet(3)) continue;
    key = removeValue(storage, key, number);
    key = changeInfo(storage, key, number, { ...times, isDestroyed: true });
  }
  // Vault sets the oldest version once the key has reached its version limit.
  const hasBeenFull = key.hasBeenFull || metadata.number(4) > 0;
  writeKey(storage, metadata.text(1), {
    ...key,
    hasBeenFull,
    updatedMs: metadata.timeMs(6),
    metadataVersion: metadata.number(401),
  });
}

function keyOf(metadata: Message, oldest: number): SecretKey {
  const key = newSecretKey(secureRandom.bytes(ID_BYTES), metadata.timeMs(5));
  const custom = metadata.textMap(10);
  const hasCustom = Object.keys(custom).length > 0;
  const settings = {
    maxVersions: metadata.number(7),
    casRequired: metadata.isSet(8),
    deleteAfterSeconds: metadata.seconds(9),
    metadataCasRequired: metadata.isSet(400),
    customMetadata: hasCustom ? new RawJson(utf8(JSON.stringify(custom))) : undefined,
  };
  if (!Number.isFinite(oldest) || oldest <= 1) return { ...key, settings };
  // Versions before it were dropped since there were too many.
  const infos = new VersionInfos(oldest, EMPTY_BYTES);
  return { ...key, settings, currentVersion: oldest - 1, oldestVersion: oldest, hasBeenFull: true, infos };
}

function authorOf(by: Message | undefined): JsonObject | undefined {
  if (!by) return undefined;
  const names = { actor: by.text(1), operation: by.text(2), entity_id: by.text(3), client_id: by.text(4) };
  const known = Object.entries(names).filter(([, value]) => value !== "");
  return Object.fromEntries(known);
}

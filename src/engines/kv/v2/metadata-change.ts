// Changes the settings of a key. Given settings replace (POST) or merge into (PATCH) the stored ones.
import { utf8 } from "#lib/base/bytes.ts";
import { encodeJson } from "#lib/base/json/json-text.ts";
import { isMembers, mergePatch } from "#lib/base/json/merge-patch.ts";
import { RawJson } from "#lib/base/json/raw-json.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { setting, settingsOf } from "#sdk/framework/setting.ts";
import { type FieldValues, narrowing } from "#sdk/logical/fields/field.ts";
import { boolean, integer, json, seconds } from "#sdk/logical/fields/scalars.ts";
import { checkedMaxVersions, showSeconds } from "./mount-settings.ts";
import type { KeySettings, SecretKey } from "./secret-key.ts";

export const settingsFields = {
  max_versions: setting(
    "maxVersions",
    integer("Number of versions to keep; the larger of this and the setting of the mount is used."),
    { take: checkedMaxVersions },
  ),
  cas_required: setting("casRequired", narrowing(boolean("Require check-and-set for all writes."))),
  delete_version_after: setting(
    "deleteAfterSeconds",
    narrowing(seconds("Delete each version after this time; 0 uses the setting of the mount.")),
    { show: showSeconds },
  ),
  metadata_cas_required: setting(
    "metadataCasRequired",
    narrowing(boolean("Require check-and-set for all changes of metadata.")),
  ),
  custom_metadata: json("A map of strings."),
};
export const keySettings = settingsOf(settingsFields);

type GivenSettings = FieldValues<typeof settingsFields>;

export function givesSettings(given: GivenSettings): boolean {
  return Object.keys(settingsFields).some((name) => given[name as keyof GivenSettings] !== undefined);
}

/** @param custom combines the stored and the given map. */
export function withSettings(
  key: SecretKey,
  given: GivenSettings,
  nowMs: number,
  custom: (before: unknown, given: unknown) => unknown,
): SecretKey {
  const { settings } = key;
  const changed: KeySettings = {
    ...keySettings.after(settings, given),
    customMetadata: given.custom_metadata
      ? customMetadataOf(custom(settings.customMetadata?.parse() ?? {}, given.custom_metadata.parse()) ?? {})
      : settings.customMetadata,
  };
  return { ...key, settings: changed, updatedMs: nowMs, metadataVersion: key.metadataVersion + 1 };
}

export const replaced = (_before: unknown, given: unknown): unknown => given;
/** null removes the whole map, or one member of it. */
export const patched = (before: unknown, given: unknown): unknown => mergePatch(before, given);

// Limits of custom_metadata, which belongs to the key, not a version. Errors never echo it.
const MAX_MEMBERS = 64;
const MAX_NAME_BYTES = 128;
const MAX_VALUE_BYTES = 512;
/** Controls, formatting characters, lone surrogates, unassigned ones, and blanks except the space. */
const UNPRINTABLE = /[\p{C}\p{Zl}\p{Zp}]|(?! )\p{Zs}/u;

/** @param value parsed JSON. @returns undefined for an empty map. */
function customMetadataOf(value: unknown): RawJson | undefined {
  // PHP encodes an empty map as an empty list.
  if (Array.isArray(value) && value.length === 0) return undefined;
  if (!isMembers(value)) rejectMetadata("expected an object");
  const entries = Object.entries(value).map(([name, member]) => [name, textOf(member)] as const);
  if (entries.length > MAX_MEMBERS)
    rejectMetadata(`payload must contain at most ${MAX_MEMBERS} keys, provided ${entries.length}`);
  for (const [name, text] of entries) {
    demand(name, "key", MAX_NAME_BYTES);
    if (text === undefined) rejectMetadata("expected every value to be a string");
    demand(text, "value", MAX_VALUE_BYTES);
  }
  return entries.length === 0 ? undefined : new RawJson(encodeJson(Object.fromEntries(entries)));
}

/** Vault's Go client sends any type. As in Vault, numbers and booleans become strings. */
function textOf(value: unknown): string | undefined {
  if (typeof value === "boolean") return value ? "1" : "0";
  return typeof value === "number" ? String(value) : typeof value === "string" ? value : undefined;
}

function demand(text: string, what: "key" | "value", maxBytes: number): void {
  const length = utf8(text).length;
  if (length === 0 || length > maxBytes)
    rejectMetadata(`length of a ${what} is ${length} but must be 0 < len(${what}) <= ${maxBytes}`);
  if (UNPRINTABLE.test(text)) rejectMetadata(`a ${what} contains unprintable characters`);
}

function rejectMetadata(reason: string): never {
  throwInvalid(`custom_metadata validation failed: ${reason}`);
}

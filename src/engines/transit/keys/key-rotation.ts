import { throwInvalid } from "#lib/base/vault-error.ts";
import type { TaskViews } from "#sdk/logical/engine.ts";
import type { ManagedKeyReference } from "#sdk/logical/managed-keys.ts";
import type { StorageView } from "#sdk/logical/storage-view.ts";
import type { TransitMount } from "../transit-mount.ts";
import { ROTATING_KEYS, readKey, withVersion, writeKey } from "./stored-keys.ts";
import { newestOf, type TransitKey } from "./transit-key.ts";

interface RotationInput {
  cachedStorage: StorageView;
  nowMs: number;
}

/** Adds a version. @throws VaultError invalid_request for an imported key that does not allow rotation */
export async function rotate(
  mount: TransitMount,
  input: RotationInput,
  key: TransitKey,
  managedKey?: ManagedKeyReference,
): Promise<TransitKey> {
  const { imported, allowImportedRotation, keySize } = key.settings;
  if (imported && !allowImportedRotation) throwInvalid(`imported key ${key.name} does not allow rotation`);
  const added = await mount.newVersion(key.type, keySize, input.nowMs, managedKey);
  const rotated = withVersion(input.cachedStorage, key, added);
  const written = { ...rotated, settings: { ...rotated.settings, imported: false } };
  writeKey(input.cachedStorage, written);
  return written;
}

/** When automatic rotation is due. Never for a managed key, whose successor is unknown. */
export function nextRotationMs(key: TransitKey): number | undefined {
  const { autoRotateSeconds, imported, allowImportedRotation, softDeleted } = key.settings;
  if (autoRotateSeconds === 0 || softDeleted || key.type.isManaged || (imported && !allowImportedRotation))
    return undefined;
  return newestOf(key).createdMs + autoRotateSeconds * 1000;
}

/** Keys checked per step. Generating an RSA key takes seconds. */
const STEP_KEYS = 64;

/**
 * One bounded step of the automatic rotation, whose writes are one proposal: rotates at most one key.
 * @param after where the previous step ended; `undefined`: from the beginning
 * @returns where the next step begins; `undefined`: all keys were checked
 */
export async function rotateDue(
  mount: TransitMount,
  input: RotationInput & Pick<TaskViews, "noteRotation">,
  after?: string,
): Promise<string | undefined> {
  const names = await input.cachedStorage.list(ROTATING_KEYS, { limit: STEP_KEYS, after });
  for (const name of names) {
    const key = readKey(input.cachedStorage, name);
    if (!key || input.nowMs < (nextRotationMs(key) ?? Number.POSITIVE_INFINITY)) continue;
    await rotate(mount, input, key);
    input.noteRotation(`keys/${name}`);
    return name;
  }
  return names.length < STEP_KEYS ? undefined : names.at(-1);
}

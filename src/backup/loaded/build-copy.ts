// Writes an archive's records, still encrypted, into a separate store.
import type { Barrier } from "#core/barrier/barrier.ts";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import { ROOT_KEY_UPGRADE_KEY } from "#core/barrier/root-key-upgrade.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { writeSecondState } from "#storage/level/second-state.ts";
import { createdMsOf, requireOwnMeta } from "#storage/snapshot/archive-format.ts";
import type { ContentRecord } from "#storage/snapshot/content-reader.ts";
import { writeRecords } from "#storage/snapshot/write-records.ts";
import { ArchiveError } from "#storage/storage-errors.ts";

export interface BuildOptions {
  /** Must not exist yet. */
  readonly directory: string;
  readonly freeBytes: number;
  readonly barrier: Pick<Barrier, "tryDecrypt">;
}

const MIB = 1024 * 1024;
/** Disk space reserved for the cluster's own data. */
const RESERVED_BYTES = 128 * MIB;
/** The current keyring decrypts all older records, and must never be replaced by an old one. */
const LIVE_KEYS: readonly string[] = [KEYRING_KEY, ROOT_KEY_UPGRADE_KEY];
/** Contains plaintext records that a sealed node reads. */
const WITH_PLAIN = "core/";

export function isLiveKey(key: string): boolean {
  return LIVE_KEYS.includes(key);
}

/**
 * Leaves nothing behind on failure.
 * @returns when the snapshot was taken @throws ArchiveError, VaultError disk_full, or a disk error
 */
export async function buildCopy(
  archive: AsyncIterable<Uint8Array>,
  { directory, freeBytes, barrier }: BuildOptions,
): Promise<number | undefined> {
  let takenMs: number | undefined;
  const meta = (text: string): void => {
    requireOwnMeta(text);
    takenMs = createdMsOf(text);
  };
  const select = (records: readonly ContentRecord[], bytes: number): readonly ContentRecord[] => {
    if (bytes + RESERVED_BYTES > freeBytes) throw withoutRoom(freeBytes);
    for (const record of records) requireOwnKey(barrier, record);
    return records.filter(({ key }) => !isLiveKey(key));
  };
  await writeSecondState(directory, (target) => writeRecords(archive, target, { meta, select }));
  return takenMs;
}

function withoutRoom(freeBytes: number): VaultError {
  const room = `the disk has ${Math.floor(freeBytes / MIB)} MiB left, of which ${RESERVED_BYTES / MIB} stay free`;
  return new VaultError("disk_full", `the snapshot was not loaded: ${room}`);
}

/** Checked up front, so that no read finds a record that cannot be decrypted. */
function requireOwnKey(barrier: BuildOptions["barrier"], { key, value }: ContentRecord): void {
  const opened = barrier.tryDecrypt(key, value);
  if (opened) opened.fill(0);
  else if (!key.startsWith(WITH_PLAIN))
    throw new ArchiveError(
      "it was encrypted with keys that this cluster does not have: it is another cluster's, or damaged",
    );
}

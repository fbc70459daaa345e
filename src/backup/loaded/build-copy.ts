// Writes an archive's records, still encrypted, into a separate store.
import { type Barrier, ROOT_KEY_TERM } from "#core/barrier/barrier.ts";
import { KEYRING_KEY, Keyring } from "#core/barrier/keyring.ts";
import { ROOT_KEY_UPGRADE_KEY } from "#core/barrier/root-key-upgrade.ts";
import { openRecord, recordTerm } from "#core/barrier/sealed-record.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { isOutsideKeyring } from "#storage/key-areas.ts";
import type { LevelStore } from "#storage/level/level-store.ts";
import { writeSecondState } from "#storage/level/second-state.ts";
import { createdMsOf, requireOwnMeta } from "#storage/snapshot/archive-format.ts";
import type { ContentRecord } from "#storage/snapshot/content-reader.ts";
import { asStored, writeRecords } from "#storage/snapshot/write-records.ts";
import { decodeStored } from "#storage/state/stored-value.ts";
import { ArchiveError } from "#storage/storage-errors.ts";

export interface BuildOptions {
  /** Must not exist yet. */
  readonly directory: string;
  readonly freeBytes: number;
  readonly barrier: Pick<Barrier, "tryDecrypt" | "encrypt" | "withRootKey">;
}

const MIB = 1024 * 1024;
/** Disk space reserved for the cluster's own data. */
const RESERVED_BYTES = 128 * MIB;
/** The current keyring decrypts all records of the copy, and must never be replaced by an old one. */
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
  let usedBytes = 0;
  const use = (bytes: number): void => {
    usedBytes = bytes;
    if (bytes + RESERVED_BYTES > freeBytes) throw withoutRoom(freeBytes);
  };
  const check = new KeyCheck(barrier);
  const select = (records: readonly ContentRecord[], bytes: number): readonly ContentRecord[] => {
    use(bytes);
    for (const record of records) check.add(record);
    return records.filter(({ key }) => !isLiveKey(key));
  };
  await writeSecondState(directory, async (target) => {
    await writeRecords(archive, target, { meta, select });
    // A second pass, because some records precede the keyring in the archive.
    const keyring = check.neededKeyring();
    try {
      if (keyring) await reencrypt(target, { barrier, keyring }, (bytes) => use(usedBytes + bytes));
    } finally {
      keyring?.wipe();
    }
  });
  return takenMs;
}

function withoutRoom(freeBytes: number): VaultError {
  const room = `the disk has ${Math.floor(freeBytes / MIB)} MiB left, of which ${RESERVED_BYTES / MIB} stay free`;
  return new VaultError("disk_full", `the snapshot was not loaded: ${room}`);
}

/** Encrypts with the live key the records that only the snapshot's keyring can decrypt. */
async function reencrypt(
  copy: LevelStore,
  { barrier, keyring }: { barrier: BuildOptions["barrier"]; keyring: Keyring },
  addBytes: (bytes: number) => void,
): Promise<void> {
  const keys = new Map(keyring.terms.map(({ term, key }) => [term, key]));
  const reencrypted = ({ key, value }: ContentRecord): ContentRecord[] => {
    if (canDecrypt(barrier, { key, value })) return [];
    const termKey = keys.get(recordTerm(value) ?? ROOT_KEY_TERM);
    const plaintext = termKey && openRecord(termKey, key, value);
    if (!plaintext && key.startsWith(WITH_PLAIN)) return [];
    if (!plaintext) throw new ArchiveError("it is damaged: its own keyring cannot decrypt a record");
    addBytes(value.length);
    try {
      return [{ key, value: barrier.encrypt(key, plaintext) }];
    } finally {
      plaintext.fill(0);
    }
  };
  for await (const page of copy.rawPages("")) {
    const records = page.flatMap(([key, stored]) => reencrypted({ key, value: decodeStored(stored).value }));
    await copy.write(records.map(asStored));
  }
}

function canDecrypt(barrier: BuildOptions["barrier"], { key, value }: ContentRecord): boolean {
  return barrier.tryDecrypt(key, value)?.fill(0) !== undefined;
}

/** Which keys a snapshot needs. Checked up front, so that no read finds a record that cannot be decrypted. */
class KeyCheck {
  readonly #barrier: BuildOptions["barrier"];
  #keyring: Uint8Array | undefined;
  #hasKnownKey = false;
  #hasUnknownKey = false;
  #hasUnreadableData = false;

  constructor(barrier: BuildOptions["barrier"]) {
    this.#barrier = barrier;
  }

  add(record: ContentRecord): void {
    if (record.key === KEYRING_KEY) this.#keyring = Uint8Array.from(record.value);
    if (isOutsideKeyring(record.key)) return;
    if (canDecrypt(this.#barrier, record)) this.#hasKnownKey = true;
    else {
      this.#hasUnknownKey = true;
      this.#hasUnreadableData ||= !record.key.startsWith(WITH_PLAIN);
    }
  }

  /**
   * A restore discards the keys of later rotations, but the root key still decrypts their keyrings.
   * @returns the snapshot's keyring if it is needed; the caller wipes it @throws ArchiveError
   */
  neededKeyring(): Keyring | undefined {
    if (!this.#hasUnknownKey) return undefined;
    const stored = this.#keyring;
    const bytes = stored && this.#barrier.withRootKey((key) => openRecord(key, KEYRING_KEY, stored));
    if (bytes) return Keyring.decode(bytes);
    if (!this.#hasUnreadableData) return undefined;
    throw new ArchiveError(
      this.#hasKnownKey
        ? "it needs an encryption key that this cluster does not have, for example because a restore undid a key rotation, and its keyring is encrypted with a different root key: restore it to a separate cluster"
        : "it was encrypted with keys that this cluster does not have: it is another cluster's, or damaged",
    );
  }
}

// Checks that every record of a frozen state matches what the log wrote, and that it decrypts.
import type { Barrier } from "#core/barrier/barrier.ts";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import { DamagedRecordError } from "#core/barrier/sealed-record.ts";
import { isOutsideKeyring, type KeyArea } from "#storage/key-areas.ts";
import type { KvReader } from "#storage/kv-store.ts";
import type { RawRecord } from "#storage/state/applied-state.ts";
import { SetHash } from "#storage/state/set-hash.ts";
import { decodeStored, storedVersion, verifiedElement } from "#storage/state/stored-value.ts";
import type { NodeReport } from "./verification-record.ts";

/** Enough keys to show what is affected. */
const MAX_NAMED = 10;

/**
 * Not decrypted, because a restore keeps these records but may replace their key. Nodes check the hashes of
 * current members continuously, and autopilot replaces unreadable site records.
 */
const KEPT_BY_RESTORE: readonly `${KeyArea}/`[] = ["member-seal/", "site/"];

export class StateCheck {
  readonly #barrier: Pick<Barrier, "decrypt">;
  readonly #store: Pick<KvReader, "get">;
  readonly #hash = new SetHash();
  readonly #damaged: string[] = [];
  #records = 0;
  #bytes = 0;

  /** @param store the current state, whose keys the barrier holds */
  constructor(barrier: Pick<Barrier, "decrypt">, store: Pick<KvReader, "get">) {
    this.#barrier = barrier;
    this.#store = store;
  }

  /** @throws VaultError sealed */
  take(page: readonly RawRecord[]): void {
    for (const [key, bytes] of page) {
      // The state machine's own records are not hashed.
      if (key.startsWith("!")) continue;
      this.#records++;
      this.#bytes += key.length + bytes.length;
      const element = verifiedElement(key, bytes);
      if (element) this.#hash.add(element);
      if ((!element || !this.#opens(key, bytes)) && this.#damaged.length < MAX_NAMED) this.#damaged.push(key);
    }
  }

  /** @param setHash the hash expected from the log's entries, if known */
  conclude(setHash?: Uint8Array): Pick<NodeReport, "records" | "bytes" | "damaged" | "isWhole"> {
    const isWhole = setHash === undefined || this.#hash.equals(SetHash.decode(setHash));
    return { records: this.#records, bytes: this.#bytes, damaged: this.#damaged, isWhole };
  }

  #opens(key: string, bytes: Uint8Array): boolean {
    if (isOutsideKeyring(key) && key !== KEYRING_KEY) return true;
    if (KEPT_BY_RESTORE.some((area) => key.startsWith(area))) return true;
    try {
      this.#barrier.decrypt(key, decodeStored(bytes).value).fill(0);
      return true;
    } catch (error) {
      if (!(error instanceof DamagedRecordError)) throw error;
      // The root key may have changed since the state was frozen, and the barrier does not keep the old one.
      return key === KEYRING_KEY && this.#store.get(key)?.version !== storedVersion(bytes);
    }
  }
}

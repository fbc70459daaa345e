// An archive's content: a point-in-time state without cluster-specific records, plus a restore ticket.
import { LAST_TICKET_KEY, TICKET_KEY, ticketRecord } from "#cluster/membership/restore-ticket.ts";
import type { Barrier } from "#core/barrier/barrier.ts";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import { rootKeyForSites } from "#core/sealing/site-root-key.ts";
import { ROOT_KEY_KEY } from "#core/state/seal-keys.ts";
import { isCorruption } from "#lib/base/is-corruption.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { isArchived } from "#storage/key-areas.ts";
import type { KvReader } from "#storage/kv-store.ts";
import type { PageSize } from "#storage/level/level-ranges.ts";
import type { RecordSnapshot } from "#storage/level/record-snapshot.ts";
import type { ArchivedState, LogTail } from "#storage/snapshot/write-archive.ts";
import {
  APPLIED_STATE_KEY,
  type AppliedState,
  decodeAppliedState,
  type RawRecord,
} from "#storage/state/applied-state.ts";
import {
  decodeStored,
  ELEMENT_BYTES,
  encodeStored,
  STORED_HEADER_BYTES,
  storedVersion,
} from "#storage/state/stored-value.ts";
import { StateDamageError } from "#storage/storage-errors.ts";

export interface ArchiveSourceOptions {
  readonly freeze: () => RecordSnapshot;
  readonly barrier: Barrier;
  readonly store: Pick<KvReader, "get">;
  /** Issued before this node's state is frozen. */
  readonly ticket: number;
  /** The members' sites, whose seals can open the archive. */
  readonly sites?: readonly (string | undefined)[];
  /** Skips the integrity check, to rescue what is left of the only copy. */
  readonly allowsDamage: boolean;
  /** Entries that are archived as if they had been applied. */
  readonly tail?: LogTail | undefined;
}

export class DamagedStateError extends Error {
  constructor(reason: string) {
    super(`this node's data is damaged (${reason}): run "coffer operator verify"`);
    this.name = "DamagedStateError";
  }
}

/** Larger pages survive minor garbage collections, and then cause major ones. */
const PAGES: PageSize = { bytes: 192 * 1024, records: 512 };
/** An attempt fails if the barrier's key is rotated at the same moment, which is rare. */
const TRIES = 5;
/** The archive has its own ticket. The state has another one if a restore was not completed. */
const TICKET_KEYS: readonly string[] = [TICKET_KEY, LAST_TICKET_KEY];

export class ArchiveSource implements ArchivedState, AsyncDisposable {
  readonly #records: RecordSnapshot;
  readonly #applied: AppliedState;
  readonly #ticket: RawRecord;
  readonly #rootKey: Uint8Array | undefined;
  readonly #allowsDamage: boolean;
  readonly #tail: LogTail | undefined;
  #isVerified = false;

  private constructor(
    records: RecordSnapshot,
    applied: AppliedState,
    { ticket, rootKey }: { ticket: RawRecord; rootKey: Uint8Array | undefined },
    { allowsDamage, tail }: ArchiveSourceOptions,
  ) {
    this.#tail = tail;
    this.#allowsDamage = allowsDamage;
    this.#records = records;
    this.#applied = applied;
    this.#ticket = ticket;
    this.#rootKey = rootKey;
  }

  static async open(options: ArchiveSourceOptions): Promise<ArchiveSource> {
    for (let tries = 0; tries < TRIES; tries++) {
      const records = options.freeze();
      try {
        const source = await ArchiveSource.#of(records, options);
        if (source) return source;
      } catch (error) {
        await records.close();
        throw error;
      }
      await records.close();
    }
    throw new VaultError("not_executed", "not executed: the state cannot be read at the moment; try again");
  }

  static async #of(
    records: RecordSnapshot,
    options: ArchiveSourceOptions,
  ): Promise<ArchiveSource | undefined> {
    const { store, barrier, ticket: number, sites = [] } = options;
    const applied = await records.getRaw(APPLIED_STATE_KEY);
    const keyring = await records.getRaw(KEYRING_KEY);
    if (!applied || !keyring) return undefined;
    const ticket = ticketOf(barrier, number);
    // Otherwise the ticket may be encrypted with a key that the archive does not hold.
    if (storedVersion(keyring) !== store.get(KEYRING_KEY)?.version) return undefined;
    const read = async (key: string) => {
      const bytes = await records.getRaw(key);
      return bytes && decodeStored(bytes);
    };
    // `pages` reports or salvages a record that cannot be read.
    const rootKey = await rootKeyForSites(read, sites).catch(() => undefined);
    return new ArchiveSource(records, decodeAppliedState(applied), { ticket, rootKey }, options);
  }

  get id(): string {
    return `coffer-${this.term}-${this.index}`;
  }

  get index(): number {
    return (this.#tail ?? this.#applied).index;
  }

  get term(): number {
    return (this.#tail ?? this.#applied).term;
  }

  get logTimeMs(): number {
    return Math.max(this.#applied.logTimeMs, this.#tail?.logTimeMs ?? 0);
  }

  /** @throws DamagedStateError */
  async *pages(): AsyncIterable<readonly RawRecord[]> {
    for await (const page of this.#pagesWithTail())
      yield page
        .filter(
          ([key, bytes]) =>
            isArchived(key) && !TICKET_KEYS.includes(key) && bytes.length >= STORED_HEADER_BYTES,
        )
        .map((record) => this.#archived(record));
    yield [this.#ticket];
  }

  async *#pagesWithTail(): AsyncIterable<readonly RawRecord[]> {
    const writes = this.#tail?.writes;
    for await (const page of this.#allowsDamage ? this.#records.salvagedPages() : this.#intactPages())
      yield writes ? page.filter(([key]) => !writes.has(key)) : page;
    for (const [key, value] of writes ?? []) if (value) yield [unversioned(key, value)];
  }

  #archived(record: RawRecord): RawRecord {
    if (record[0] !== ROOT_KEY_KEY || !this.#rootKey) return record;
    return unversioned(ROOT_KEY_KEY, this.#rootKey);
  }

  /** The first pass verifies the records: the archive's own checksums would also match damaged ones. */
  async *#intactPages(): AsyncIterable<readonly RawRecord[]> {
    try {
      yield* this.#isVerified ? this.#records.pages(PAGES) : this.#records.intactPages(PAGES);
    } catch (error) {
      if (error instanceof StateDamageError) throw new DamagedStateError(error.reason);
      throw isCorruption(error) ? new DamagedStateError("a table is corrupt") : error;
    }
    this.#isVerified = true;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#records.close();
  }
}

function ticketOf(barrier: Barrier, number: number): RawRecord {
  return unversioned(TICKET_KEY, barrier.encrypt(TICKET_KEY, ticketRecord.encode({ number })));
}

/** An archive stores neither versions nor hashes. */
function unversioned(key: string, value: Uint8Array): RawRecord {
  return [key, encodeStored(0, new Uint8Array(ELEMENT_BYTES), value)];
}

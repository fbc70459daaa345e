// A scope's objects as one batch sees them. Its changes are buffered and written together or not at all.

import { rejectKmip } from "#integrations/kmip/message/rejection.ts";
import { type Item, sameValue } from "#integrations/kmip/message/ttlv.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { sortInSlices, timeSlices } from "#sdk/framework/time-slices.ts";
import { bytesRecord } from "#sdk/logical/record.ts";
import type { ReadStorageView, StorageView } from "#sdk/logical/storage-view.ts";
import { type Attribute, type Attributes, numberValue, sizeOf, withDate } from "./attributes.ts";
import { DERIVED, searchedAttributes } from "./derived-attributes.ts";
import { type ManagedObject, objectRecord, STATE, settled, stateOf } from "./managed-object.ts";
import { timeInId } from "./object-id.ts";
import {
  CLAIM_OF_ALL_NAMES,
  claimKey,
  foldersOf,
  indexedIn,
  indexKey,
  indexKeys,
  isDefaultName,
  MAX_CLAIMS,
  objectKey,
  spellingsOf,
} from "./object-index.ts";
import { filterOf } from "./search-filter.ts";

const indexRecord = bytesRecord("kmip-index", 1);
const NOTHING = new Uint8Array();
const MAX_FOUND = 10_000;
const MAX_ID = 256;
const LIST_PAGE = 1000;
/** Repeating a longer search after every write would make the clients of a key pool conflict. */
const MAX_REPEATED = 100;
/** Limits for one message. A single search may examine the whole scope. */
const MAX_EXAMINED = 10_000;
const MAX_CHANGED_MIB = 8;
/** Each may need an index entry, and Re-key and templates copy hundreds in one short operation. */
const MAX_CHANGED_ATTRIBUTES = 20_000;
/** An empty field takes 8 bytes in storage, but hundreds in memory. */
const MAX_CHANGED_FIELDS = 200_000;
/** Each operation decodes its object again. */
const MAX_READ_FIELDS = 1_000_000;
/** Only large objects count, so that a search can examine any number of ordinary keys and certificates. */
const MAX_READ_MIB = 64;
const LARGE_OBJECT_KIB = 16;
const MAX_SKEW_SECONDS = 30;

export interface Times {
  /** Log time, in milliseconds. */
  readonly logMs: number;
  readonly wallMs: number;
}

export interface Search {
  readonly criteria: Attributes;
  readonly offset: number;
  readonly limit: number;
}

export class ObjectStore {
  readonly #storage: ReadStorageView;
  readonly #times: Times;
  readonly #changed = new Map<string, ManagedObject>();
  #examined = 0;
  #changedBytes = 0;
  /** For each changed object, the most attributes that it has had. */
  readonly #attributeCounts = new Map<string, number>();
  #changedAttributes = 0;
  #changedFields = 0;
  #readFields = 0;
  #searchedFields = 0;
  #largeBytes = 0;
  /** Lets other requests of this thread run during a long message. */
  readonly yieldIfBusy = timeSlices();

  /** @param storage of the scope alone */
  constructor(storage: ReadStorageView, times: Times) {
    this.#storage = storage;
    this.#times = times;
  }

  /** Wall-clock time, for writes. */
  get nowMs(): number {
    return this.#times.wallMs;
  }

  get nowSeconds(): number {
    return Math.floor(this.nowMs / 1000);
  }

  /** How many objects this message has created or changed. */
  get changedCount(): number {
    return this.#changed.size;
  }

  find(id: string): ManagedObject | undefined {
    if (id === "" || id.length > MAX_ID) return undefined;
    const changed = this.#changed.get(id);
    if (changed) return changed;
    const stored = this.#storage.read(objectRecord, objectKey(id));
    if (!stored) return undefined;
    return { ...stored, attributes: settled(stored.attributes, this.nowFor(stored)) };
  }

  /** Like `find`, for the object of an operation. It counts toward the message's limit. */
  findTarget(id: string): ManagedObject | undefined {
    const object = this.#findWithinLimit(id);
    if (object) this.#readFields += object.attributes.length + fieldCount(object);
    if (this.#readFields > MAX_READ_FIELDS)
      throwInvalid(
        `the operations of a message can read at most ${MAX_READ_FIELDS} attributes and fields: split the batch`,
      );
    return object;
  }

  /** Like `find`, for a search. Its fields limit only later searches, so that one can examine any scope. */
  #findCandidate(id: string): ManagedObject | undefined {
    const object = this.#findWithinLimit(id);
    if (object) this.#searchedFields += object.attributes.length + fieldCount(object);
    return object;
  }

  /** Bounds memory as well as time: any attribute that the message keeps holds on to its whole record. */
  #findWithinLimit(id: string): ManagedObject | undefined {
    if (this.#largeBytes > MAX_READ_MIB * 2 ** 20)
      rejectKmip(
        "generalFailure",
        `a message can read at most ${MAX_READ_MIB} MiB of objects larger than ${LARGE_OBJECT_KIB} KiB: split the batch, or search by Name, Object Group or a custom attribute`,
      );
    const object = this.find(id);
    const bytes = object ? byteCount(object) : 0;
    if (bytes > LARGE_OBJECT_KIB * 1024) this.#largeBytes += bytes;
    return object;
  }

  /** The wall-clock time for the object's dates. Nodes whose clocks differ slightly get the same result. */
  nowFor({ aheadSeconds }: Pick<ManagedObject, "aheadSeconds">): number {
    const replicated = Math.floor(this.#times.logMs / 1000) + aheadSeconds;
    // A clock correction outdates the object's offset.
    return Math.abs(replicated - this.nowSeconds) <= MAX_SKEW_SECONDS ? replicated : this.nowSeconds;
  }

  put({ id, attributes, body }: Omit<ManagedObject, "aheadSeconds">): ManagedObject {
    // `find` could not return such an object.
    if (id.length > MAX_ID) rejectKmip("invalidField", `Unique Identifier has at most ${MAX_ID} characters`);
    const { nowSeconds } = this;
    const changed = {
      id,
      attributes: withDate(settled(attributes, nowSeconds), "Last Change Date", nowSeconds),
      body,
      aheadSeconds: nowSeconds - Math.floor(this.#times.logMs / 1000),
    };
    this.#requireWithinLimits(changed);
    this.#changed.set(id, changed);
    return changed;
  }

  /** Throws no KmipRejection: the operation may be half done, so nothing of the message may be kept. */
  #requireWithinLimits({ id, attributes, body }: ManagedObject): void {
    this.#changedBytes += byteCount({ attributes, body });
    if (this.#changedBytes > MAX_CHANGED_MIB * 2 ** 20)
      throwInvalid(`a message can change at most ${MAX_CHANGED_MIB} MiB of objects: split the batch`);
    const counted = this.#attributeCounts.get(id);
    // Import can replace a large object with a small one, which deletes the old index entries.
    const count = Math.max(attributes.length, counted ?? this.find(id)?.attributes.length ?? 0);
    this.#attributeCounts.set(id, count);
    this.#changedAttributes += count - (counted ?? 0);
    if (this.#changedAttributes > MAX_CHANGED_ATTRIBUTES)
      throwInvalid(
        `the objects that a message changes can have at most ${MAX_CHANGED_ATTRIBUTES} attributes in total: split the batch`,
      );
    const previous = this.#changed.get(id);
    this.#changedFields += fieldCount({ attributes, body }) - (previous ? fieldCount(previous) : 0);
    if (this.#changedFields > MAX_CHANGED_FIELDS)
      throwInvalid(
        `the objects that a message changes can have at most ${MAX_CHANGED_FIELDS} fields in total: split the batch`,
      );
  }

  /** Their IDs, the newest first. Destroyed objects are found only by their state. */
  async locate(search: Search): Promise<string[]> {
    const { found, candidates } = await this.#search(search);
    // A commit checks the objects that were read, but the list may lack a skipped object's successor.
    const hasSkipped = found.some((id, at) => id !== candidates[at]?.id);
    const isAlwaysRepeated = candidates.length <= MAX_REPEATED || search.offset > 0;
    if (
      found.length < search.limit ||
      (hasSkipped && (isAlwaysRepeated || (await this.#hasNewer(search, candidates))))
    )
      this.#storage.requireConsistentLists();
    return found;
  }

  /** Whether an object was created since the candidates were listed. Generated IDs sort by time. */
  async #hasNewer({ criteria }: Search, candidates: readonly DatedId[]): Promise<boolean> {
    const after = candidates.find(({ id, isCounted }) => !isCounted && !this.#changed.has(id))?.id;
    if (after === undefined) return true;
    const listed = new Set(candidates.map(({ id }) => id));
    for (const folder of foldersOf(indexedIn(criteria))) {
      const names = await this.#storage.list(folder, { after, limit: MAX_REPEATED });
      if (names.some((name) => !listed.has(decodeURIComponent(name)))) return true;
    }
    return false;
  }

  async #search({ criteria, offset, limit }: Search): Promise<{ found: string[]; candidates: DatedId[] }> {
    if (this.#examined > MAX_EXAMINED)
      rejectKmip(
        "generalFailure",
        `this message has already searched ${MAX_EXAMINED} objects: split the batch`,
      );
    if (this.#searchedFields > MAX_READ_FIELDS)
      rejectKmip(
        "generalFailure",
        `this message has already searched ${MAX_READ_FIELDS} attributes and fields: split the batch`,
      );
    const matches = filterOf(criteria);
    const asksForState = criteria.some(({ name }) => name === "State");
    const asksForDerived = criteria.some(({ name }) => DERIVED.includes(name));
    const found: string[] = [];
    let toSkip = offset;
    const candidates = await this.#candidates(criteria);
    this.#examined += 1 + candidates.length;
    for (const { id, isCounted } of candidates) {
      await this.yieldIfBusy();
      const object = isCounted ? this.find(id) : this.#findCandidate(id);
      const isGone = object === undefined || (!asksForState && stateOf(object) >= STATE.destroyed);
      if (isGone || !matches(asksForDerived ? searchedAttributes(object) : object.attributes)) continue;
      if (toSkip-- > 0) continue;
      if (found.length >= limit) break;
      if (found.length >= MAX_FOUND)
        rejectKmip(
          "responseTooLarge",
          `more than ${MAX_FOUND} objects match: set Maximum Items to at most that`,
        );
      found.push(id);
    }
    return { found, candidates };
  }

  /** Names are unique (KMIP 1.4 §3.2). @param owner may already have it @throws KmipRejection */
  async requireFreeNames(attributes: Attributes, owner?: string): Promise<void> {
    for (const name of attributes.filter((one) => one.name === "Name" && !isDefaultName(one))) {
      // A list is not checked at commit. Reading the claim makes concurrent claims of one name conflict.
      for (const spelling of spellingsOf(name)) this.#storage.get(claimKey(spelling));
      this.#storage.get(CLAIM_OF_ALL_NAMES);
      const { found } = await this.#search({ criteria: [name], offset: 0, limit: 2 });
      // The owner may share it with the other key of its pair.
      if (found.length > 0 && !found.some((id) => id === owner))
        rejectKmip("invalidField", "another object has this Name");
    }
  }

  async #candidates(criteria: Attributes): Promise<DatedId[]> {
    const indexed = indexedIn(criteria);
    await this.yieldIfBusy();
    const spellings = indexed ? spellingsOf(indexed) : [];
    const isWanted = ({ name, value }: Attribute): boolean =>
      spellings.some((one) => one.name === name && sameValue(one.value, value));
    const changed = [...this.#changed.values()].filter(
      ({ attributes }) => !indexed || attributes.some(isWanted),
    );
    const dated = changed.map(({ id }) => this.#dated(id));
    for (const folder of foldersOf(indexed))
      for await (const names of this.#pagesOf(folder))
        for (const name of names) {
          await this.yieldIfBusy();
          dated.push(this.#dated(decodeURIComponent(name)));
        }
    const sorted = await sortInSlices(dated, newestFirst);
    return sorted.filter(({ id }, at) => id !== sorted[at - 1]?.id);
  }

  async *#pagesOf(folder: string): AsyncIterable<readonly string[]> {
    for (let names: string[] = []; ;) {
      names = await this.#storage.list(folder, { after: names.at(-1), limit: LIST_PAGE });
      yield names;
      if (names.length < LIST_PAGE) return;
    }
  }

  #dated(id: string): DatedId {
    // Only objects that were imported with an ID of another form have to be read.
    const ms = timeInId(id);
    if (ms !== undefined) return { id, ms, isCounted: false };
    const seconds = numberValue(this.#findCandidate(id)?.attributes ?? [], "Initial Date") ?? 0;
    return { id, ms: 1000 * seconds, isCounted: true };
  }

  /** Writes what has changed. @param storage the same, open for writes */
  async save(storage: StorageView): Promise<void> {
    const claims: string[] = [];
    for (const [id, object] of this.#changed) {
      await this.yieldIfBusy();
      const before = storage.read(objectRecord, objectKey(id));
      const now = new Set(indexKeys(object));
      for (const key of before ? indexKeys(before) : []) if (!now.delete(key)) storage.delete(key);
      for (const key of now) storage.write(indexRecord, key, NOTHING);
      for (const name of object.attributes)
        if (name.name === "Name" && !isDefaultName(name) && now.has(indexKey(name, id)))
          claims.push(claimKey(name));
      storage.write(objectRecord, objectKey(id), object);
      storage.noteTarget("unique_identifier", id);
    }
    for (const key of claims.length > MAX_CLAIMS ? [CLAIM_OF_ALL_NAMES] : claims)
      storage.write(indexRecord, key, NOTHING);
  }
}

interface DatedId {
  readonly id: string;
  readonly ms: number;
  /** Whether the object already counts toward the limits of the message. */
  readonly isCounted: boolean;
}

/** The order of Locate (KMIP 1.4 §4.9). IDs break ties. */
function newestFirst(one: DatedId, other: DatedId): number {
  if (one.ms !== other.ms) return other.ms - one.ms;
  return one.id === other.id ? 0 : one.id < other.id ? 1 : -1;
}

function byteCount({ attributes, body }: Pick<ManagedObject, "attributes" | "body">): number {
  return sizeOf(attributes) + (body?.value.length ?? 0);
}

function fieldCount({ attributes, body }: Pick<ManagedObject, "attributes" | "body">): number {
  const nested = ({ items }: Item): number => items.reduce((sum, one) => sum + 1 + nested(one), 0);
  return attributes.reduce((sum, { value }) => sum + nested(value), body ? nested(body) : 0);
}

// Reads policies from storage and caches their parsed form. ACLs are always compiled from the stored version:
// a cached record might be older than the condition of a write.
import { BoundedCache } from "#lib/base/bounded-cache.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { StoredValue } from "#storage/kv-store.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { fixedPolicy } from "./built-in-policies.ts";
import { type ParsedPolicy, parsePolicy, parsePolicyInSlices } from "./document/parse-policy.ts";
import type { Rule } from "./document/rule.ts";
import { type PolicyRecord, policyKey, policyRecord } from "./policy-record.ts";

export type LibraryOptions = Pick<CoreThread, "store" | "barrier" | "logger">;

export interface LibraryEntry {
  /** The version of the stored record. */
  readonly version: number;
  readonly bytes: number;
  /** Of all its paths. */
  readonly segments: number;
  /** `undefined`: the text cannot be parsed, so all callers with this policy are denied. */
  readonly parsed: ParsedPolicy | undefined;
  readonly expiresAtMs: number;
}

/** The maximum number of rules in all cached policies. */
const MAX_WEIGHT = 500_000;
const BYTES_PER_RULE = 128;
const SEGMENTS_PER_RULE = 8;
const MAX_SIZES = 16_384;

function weightOf({ parsed, bytes, segments }: LibraryEntry): number {
  return Math.max(
    parsed?.rules.length ?? 0,
    Math.ceil(bytes / BYTES_PER_RULE),
    Math.ceil(segments / SEGMENTS_PER_RULE),
  );
}

export function segmentsIn(rules: readonly Rule[]): number {
  let count = rules.length;
  for (const { pattern } of rules)
    for (const part of pattern.parts) if (typeof part === "string") count += part.split("/").length - 1;
  return count;
}

export class PolicyLibrary {
  readonly #options: LibraryOptions;
  readonly #known = new Map<string, LibraryEntry>();
  readonly #fixed = new Map<string, LibraryEntry>();
  /** Stored bytes by key. Otherwise, all callers that wait for a policy would read it in the same turn. */
  readonly #sizes = new BoundedCache<string, number>(MAX_SIZES);
  readonly #onDrop: ((entry: LibraryEntry) => void) | undefined;
  #weight = 0;
  #clears = 0;

  /** @param onDrop called with each entry that is replaced or evicted */
  constructor(options: LibraryOptions, onDrop?: (entry: LibraryEntry) => void) {
    this.#onDrop = onDrop;
    this.#options = options;
  }

  /** As stored, expired or not. @throws VaultError sealed; DamagedRecordError; UnknownRecordError */
  find(namespace: string, name: string): LibraryEntry | undefined {
    const fixed = fixedPolicy(name);
    if (fixed) return this.#fixedEntry(fixed);
    const key = policyKey(namespace, name);
    const stored = this.#options.store.get(key);
    if (!stored) return undefined;
    const known = this.#known.get(key);
    return known?.version === stored.version ? known : this.#read(key, stored);
  }

  /** Caches the policy for `find`, without blocking the thread. @throws as `find` */
  async load(namespace: string, name: string): Promise<void> {
    const key = policyKey(namespace, name);
    const stored = fixedPolicy(name) ? undefined : this.#options.store.get(key);
    if (!stored || this.#known.get(key)?.version === stored.version) return;
    const clears = this.#clears;
    const record = this.#decode(key, stored);
    const parsed = await parsePolicyInSlices(record.text, record).catch((error) =>
      this.#unparsable(record, error),
    );
    if (clears === this.#clears) this.#keep(key, stored, record, parsed);
  }

  /** Whether these policies together are larger than `bytes`. Parses none of them. */
  areLargerThan(bytes: number, namespace: string, names: readonly string[]): boolean {
    let total = 0;
    return names.some((name) => {
      total += this.#sizeOf(policyKey(namespace, name));
      return total > bytes;
    });
  }

  /** Call after a policy has changed. */
  forgetSizes(): void {
    this.#sizes.clear();
  }

  /** Clears the cache, since the barrier may have been sealed. */
  clear(): void {
    this.#clears++;
    this.#known.clear();
    this.#weight = 0;
  }

  #sizeOf(key: string): number {
    const known = this.#sizes.get(key);
    if (known !== undefined) return known;
    const size = this.#options.store.get(key)?.value.length ?? 0;
    this.#sizes.set(key, size);
    return size;
  }

  #fixedEntry(record: PolicyRecord): LibraryEntry {
    const known = this.#fixed.get(record.name);
    if (known) return known;
    const entry = {
      version: 0,
      bytes: 0,
      segments: 0,
      parsed: parsePolicy(record.text),
      expiresAtMs: Number.POSITIVE_INFINITY,
    };
    this.#fixed.set(record.name, entry);
    return entry;
  }

  #read(key: string, stored: StoredValue): LibraryEntry {
    const record = this.#decode(key, stored);
    return this.#keep(key, stored, record, this.#parse(record));
  }

  #decode(key: string, stored: StoredValue): PolicyRecord {
    return policyRecord.decode(this.#options.barrier.decrypt(key, stored.value));
  }

  #keep(
    key: string,
    stored: StoredValue,
    record: PolicyRecord,
    parsed: ParsedPolicy | undefined,
  ): LibraryEntry {
    const entry = {
      version: stored.version,
      bytes: stored.value.length,
      segments: segmentsIn(parsed?.rules ?? []),
      parsed,
      expiresAtMs: record.expiresAtMs ?? Number.POSITIVE_INFINITY,
    };
    this.#forget(key);
    this.#known.set(key, entry);
    this.#weight += weightOf(entry);
    // Oldest first, so that loading a large set does not evict its own policies.
    for (const oldest of this.#known.keys()) {
      if (this.#weight <= MAX_WEIGHT) break;
      this.#forget(oldest);
    }
    return entry;
  }

  #forget(key: string): void {
    const entry = this.#known.get(key);
    if (!entry) return;
    this.#weight -= weightOf(entry);
    this.#known.delete(key);
    this.#onDrop?.(entry);
  }

  #parse(record: PolicyRecord): ParsedPolicy | undefined {
    try {
      return parsePolicy(record.text, record);
    } catch (error) {
      return this.#unparsable(record, error);
    }
  }

  /** The text was valid when it was stored, but an older version may have accepted more. */
  #unparsable(record: PolicyRecord, error: unknown): undefined {
    if (!(error instanceof VaultError)) throw error;
    this.#options.logger.error(
      "cannot parse a stored policy: denying all requests from tokens that have it",
      {
        policy: record.name,
        reason: error.message,
      },
    );
    return undefined;
  }
}

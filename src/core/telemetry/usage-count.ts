// Counts tokens, leases and secrets for metrics, on one thread of the leader. It reads page by page with a
// pause after each, so that counting a million tokens takes minutes but delays no request. Changes during a
// count may or may not be included.

import { VaultError } from "#lib/base/vault-error.ts";
import { EXPIRY_PREFIX, type KeyArea, storageKey } from "#storage/key-areas.ts";
import { entryPages } from "#storage/kv-store.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { eventNamespace } from "../state/event-record.ts";
import { parseExpiryKey } from "../state/expiry.ts";
import { MAX_MOUNTS, type MountEntry, pathFromRoot, storedAt, storedMounts } from "../state/mount-entry.ts";
import { type TokenEntry, tokenKey, tokenRecord } from "../state/token-entry.ts";
import { SET_ASIDE, UNGUARDED, type WorkGuard } from "../state/work-guard.ts";
import { ttlBucket } from "./ttl-bucket.ts";

/** At most 5,000 decrypted records or 50,000 listed keys a second. */
const RECORDS_OF_A_PAGE = 100;
const KEYS_OF_A_PAGE = 1000;
const REST_MS = 20;

export interface UsageCountOptions
  extends Pick<CoreThread, "store" | "barrier" | "cache" | "logTimeMs" | "monotonicMs" | "pause" | "logger"> {
  /**
   * Prefix below the mount's storage that has one key for each secret. Undefined: the mount's secrets are not
   * counted.
   */
  secretsOf(mount: MountEntry): string | undefined;
  /** Time between the starts of two counts. */
  periodMs: number;
  /** Width and number of the time buckets for expiring tokens and leases. */
  expiryEpsilonMs: number;
  expiryBuckets: number;
  onCounted(tookMs: number, usage: UsageFigures): void;
}

export class UsageCount {
  readonly #options: UsageCountOptions;
  #latest: UsageFigures | undefined;

  constructor(options: UsageCountOptions) {
    this.#options = options;
  }

  /** Undefined: this node does not count, or its first count is not complete. */
  get latest(): UsageFigures | undefined {
    return this.#latest;
  }

  /** Counts until the signal aborts. Never rejects. */
  async run(signal: AbortSignal, guard: WorkGuard = UNGUARDED): Promise<void> {
    const { periodMs, monotonicMs, pause, logger, onCounted } = this.#options;
    while (!signal.aborted) {
      const startedAtMs = monotonicMs();
      try {
        const counted = await guard.round(() => this.#count(signal), signal);
        if (counted === undefined || counted === SET_ASIDE) break;
        this.#latest = counted;
        onCounted(counted.endedAtMs - counted.startedAtMs, counted);
      } catch (error) {
        // If the node was sealed, the caller stops the loop.
        if (!(error instanceof VaultError))
          logger.warn("cannot count tokens and secrets for metrics", { error: String(error) });
      }
      await pause(Math.max(REST_MS, periodMs - (monotonicMs() - startedAtMs)), signal);
    }
    // Figures of a former leader are out of date.
    this.#latest = undefined;
  }

  /** Undefined when aborted. */
  async #count(signal: AbortSignal): Promise<UsageFigures | undefined> {
    const { store, cache, monotonicMs } = this.#options;
    const startedAtMs = monotonicMs();
    const mounts = await storedMounts(store, cache);
    const endingByTime = new Tally();
    const tokens = await this.#countTokens(mounts, endingByTime, signal);
    const names = new Map(mounts.map((mount) => [storedAt(mount).namespace, eventNamespace(mount)]));
    await this.#countEnding(names, endingByTime, signal);
    const secretsByMount = await this.#countSecrets(mounts, signal);
    const entities = new Tally();
    const entityCounts = await this.#countByNamespace("identity", "entity/", signal);
    const irrevocable = await this.#countByNamespace("lease-index", "irrevocable/", signal);
    let irrevocableLeases = 0;
    for (const [namespace, name] of names) {
      entities.add(name, "", entityCounts.get(namespace) ?? 0);
      irrevocableLeases += irrevocable.get(namespace) ?? 0;
    }
    if (signal.aborted) return undefined;
    const endedAtMs = monotonicMs();
    return { ...tokens, endingByTime, secretsByMount, entities, irrevocableLeases, startedAtMs, endedAtMs };
  }

  async #countTokens(mounts: readonly MountEntry[], endingByTime: Tally, signal: AbortSignal) {
    const { barrier } = this.#options;
    const typeOf = new Map(mounts.map(({ accessor, type }) => [accessor, type]));
    const [tokens, tokensByPolicy] = [new Tally(), new Tally()];
    const [tokensByAuth, tokensByTtl] = [new Tally(), new Tally()];
    for (const mount of mounts) tokens.add(eventNamespace(mount), "", 0);
    for await (const page of this.#recordPages(tokenKey(""), signal)) {
      for (const [key, { value }] of page) {
        const entry: TokenEntry = tokenRecord.decode(barrier.decrypt(key, value));
        const namespace = eventNamespace(entry);
        tokens.add(namespace, "");
        for (const policy of entry.policies) tokensByPolicy.add(namespace, policy);
        const method = entry.login ? (typeOf.get(entry.login.mountAccessor) ?? "") : "token";
        tokensByAuth.add(namespace, method);
        tokensByTtl.add(namespace, ttlBucket(entry.creationTtlSeconds));
        const end = entry.expiresAtMs > 0 ? this.#expiryBucket(entry.expiresAtMs) : undefined;
        if (end !== undefined) endingByTime.add(namespace, end);
      }
    }
    return { tokens, tokensByPolicy, tokensByAuth, tokensByTtl };
  }

  /** Keys of tokens do not name their namespaces: `#countTokens` has counted them. */
  async #countEnding(
    names: ReadonlyMap<string, string>,
    endingByTime: Tally,
    signal: AbortSignal,
  ): Promise<void> {
    for await (const page of this.#keyPages(EXPIRY_PREFIX, signal)) {
      for (const expiring of page.map(parseExpiryKey)) {
        const bucket = this.#expiryBucket(expiring?.atMs);
        // Keys are sorted by time, so all following ones are later.
        if (bucket === undefined) return;
        if (!expiring || expiring.kind === "token") continue;
        const { namespace } = expiring;
        endingByTime.add(names.get(namespace) ?? namespace, bucket);
      }
    }
  }

  /** The end of the time bucket in Vault's format; undefined: after the last bucket. */
  #expiryBucket(atMs: number | undefined): string | undefined {
    const { expiryEpsilonMs: width, expiryBuckets, logTimeMs } = this.#options;
    if (atMs === undefined || atMs > logTimeMs() + width * expiryBuckets) return undefined;
    const end = new Date((Math.floor(atMs / width) + 1) * width).toISOString();
    return `${end.slice(0, 19).replace("T", " ")} +0000 UTC`;
  }

  async #countSecrets(mounts: readonly MountEntry[], signal: AbortSignal): Promise<Tally> {
    const counts = new Tally();
    for (const mount of mounts) {
      const below = this.#options.secretsOf(mount);
      if (below === undefined) continue;
      const { namespace, uuid } = storedAt(mount);
      const prefix = storageKey("logical", namespace, `${uuid}/${below}`);
      counts.add(eventNamespace(mount), pathFromRoot(mount), await this.#countKeys(prefix, signal));
    }
    return counts;
  }

  /** Namespaces without records in the area cost nothing. */
  async #countByNamespace(area: KeyArea, below: string, signal: AbortSignal): Promise<Map<string, number>> {
    const counts = new Map<string, number>();
    // Every namespace has mounts, so there are fewer namespaces than this.
    for (const folder of await this.#options.store.children({ prefix: `${area}/`, limit: MAX_MOUNTS })) {
      const namespace = folder.slice(0, -1);
      counts.set(namespace, await this.#countKeys(storageKey(area, namespace, below), signal));
    }
    return counts;
  }

  async #countKeys(prefix: string, signal: AbortSignal): Promise<number> {
    let count = 0;
    for await (const page of this.#keyPages(prefix, signal)) count += page.length;
    return count;
  }

  async *#recordPages(prefix: string, signal: AbortSignal) {
    const { store, pause } = this.#options;
    if (signal.aborted) return;
    for await (const { entries, isLast } of entryPages(store, { prefix, limit: RECORDS_OF_A_PAGE })) {
      yield entries;
      if (!isLast) await pause(REST_MS, signal);
      if (signal.aborted) return;
    }
  }

  async *#keyPages(prefix: string, signal: AbortSignal) {
    for (let after: string | undefined; !signal.aborted;) {
      const range = { prefix, limit: KEYS_OF_A_PAGE, after };
      const page = await this.#options.store.keys(range);
      yield page;
      if (page.length < KEYS_OF_A_PAGE) return;
      after = page.at(-1);
      await this.#options.pause(REST_MS, signal);
    }
  }
}

/** Counts by namespace label, then by the counted item. */
export type Counts = ReadonlyMap<string, ReadonlyMap<string, number>>;

class Tally extends Map<string, Map<string, number>> {
  add(namespace: string, name: string, count = 1): void {
    const counts = this.getOrInsertComputed(namespace, () => new Map<string, number>());
    counts.set(name, (counts.get(name) ?? 0) + count);
  }
}

/** Numbers of stored tokens and secrets. */
export interface UsageFigures {
  /** Monotonic times of the start and the end of the count. */
  readonly startedAtMs: number;
  readonly endedAtMs: number;
  /** Service tokens, all under "". In `tokensByPolicy` a token counts for each of its policies. */
  readonly tokens: Counts;
  readonly tokensByPolicy: Counts;
  /** By type of the auth method that issued them. */
  readonly tokensByAuth: Counts;
  /** By their TTL at creation, in buckets of `ttlBucket`. */
  readonly tokensByTtl: Counts;
  /** Tokens and leases by time bucket of their expiry. */
  readonly endingByTime: Counts;
  /** By mount path, relative to the root namespace. */
  readonly secretsByMount: Counts;
  /** Counted under the single key "". */
  readonly entities: Counts;
  readonly irrevocableLeases: number;
}

// When tokens were last used: noted in memory, and written in batches every five minutes.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { jsonOf } from "#sdk/logical/fields/scalars.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import { systemPath, systemWrites } from "../model/system-path.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { type TokenEntry, tokenKey } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";

/** Log time in milliseconds, by stored token name. */
export type NotedUses = Readonly<Record<string, number>>;

export const lastUseRecord = jsonRecord<{ readonly atMs: number }>("token-use", 1);

export function lastUseKey(name: string): string {
  return clusterKey("token-use", name);
}

const WRITE_INTERVAL_MS = 300_000;
/** Tokens per proposal. */
const MAX_WRITTEN = 200;
/** Tokens in the memory of one thread. Uses of further tokens are not noted. */
const MAX_NOTED = 200_000;

export type LastUsesOptions = Pick<CoreThread, "pause" | "logger" | "logTimeMs">;

type WriteUses = (uses: NotedUses) => Promise<void>;

export class LastUses {
  readonly #options: LastUsesOptions;
  readonly #ended = new AbortController();
  #noted = new Map<string, number>();
  #isWaiting = false;
  #write: WriteUses | undefined;

  constructor(options: LastUsesOptions) {
    this.#options = options;
  }

  /** @param write writes on the leader, which may be another node. Until then, uses are only noted. */
  begin(write: WriteUses): void {
    this.#write = write;
  }

  /** Called for each request. Batch tokens are ignored, since they are not stored. */
  note({ name, type }: Pick<TokenEntry, "name" | "type">): void {
    if (type === "batch" || (this.#noted.size >= MAX_NOTED && !this.#noted.has(name))) return;
    this.#noted.set(name, this.#options.logTimeMs());
    if (!this.#isWaiting && this.#write) void this.#writeLater(this.#write);
  }

  close(): void {
    this.#ended.abort();
  }

  /** Never rejects. */
  async #writeLater(write: WriteUses): Promise<void> {
    const { pause, logger } = this.#options;
    const { signal } = this.#ended;
    this.#isWaiting = true;
    await pause(WRITE_INTERVAL_MS, signal);
    const noted = [...this.#noted];
    this.#noted = new Map();
    this.#isWaiting = false;
    for (let at = 0; at < noted.length && !signal.aborted; at += MAX_WRITTEN) {
      try {
        await write(Object.fromEntries(noted.slice(at, at + MAX_WRITTEN)));
      } catch (error) {
        // The next use of the token is noted again.
        logger.debug("cannot write the last use of some tokens", { error: String(error) });
      }
    }
  }
}

/** Skips tokens that no longer exist, and those with a later known use. */
export function writeLastUses(transaction: Transaction, uses: NotedUses): void {
  for (const [name, notedMs] of Object.entries(uses)) {
    // A restore may have set log time back since.
    const atMs = Math.min(notedMs, transaction.nowMs);
    if (!transaction.has(tokenKey(name))) continue;
    const key = lastUseKey(name);
    const before = transaction.read(lastUseRecord, key)?.atMs ?? 0;
    if (atMs > before) transaction.write(lastUseRecord, key, { atMs });
  }
}

const FIELDS = {
  uses: {
    type: "any",
    description: "Times of last use, by token name.",
    expected: "an object",
    parse: jsonOf,
  } as const,
};

/** The path at which a standby sends its notes to the leader. */
export const LAST_USES = "internal/last-uses";

export const lastUsesPath: AnyPath<unknown> = systemPath(FIELDS, {
  pattern: LAST_USES,
  access: "node",
  summary: "For cluster members: record when tokens were last used.",
  operations: {
    update: systemWrites(({ transaction, fields: { uses } }) => {
      const isObject = typeof uses === "object" && uses !== null && !Array.isArray(uses);
      const isValid = isObject && Object.values(uses).every((atMs) => Number.isSafeInteger(atMs));
      if (!isValid || Object.keys(uses).length > MAX_WRITTEN)
        throwInvalid("uses: expected an object of times by token name");
      writeLastUses(transaction, uses as NotedUses);
      return { data: {} };
    }),
  },
});

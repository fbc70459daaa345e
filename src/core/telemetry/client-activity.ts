// Records the active clients of each month: entities, and tokens without one, which count once for each set
// of policies, as in Vault; neither root tokens nor wrapping tokens. Each client causes one write a month.
import { utf8 } from "#lib/base/bytes.ts";
import { ROOT_NAMESPACE } from "#lib/base/namespace.ts";
import { sha256Text } from "#lib/crypto/sha256.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { CoreThread } from "../state/core-thread.ts";
import type { TokenEntry } from "../state/token-entry.ts";
import type { Transaction } from "../state/transaction.ts";

/** An empty record: only the key matters. */
const clientRecord = jsonRecord<Record<string, never>>("client-activity", 1);
/** New clients are collected for this time. After a crash, their next request records them again. */
const WRITE_INTERVAL_MS = 10_000;
const RETRY_MS = 300_000;
/** Clients per proposal. */
const MAX_WRITTEN = 500;
const KEPT_MONTHS = 48;
const UNCOUNTED: readonly string[] = ["root", "response-wrapping"];

/** Without an entity, tokens of a namespace with the same policies are one client. */
type ClientToken = Pick<TokenEntry, "entityId" | "policies"> & Partial<Pick<TokenEntry, "namespace">>;

/** @param month such as 2026-12; with "" the prefix of all */
export function activityKey(month: string, client = ""): string {
  return clusterKey("client", month === "" ? "" : `${month}/${client}`);
}

export function monthOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, "2026-12".length);
}

/** @param back how many months before */
export function monthBefore(ms: number, back: number): string {
  const date = new Date(ms);
  return monthOf(Date.UTC(date.getUTCFullYear(), date.getUTCMonth() - back, 1));
}

export type ClientActivityOptions = Pick<CoreThread, "transactor" | "pause" | "logger" | "logTimeMs">;

export class ClientActivity {
  readonly #options: ClientActivityOptions;
  readonly #ended = new AbortController();
  #month = "";
  #monthBeganAtMs = 0;
  #monthEndsAtMs = 0;
  /** Clients that this thread has already seen this month. */
  readonly #seen = new Set<string>();
  /** Keys include the month in which the client was seen, since they may be written in the next month. */
  #unwritten: string[] = [];
  #isWriting = false;

  constructor(options: ClientActivityOptions) {
    this.#options = options;
  }

  /** Called for each request, and for each new or renewed token. */
  note(entry: ClientToken): void {
    const nowMs = this.#options.logTimeMs();
    // A restore can set log time back.
    if (nowMs >= this.#monthEndsAtMs || nowMs < this.#monthBeganAtMs) {
      // In a new month all clients count again.
      this.#month = monthOf(nowMs);
      this.#monthBeganAtMs = Date.parse(`${this.#month}-01T00:00:00Z`);
      this.#monthEndsAtMs = Date.parse(`${monthBefore(nowMs, -1)}-01T00:00:00Z`);
      this.#seen.clear();
      // A standby never writes its list, which would otherwise grow without bound.
      const oldest = activityKey(monthBefore(nowMs, 1));
      this.#unwritten = this.#unwritten.filter((key) => key >= oldest);
    }
    const client = entry.entityId === "" ? clientOfPolicies(entry) : `entity-${entry.entityId}`;
    if (client === undefined || this.#seen.has(client)) return;
    this.#seen.add(client);
    this.#unwritten.push(activityKey(this.#month, client));
    if (!this.#isWriting) void this.#write();
  }

  close(): void {
    this.#ended.abort();
  }

  async #write(): Promise<void> {
    const { transactor, pause, logger } = this.#options;
    const { signal } = this.#ended;
    this.#isWriting = true;
    await pause(WRITE_INTERVAL_MS, signal);
    while (this.#unwritten.length > 0 && !signal.aborted) {
      const some = this.#unwritten.splice(0, MAX_WRITTEN);
      try {
        await transactor.run((transaction) => writeClients(transaction, some));
      } catch (error) {
        // Only the leader can write. A standby keeps its list, since it may become leader.
        this.#unwritten.push(...some);
        logger.debug("could not count clients; will retry", { error: String(error) });
        await pause(RETRY_MS, signal);
      }
    }
    this.#isWriting = false;
  }
}

/** A cache by array of policies, which is the same object while a token's record is cached. */
const known = new WeakMap<readonly string[], string>();

function clientOfPolicies({ policies, namespace = ROOT_NAMESPACE }: ClientToken): string | undefined {
  if (policies.some((policy) => UNCOUNTED.includes(policy))) return undefined;
  const of = namespace === ROOT_NAMESPACE ? [] : ["", namespace];
  const found =
    known.get(policies) ?? `token-${sha256Text(utf8([...policies.toSorted(), ...of].join("\n")))}`;
  known.set(policies, found);
  return found;
}

async function writeClients(transaction: Transaction, keys: readonly string[]): Promise<void> {
  for (const key of keys) {
    if (!transaction.has(key)) transaction.write(clientRecord, key, {});
  }
  const last = activityKey(monthBefore(transaction.nowMs, KEPT_MONTHS));
  for (const key of await transaction.keys(activityKey(""), MAX_WRITTEN)) {
    if (key >= last) return;
    transaction.delete(key);
  }
}

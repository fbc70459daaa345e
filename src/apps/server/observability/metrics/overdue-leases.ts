// How far revocations are behind, in the expiry index and in the queue of each external system. Both are
// sorted by time, so only their first keys are read.
import { EXTERNAL_WORK_PREFIX, parseWorkKey, queuePrefix, workPrefix } from "#core/model/external-work.ts";
import { parseExpiryKey } from "#core/state/expiry.ts";
import { MAX_MOUNTS } from "#core/state/mount-entry.ts";
import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";
import { EXPIRY_PREFIX } from "#storage/key-areas.ts";
import type { KvReader } from "#storage/kv-store.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";

/** Entries of other kinds, such as password rotations, can come first. */
const PAGE = 100;

interface OverdueLeasesOptions {
  readonly store: Pick<KvReader, "keys" | "children">;
  readonly status: Pick<NodeStatus, "openLeaderTerm">;
  logTimeMs(): number;
}

export class OverdueLeases {
  /** As of the last `refresh`. */
  gauges: readonly GaugeReading[] = [];
  readonly #options: OverdueLeasesOptions;

  constructor(options: OverdueLeasesOptions) {
    this.#options = options;
  }

  async refresh(): Promise<void> {
    const { store, status, logTimeMs } = this.#options;
    if (status.openLeaderTerm === undefined) {
      this.gauges = [];
      return;
    }
    const nowMs = logTimeMs();
    const expiring = (await store.keys({ prefix: EXPIRY_PREFIX, limit: PAGE })).map(parseExpiryKey);
    const first = expiring.find((one) => one?.kind === "token" || one?.kind === "lease");
    let oldestMs = Math.min(first?.atMs ?? nowMs, nowMs);
    for (const namespace of await store.children({ prefix: EXTERNAL_WORK_PREFIX, limit: MAX_MOUNTS }))
      oldestMs = await this.#oldestIn(workPrefix(namespace.slice(0, -1)), oldestMs);
    this.gauges = [gauge("coffer.lease_overdue_seconds", (nowMs - oldestMs) / 1000)];
  }

  async #oldestIn(prefix: string, knownMs: number): Promise<number> {
    let oldestMs = knownMs;
    for (let after: string | undefined; ; ) {
      const keys = await this.#options.store.keys({ prefix, limit: PAGE, after });
      const page = keys.map(parseWorkKey);
      // Forced work has time 0.
      for (const { kind, atMs } of page)
        if (kind === "lease" && atMs > 0) oldestMs = Math.min(oldestMs, atMs);
      const last = page[PAGE - 1];
      if (!last) return oldestMs;
      after = last.atMs < oldestMs ? keys.at(-1) : `${queuePrefix(last)}~`;
    }
  }
}

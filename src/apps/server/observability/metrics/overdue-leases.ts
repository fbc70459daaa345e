// How far revocations are behind, in the expiry index and in the queue of each external system. Both are
// sorted by time, so only their first keys are read.
import {
  EXTERNAL_WORK_PREFIX,
  type ExternalWork,
  parseWorkKey,
  queuePrefix,
  workPrefix,
} from "#core/model/external-work.ts";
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

export interface OldestRevocation {
  readonly lateMs: number;
  /** Absent: it is in the expiry index. */
  readonly queue?: Pick<ExternalWork, "namespace" | "accessor">;
}

export class OverdueLeases {
  /** As of the last `refresh`, on the leader. */
  oldest: OldestRevocation | undefined;
  readonly #options: OverdueLeasesOptions;

  constructor(options: OverdueLeasesOptions) {
    this.#options = options;
  }

  get gauges(): readonly GaugeReading[] {
    return this.oldest ? [gauge("coffer.lease_overdue_seconds", this.oldest.lateMs / 1000)] : [];
  }

  async refresh(): Promise<void> {
    const { store, status, logTimeMs } = this.#options;
    if (status.openLeaderTerm === undefined) {
      this.oldest = undefined;
      return;
    }
    const nowMs = logTimeMs();
    const expiring = (await store.keys({ prefix: EXPIRY_PREFIX, limit: PAGE })).map(parseExpiryKey);
    const first = expiring.find((one) => one?.kind === "token" || one?.kind === "lease");
    let oldest: OldestRevocation = { lateMs: Math.max(0, nowMs - (first?.atMs ?? nowMs)) };
    for (const namespace of await store.children({ prefix: EXTERNAL_WORK_PREFIX, limit: MAX_MOUNTS })) {
      const queue = await this.#oldestBefore(workPrefix(namespace.slice(0, -1)), nowMs - oldest.lateMs);
      if (queue) oldest = { lateMs: nowMs - queue.atMs, queue };
    }
    this.oldest = oldest;
  }

  async #oldestBefore(prefix: string, knownMs: number): Promise<ExternalWork | undefined> {
    let oldest: ExternalWork | undefined;
    for (let after: string | undefined; ;) {
      const keys = await this.#options.store.keys({ prefix, limit: PAGE, after });
      const page = keys.map(parseWorkKey);
      // Forced work has time 0.
      for (const work of page)
        if (work.kind === "lease" && work.atMs > 0 && work.atMs < (oldest?.atMs ?? knownMs)) oldest = work;
      const last = page[PAGE - 1];
      if (!last) return oldest;
      after = last.atMs < (oldest?.atMs ?? knownMs) ? keys.at(-1) : `${queuePrefix(last)}~`;
    }
  }
}

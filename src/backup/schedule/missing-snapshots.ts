// Notices that a schedule's newest snapshot is gone, and makes the schedule due.
import type { CoreResources } from "#core/pipeline/core-resources.ts";
import { hasLeft, isNewestMissing, type SnapshotPlaces } from "./cluster-snapshots.ts";
import { isMissing, type NamedSchedule, scheduleKey, statusKey, statusRecord } from "./schedule-record.ts";

/** A cloud charges for each listing. */
const CHECK_MS = { local: 60_000, bucket: 600_000 };
/** A job that moves every snapshot elsewhere must not cause an endless series of them. */
const REPLACE_MS = 3_600_000;

export class MissingSnapshots {
  readonly #thread: Pick<CoreResources, "transactor" | "monotonicMs">;
  readonly #places: SnapshotPlaces;
  #checks: ReadonlyMap<string, { readonly atMs: number; readonly hasLeft: boolean }> = new Map();

  constructor(thread: Pick<CoreResources, "transactor" | "monotonicMs">, places: SnapshotPlaces) {
    this.#thread = thread;
    this.#places = places;
  }

  async check(schedules: readonly NamedSchedule[]): Promise<void> {
    const atMs = this.#thread.monotonicMs();
    const due: NamedSchedule[] = [];
    const checks = schedules.map((one) => {
      const now = { atMs, hasLeft: hasLeft(this.#places, one) };
      const last = this.#checks.get(one.name) ?? { atMs, hasLeft: false };
      const everyMs = CHECK_MS[one.schedule.storage_type === "local" ? "local" : "bucket"];
      if (atMs - last.atMs < everyMs && now.hasLeft === last.hasLeft) return [one.name, last] as const;
      if (one.status.kept.url !== "" && !isMissing(one.status)) due.push(one);
      return [one.name, now] as const;
    });
    this.#checks = new Map(checks);
    await Promise.all(
      due.map(async (one) => (await isNewestMissing(this.#places, one)) && this.#record(one)),
    );
  }

  async #record({ name, version, status: { kept } }: NamedSchedule): Promise<void> {
    await this.#thread.transactor.run((transaction) => {
      const status = transaction.read(statusRecord, statusKey(name));
      // A schedule that was written meanwhile is due anyway.
      if (status?.kept.url !== kept.url || transaction.peekVersion(scheduleKey(name)) !== version) return;
      const replaceMs = Math.max(
        transaction.nowMs,
        status.missing ? status.missing.replaceMs + REPLACE_MS : 0,
      );
      const dueMs = Math.min(status.dueMs, replaceMs);
      const missing = { url: kept.url, replaceMs: Math.max(dueMs, transaction.nowMs) };
      transaction.write(statusRecord, statusKey(name), { ...status, missing, dueMs });
    });
  }
}

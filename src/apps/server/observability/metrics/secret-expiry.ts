// The gauge of the earliest `expires_at` in each KV v2 mount, read from this node's own copy of the state.
import {
  MOUNTS_GENERATION_KEY,
  type MountEntry,
  pathFromRoot,
  storedMounts,
} from "#core/state/mount-entry.ts";
import { nextExpirySeconds } from "#engines/kv/v2/expiry-notices.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { type GaugeReading, gauge } from "#lib/metrics/reading.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { isKvType } from "#sdk/logical/kv-type.ts";
import { localMountData } from "../../request/local-mount-data.ts";
import type { CertificateFiguresOptions } from "./certificates.ts";

type Expiries = readonly (readonly [mount: string, seconds: number])[];

const FRESH_MS = 5000;
/**
 * With thousands of mounts, the figures are kept longer, so that reading them takes at most 2% of the time.
 */
const REST_FACTOR = 50;

export class SecretExpiryFigures {
  readonly #options: CertificateFiguresOptions;
  #freshUntilMs = Number.NEGATIVE_INFINITY;
  #mountsAt = -1;
  #mounts: readonly MountEntry[] = [];
  #expiries: Expiries = [];

  constructor(options: CertificateFiguresOptions) {
    this.#options = options;
  }

  get gauges(): readonly GaugeReading[] {
    return this.#expiries.map(([mount_point, seconds]) =>
      gauge("coffer.kv_next_secret_expiration_time_seconds", seconds, { mount_point }),
    );
  }

  /** Called before each scrape. */
  async refresh(): Promise<void> {
    const { barrier, monotonicMs, logger } = this.#options;
    const startedMs = monotonicMs();
    if (startedMs < this.#freshUntilMs) return;
    this.#freshUntilMs = Number.POSITIVE_INFINITY;
    try {
      this.#expiries = barrier.isSealed ? [] : await this.read();
    } catch (error) {
      this.#expiries = [];
      if (!(error instanceof VaultError && error.code === "sealed"))
        logger.warn("could not read secret expiration times", { error: String(error) });
    }
    this.#freshUntilMs = startedMs + Math.max(FRESH_MS, REST_FACTOR * (monotonicMs() - startedMs));
  }

  /** The earliest first, as Unix time. @throws VaultError sealed */
  async read(): Promise<Expiries> {
    const { store, cache, maxSeries } = this.#options;
    cache.refresh();
    const at = store.get(MOUNTS_GENERATION_KEY)?.version ?? 0;
    if (at !== this.#mountsAt) {
      const all = await storedMounts(store, cache);
      this.#mounts = all.filter(({ type, options }) => isKvType(type) && options?.version === "2");
      this.#mountsAt = at;
    }
    const found: [string, number][] = [];
    const pause = timeSlices();
    for (const entry of this.#mounts) {
      await pause();
      const seconds = await nextExpirySeconds(localMountData(this.#options, entry));
      if (seconds !== undefined) found.push([pathFromRoot(entry), seconds]);
    }
    return found.sort(([, a], [, b]) => a - b).slice(0, maxSeries);
  }
}

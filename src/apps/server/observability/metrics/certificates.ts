// Gauges of the next expiration in each pki mount, read from this node's own copy of the state.
import {
  MOUNTS_GENERATION_KEY,
  type MountEntry,
  pathFromRoot,
  storedMounts,
} from "#core/state/mount-entry.ts";
import type { StoredFacts } from "#core/verification/conditions/cluster-rules.ts";
import type { NextExpirations } from "#engines/pki/next-expirations.ts";
import type { Logger } from "#lib/base/logger.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { GaugeName } from "#lib/metrics/catalogue.ts";
import { type GaugeReading, gauge, type Labels } from "#lib/metrics/reading.ts";
import { timeSlices } from "#sdk/framework/time-slices.ts";
import { type LocalMountDependencies, localMountData } from "../../request/local-mount-data.ts";
import { mountCode } from "../../request/mount-code.ts";

export interface CertificateFiguresOptions extends LocalMountDependencies {
  readonly wallMs: () => number;
  readonly monotonicMs: () => number;
  readonly logger: Logger;
  /** Of one name. The certificate that expires first is shown. */
  readonly maxSeries: number;
}

const FRESH_MS = 5000;

export class CertificateFigures {
  readonly #options: CertificateFiguresOptions;
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  #mountsAt = -1;
  #mounts: readonly MountEntry[] = [];
  #ends: readonly (readonly [mount: string, ends: NextExpirations])[] = [];

  constructor(options: CertificateFiguresOptions) {
    this.#options = options;
  }

  get gauges(): readonly GaugeReading[] {
    const ofIssuers = (
      name: GaugeName,
      timeOf: (one: NextExpirations["issuers"][number]) => number | undefined,
    ) =>
      this.#ends.flatMap(([mount, { issuers }]) =>
        issuers.map((one) => endOf(name, { mount_point: mount, issuer: one.issuer }, timeOf(one))),
      );
    const all = [
      this.#ends.map(([mount, { certificateMs }]) =>
        endOf("coffer.pki_next_certificate_end_time_seconds", { mount_point: mount }, certificateMs),
      ),
      ofIssuers("coffer.pki_issuer_end_time_seconds", ({ endMs }) => endMs),
      ofIssuers("coffer.pki_crl_next_update_time_seconds", ({ nextUpdateMs }) => nextUpdateMs),
    ];
    return all.flatMap((gauges) =>
      gauges
        .filter((one) => one !== undefined)
        .sort((a, b) => a.value - b.value)
        .slice(0, this.#options.maxSeries),
    );
  }

  get issuers(): StoredFacts["issuers"] {
    return this.#ends.flatMap(([mount, { issuers }]) => issuers.map((one) => ({ ...one, mount })));
  }

  /** Called before each scrape. */
  async refresh(): Promise<void> {
    const { barrier, monotonicMs, logger } = this.#options;
    const nowMs = monotonicMs();
    if (nowMs - this.#checkedAtMs < FRESH_MS) return;
    this.#checkedAtMs = nowMs;
    try {
      this.#ends = barrier.isSealed ? [] : await this.#check();
    } catch (error) {
      this.#ends = [];
      // The node was sealed in the meantime.
      if (!(error instanceof VaultError && error.code === "sealed"))
        logger.warn("could not read certificate expiration times", { error: String(error) });
    }
  }

  async #check(): Promise<(readonly [string, NextExpirations])[]> {
    const { wallMs } = this.#options;
    const found: (readonly [string, NextExpirations])[] = [];
    const pause = timeSlices();
    for (const entry of await this.#pkiMounts()) {
      await pause();
      const { nextExpirations } = await mountCode.pki();
      found.push([
        pathFromRoot(entry),
        await nextExpirations(localMountData(this.#options, entry), wallMs()),
      ]);
    }
    return found;
  }

  /** Listed again only when the mount table has changed. */
  async #pkiMounts(): Promise<readonly MountEntry[]> {
    const { store, cache } = this.#options;
    cache.refresh();
    const at = store.get(MOUNTS_GENERATION_KEY)?.version ?? 0;
    if (at === this.#mountsAt) return this.#mounts;
    this.#mounts = (await storedMounts(store, cache)).filter(({ type }) => type === "pki");
    this.#mountsAt = at;
    return this.#mounts;
  }
}

function endOf(name: GaugeName, labels: Labels, timeMs: number | undefined): GaugeReading | undefined {
  return timeMs === undefined ? undefined : gauge(name, Math.floor(timeMs / 1000), labels);
}

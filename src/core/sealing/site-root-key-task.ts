// Maintains this site's copy of the root key. During a rolling change, the site's nodes have different seals,
// so a node adds its own seals and keeps the others. It removes those only once after a start, a reload or a
// change of its own KMS key.

import type { KeyMemory } from "#core/barrier/key-memory.ts";
import type { Pause } from "#lib/base/clock.ts";
import type { Logger } from "#lib/base/logger.ts";
import { Secret } from "#lib/base/secret.ts";
import { currentCopies } from "#seals/replaced-copies.ts";
import type { CopySurvey, SealSet } from "#seals/seal-set.ts";
import { copiesIn, type SealedCopy } from "#seals/sealed-copies.ts";
import { SHAMIR } from "#seals/shamir-seal.ts";
import type { KvReader, StoredValue } from "#storage/kv-store.ts";
import type { NodeStatus } from "#storage/shared/node-status.ts";
import { opensStoredKeyring } from "./private-barrier.ts";
import { ROOT_KEY_KEY } from "./seal-records.ts";
import { SITE_ROOT_KEYS, type SiteRootKey } from "./site-root-key.ts";

export interface SiteRootKeyTaskOptions {
  readonly site: string;
  readonly seal: SealSet;
  /** A seal migration can be canceled until the disabled seal is removed, so its copy must stay. */
  readonly hasDisabledSeal: boolean;
  readonly store: KvReader;
  readonly keys: KeyMemory;
  readonly status: NodeStatus;
  /** @throws Error when the leader has not stored it */
  readonly write: (made: SiteRootKey) => Promise<void>;
  readonly wallMs: () => number;
  readonly pause: Pause;
  readonly logger: Logger;
}

const CHECK_INTERVAL_MS = 1000;
const RETRY_MS = 10_000;
/** Bounds the record if a KMS cannot decrypt what it encrypts. */
const MAX_OTHER_COPIES = 16;

export class SiteRootKeyTask {
  readonly #options: SiteRootKeyTaskOptions;
  readonly #stopping = new AbortController();
  #running: Promise<void> = Promise.resolve();
  #logged = "";
  /** Cached by the record's version, because it takes KMS requests. */
  #survey: { version: number; result: CopySurvey } | undefined;
  /** Counts reloads, so that a check that overlaps one does not count for the new seals. */
  #reloads = 0;
  #mustPrune: boolean;

  constructor(options: SiteRootKeyTaskOptions) {
    this.#options = options;
    this.#mustPrune = !options.hasDisabledSeal;
  }

  start(): void {
    this.#running = this.#run();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#running;
  }

  /** Whether each of this node's seals has decrypted its part of the site's copy. */
  get isFullyWrapped(): boolean {
    const survey = this.#survey;
    if (!survey || survey.version !== this.#stored?.version) return false;
    return survey.result.freshCount === this.#options.seal.memberTypes.length;
  }

  noteReload({ hasRemovedSeal }: { hasRemovedSeal: boolean }): void {
    this.#reloads++;
    this.#survey = undefined;
    this.#mustPrune ||= hasRemovedSeal || !this.#options.hasDisabledSeal;
  }

  /** Decrypts the site's copy again, to detect a replaced or rotated KMS key. */
  async recheck(): Promise<void> {
    const stored = this.#stored;
    if (!stored) return;
    const wasComplete = this.#survey?.version === stored.version && !this.#survey.result.lacksCopy;
    const { lacksCopy } = await this.#surveyOf(stored);
    this.#mustPrune ||= wasComplete && lacksCopy && !this.#options.hasDisabledSeal;
  }

  get #stored(): StoredValue | undefined {
    return this.#options.store.get(SITE_ROOT_KEYS + this.#options.site);
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    const { site, pause, logger } = this.#options;
    while (!signal.aborted) {
      const reason = await this.#update().catch((error: Error) => error.message);
      if (reason !== undefined && reason !== this.#logged) {
        logger.warn("the root key could not be stored for this site's seal; will retry", { site, reason });
      }
      this.#logged = reason ?? "";
      await pause(reason === undefined ? CHECK_INTERVAL_MS : RETRY_MS, signal);
    }
  }

  /** @throws Error when the copy needs an update that failed */
  async #update(): Promise<undefined> {
    const { store, status } = this.#options;
    const cluster = store.get(ROOT_KEY_KEY);
    if (status.get("unsealed") === 0 || status.get("leader") === 0 || !cluster) return;
    // Before a migration from Shamir, and after one to Shamir, no KMS may be able to decrypt the root key.
    if (copiesIn(cluster.value).some(({ type }) => type === SHAMIR.type)) return;
    const reloads = this.#reloads;
    if ((await this.#rewrapIfNeeded(cluster.version)) && reloads === this.#reloads) this.#mustPrune = false;
  }

  /** @returns whether the copy is up to date */
  async #rewrapIfNeeded(version: number): Promise<boolean> {
    const stored = this.#stored;
    // An older copy may hold a former root key, so only what a replaced key wrapped is kept.
    if (!stored || stored.version <= version) return this.#rewrap(version, stored, []);
    const survey =
      this.#survey?.version === stored.version ? this.#survey.result : await this.#surveyOf(stored);
    if (!this.#mustPrune) return !survey.lacksCopy || this.#rewrap(version, stored, survey.others);
    const isExact =
      !survey.lacksCopy &&
      survey.freshCount === currentCopies(stored.value).length &&
      !this.#options.seal.needsRewrap(stored.value);
    // An unreachable seal keeps its part.
    return isExact || this.#rewrap(version, stored);
  }

  async #surveyOf({ version, value }: StoredValue): Promise<CopySurvey> {
    const reloads = this.#reloads;
    const result = await this.#options.seal.survey(value, "root-key");
    if (reloads === this.#reloads) this.#survey = { version, result };
    return result;
  }

  /** @param version of the cluster's copy. @returns whether it was stored */
  async #rewrap(
    version: number,
    stored: StoredValue | undefined,
    others?: readonly SealedCopy[],
  ): Promise<boolean> {
    const { site, seal, store, keys, write, logger, wallMs } = this.#options;
    const rootKey = new Secret(keys.rootKey.slice());
    try {
      // After a root key change, the record may arrive before this node has the new key.
      if (!opensStoredKeyring(store, rootKey)) return false;
      const rewrap = { before: stored?.value ?? new Uint8Array(0), nowMs: wallMs(), mayBeForeign: true };
      const made = await seal.rewrap(rootKey, rewrap, others?.slice(0, MAX_OTHER_COPIES));
      if (made.kind !== "wrapped") throw new Error(made.reason);
      // Another node of the site may have just stored a replaced copy that this one does not know.
      if (this.#stored?.version !== stored?.version) return false;
      await write({ site, copy: made.blob, version });
      logger.info("stored the root key for this site's seal", { site, seal: seal.type });
      return true;
    } finally {
      rootKey.wipe();
    }
  }
}

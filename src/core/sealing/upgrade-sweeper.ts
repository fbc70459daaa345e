// Deletes the upgrade records that a change of the root key leaves behind, as soon as no node and no site
// needs them, since they reveal the new root key to anyone who has the old one.
import { ROOT_KEY_UPGRADE_KEY, upgradeMadeAtMs, upgradesOf } from "#core/barrier/root-key-upgrade.ts";
import { concatBytes } from "#lib/base/bytes.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { PeriodicLeaderTask } from "../state/leader-task.ts";
import { SITE_ROOT_KEYS } from "./site-root-key.ts";

/** The other unsealed members. When they connect, they prove which root key they have. */
export interface KeyHolders {
  renewLinks(): void;
  haveProvedSince(monotonicMs: number): boolean;
}

export interface UpgradeSweeperOptions
  extends Pick<
    CoreThread,
    "store" | "barrier" | "transactor" | "logger" | "pause" | "logTimeMs" | "monotonicMs"
  > {
  holders: KeyHolders;
}

/** How long a node that was offline can use such a record. Later it needs the new shares or the seal. */
export const UPGRADE_LIFE_MS = 24 * 3600 * 1000;
const CHECK_INTERVAL_MS = 1000;
const MAX_SITES = 1000;

export class UpgradeSweeper extends PeriodicLeaderTask {
  readonly #options: UpgradeSweeperOptions;
  /** The last change of the root key, and when this node saw it. */
  #seen = { version: 0, atMs: 0 };

  constructor(options: UpgradeSweeperOptions) {
    const { logger, pause } = options;
    super({
      name: "removing the upgrade records of former root keys",
      everyMs: CHECK_INTERVAL_MS,
      work: () => this.check(),
      logger,
      pause,
    });
    this.#options = options;
  }

  /** Deletes records that no node needs anymore, or that have expired. */
  async check(): Promise<void> {
    const { store, transactor, logTimeMs } = this.#options;
    const stored = store.get(ROOT_KEY_UPGRADE_KEY);
    if (!stored) return;
    const upgrades = upgradesOf(stored.value);
    const isNeeded = !this.#haveAllFollowed(stored.version) || (await this.#isSiteBehind(stored.version));
    const dueMs = logTimeMs() - UPGRADE_LIFE_MS;
    const needed = upgrades.filter((upgrade) => isNeeded && upgradeMadeAtMs(upgrade) > dueMs);
    if (needed.length > 0 && needed.length === upgrades.length) return;
    await transactor.run((transaction) => {
      // The root key has changed again, so the next check decides.
      if (store.get(ROOT_KEY_UPGRADE_KEY)?.version !== stored.version) return;
      transaction.require(ROOT_KEY_UPGRADE_KEY, stored.version);
      if (needed.length === 0) transaction.delete(ROOT_KEY_UPGRADE_KEY);
      else transaction.putPlain(ROOT_KEY_UPGRADE_KEY, concatBytes(...needed));
    });
  }

  /** Whether a site's copy still holds a former root key, which needs the upgrade records to unseal. */
  async #isSiteBehind(version: number): Promise<boolean> {
    const { store } = this.#options;
    const copies = await store.keys({ prefix: SITE_ROOT_KEYS, limit: MAX_SITES });
    return copies.some((key) => (store.get(key)?.version ?? version) < version);
  }

  #haveAllFollowed(version: number): boolean {
    const { barrier, holders, monotonicMs } = this.#options;
    if (this.#seen.version !== version) {
      // Update this node's root key first, since the proofs of the others are compared with it.
      barrier.reloadKeyring();
      this.#seen = { version, atMs: monotonicMs() };
      holders.renewLinks();
    }
    return holders.haveProvedSince(this.#seen.atMs);
  }
}

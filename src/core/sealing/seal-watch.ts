// Monitors auto-unseal seals. Logs when they are unreachable or cannot decrypt the root key, since the node
// would stay sealed after a restart. Rewraps the root key after a change of keys or seals.
import type { KeyMemory } from "#core/barrier/key-memory.ts";
import { sameBytes } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import type { Seal, WrapOutcome } from "#seals/seal.ts";
import type { SealSet } from "#seals/seal-set.ts";
import { mayOpen } from "#seals/sealed-copies.ts";
import type { Check, Outcome } from "#storage/consensus.ts";
import type { StoredValue, Write } from "#storage/kv-store.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { describeUnwrapFailure } from "./pending-join.ts";
import { planRewrap, type RewrapFacts, type RewrapPlan } from "./plan-rewrap.ts";
import { opensStoredKeyring } from "./private-barrier.ts";
import { ROOT_KEY_KEY, SEAL_CONFIG_KEY, sealConfigRecord } from "./seal-records.ts";
import { wrappedRootKeys } from "./site-root-key.ts";

/** Ciphertext that is ready to be stored. */
export interface SealedProposal {
  epoch: number;
  checks: readonly Check[];
  writes: readonly Write[];
  /** The only term in which it may be appended. Absent: any. */
  term?: number;
}

export interface SealWatchOptions extends Pick<CoreThread, "store" | "status" | "logger" | "pause"> {
  seal: SealSet;
  keys: KeyMemory;
  wallMs(): number;
  commit(proposal: SealedProposal): Promise<Outcome["kind"]>;
  /** This node's DR site. */
  site?: string | undefined;
  /** The root key is being migrated to this seal. */
  isMigrating?(): boolean;
  /** The seal that is disabled in the configuration. */
  previousSeal?: Seal | undefined;
  /** Called after each successful health check. */
  checkSiteCopy?(): Promise<void> | undefined;
}

type Wrap = (rootKey: Secret) => Promise<WrapOutcome>;

export const MIGRATION_COMPLETE = "seal migration complete: moved the root key to the new seal";
const KEY_REPLACED =
  "the seal's key was replaced: existing snapshots need the old key, which can unseal until it is retired; run coffer operator verify";
const CANNOT_DECRYPT =
  "the configured seal cannot decrypt the root key: after a restart this node would stay sealed";

/** First health check after the start, which also returns the newest key version. */
const FIRST_MS = 2000;
const HEALTHY_INTERVAL_MS = 60_000;
const FAILING_INTERVAL_MS = 10_000;
/** A new wrapped root key is checked this soon: a seal must decrypt it before its key can be lost. */
const CHANGE_POLL_MS = 250;

export class SealWatch {
  readonly #options: SealWatchOptions;
  readonly #stopping = new AbortController();
  #running: Promise<void> = Promise.resolve();
  #wake: () => void = () => {};
  #isRequested = false;
  #isHealthy = true;
  /** The wrapped root key at the start of the last check, or the one that it stored. */
  #checked: Uint8Array | undefined;
  /** The finding that was last logged, with the version of its record. */
  #logged = "";

  constructor(options: SealWatchOptions) {
    this.#options = options;
  }

  start(): void {
    this.#checked = this.#wrappedRootKey();
    this.#running = this.#run();
  }

  /** Checks immediately, or again after a running check. */
  check(): void {
    this.#isRequested = true;
    this.#wake();
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    this.#wake();
    await this.#running;
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    for (
      let restMs = FIRST_MS;
      !signal.aborted;
      restMs = this.#isHealthy ? HEALTHY_INTERVAL_MS : FAILING_INTERVAL_MS
    ) {
      const hasChanged = !this.#isRequested && (await this.#rest(restMs));
      if (signal.aborted) return;
      // After a restore, other sites need time to unseal with their copies, which a rewrap drops.
      const mayRewrap = this.#isRequested || !hasChanged;
      this.#isRequested = false;
      this.#checked = this.#wrappedRootKey();
      try {
        await this.#checkNow(mayRewrap);
      } catch (error) {
        if (signal.aborted) return;
        this.#options.logger.error("the health check of the seal failed", { reason: String(error) });
      }
    }
  }

  async #untilChanged(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const wrapped = this.#wrappedRootKey();
      if (wrapped && !(this.#checked && sameBytes(wrapped, this.#checked))) return;
      await this.#options.pause(CHANGE_POLL_MS, signal);
    }
  }

  #wrappedRootKey(): Uint8Array | undefined {
    try {
      return this.#options.store.get(ROOT_KEY_KEY)?.value;
    } catch {
      // The next check reads the record again and logs the error.
      return undefined;
    }
  }

  /** @returns whether a change of the wrapped root key cut the wait short */
  #rest(ms: number): Promise<boolean> {
    const woken = Promise.withResolvers<void>();
    this.#wake = woken.resolve;
    const resting = new AbortController();
    const { signal } = resting;
    const changed = this.#untilChanged(signal).then(() => true);
    const rested = Promise.race([this.#options.pause(ms, signal), changed, woken.promise]);
    return rested.then((result) => result === true).finally(() => resting.abort());
  }

  async #checkNow(mayRewrap: boolean): Promise<void> {
    const { seal, logger } = this.#options;
    await this.#showKeysInUse();
    const health = await seal.checkHealth();
    // A shutdown closes the seal, which fails a running check.
    if (this.#stopping.signal.aborted) return;
    if (!health.healthy && this.#isHealthy) {
      logger.error("the seal is not available: after a restart this node may stay sealed", {
        seal: seal.type,
        reason: health.reason,
      });
    }
    if (health.healthy && !this.#isHealthy) logger.info("the seal is available again", { seal: seal.type });
    this.#isHealthy = health.healthy;
    const stored = this.#options.store.get(ROOT_KEY_KEY);
    if (!health.healthy) return;
    if (stored) {
      const facts = await this.#observe(stored);
      const plan = planRewrap(facts);
      this.#report(plan, facts, stored);
      if (mayRewrap && plan.action !== "keep") await this.#carryOut(plan, stored);
    }
    // Last, because the seal's status reflects its latest decryption, and the cluster's copy may belong to
    // another site's seal.
    await this.#options.checkSiteCopy?.();
  }

  async #carryOut({ action }: RewrapPlan, stored: StoredValue): Promise<void> {
    const { seal, logger, site, previousSeal, wallMs } = this.#options;
    const before = stored.value;
    const mayBeForeign = site !== undefined || previousSeal !== undefined;
    const rewrap: Wrap = (rootKey) => seal.rewrap(rootKey, { before, mayBeForeign, nowMs: wallMs() });
    const migrate: Wrap = (rootKey) => seal.wrap(rootKey, "root-key", before);
    if (action === "rewrap") {
      if (await this.#wrapAgain(stored, rewrap))
        logger.info("wrapped the root key with the seal's latest key", { seal: seal.type });
    } else if ((await this.#mustCompleteMigration(stored)) && (await this.#wrapAgain(stored, migrate))) {
      logger.info(MIGRATION_COMPLETE, { seal: seal.type });
    }
  }

  /** A migrating node that unsealed with its site's copy got no keys, so `SealMigration` is idle. */
  async #mustCompleteMigration({ value }: StoredValue): Promise<boolean> {
    const { previousSeal, status, isMigrating } = this.#options;
    if (!previousSeal || !status.isOpenLeader || isMigrating?.()) return false;
    const outcome = await previousSeal.unwrap(value, "root-key");
    if (outcome.kind === "unwrapped") outcome.secret.wipe();
    return outcome.kind === "unwrapped";
  }

  /** With `generate_key`, the health check creates a missing HSM key unless the seal knows it is in use. */
  async #showKeysInUse(): Promise<void> {
    const { seal, store, site } = this.#options;
    if (!seal.memberTypes.includes("pkcs11")) return;
    for (const { value } of wrappedRootKeys(store, site)) {
      const outcome = await seal.unwrapByEach(value, "root-key");
      if (outcome.kind === "unwrapped") outcome.secret.wipe();
    }
  }

  async #observe({ value }: StoredValue): Promise<RewrapFacts> {
    const { seal, store, site, isMigrating } = this.#options;
    const inspection = await seal.inspect(value);
    const [own, ofCluster] = wrappedRootKeys(store, site);
    const hasSiteCopy = own !== undefined && ofCluster !== undefined && mayOpen(seal, own.value);
    return { ...inspection, hasSiteCopy, isMigrating: isMigrating?.() ?? false };
  }

  #report({ finding }: RewrapPlan, { failure }: RewrapFacts, { version }: StoredValue): void {
    const { seal, logger } = this.#options;
    if (!failure) this.#logged = "";
    if (!failure || !finding || this.#logged === `${finding} ${version}`) return;
    this.#logged = `${finding} ${version}`;
    if (finding === "key-replaced") logger.warn(KEY_REPLACED, { seal: seal.type });
    else logger.error(CANNOT_DECRYPT, { seal: seal.type, reason: describeUnwrapFailure(failure) });
  }

  /** Runs only on the leader, since it writes. @returns whether it did */
  async #wrapAgain(stored: StoredValue, wrap: Wrap): Promise<boolean> {
    const { store, status, keys, logger, commit } = this.#options;
    const epoch = status.get("sealEpoch");
    if (!status.isOpenLeader || status.get("unsealed") === 0) return false;
    const config = this.#renamedConfig();
    const rootKey = new Secret(keys.rootKey.slice());
    try {
      // After a rotation, this node may see the new record slightly before it has the new root key.
      if (!opensStoredKeyring(store, rootKey)) return false;
      const made = await wrap(rootKey);
      if (made.kind !== "wrapped") return false;
      const outcome = await commit({
        epoch,
        checks: [{ key: ROOT_KEY_KEY, version: stored.version }, ...config.checks],
        writes: [{ key: ROOT_KEY_KEY, value: made.blob }, ...config.writes],
      });
      if (outcome === "committed") this.#checked = made.blob;
      else logger.warn("cannot wrap the root key with the seal's latest key; will retry", { outcome });
      return outcome === "committed";
    } finally {
      rootKey.wipe();
    }
  }

  /** Adding a second seal, or removing one, changes the type of the cluster's seal. */
  #renamedConfig(): Pick<SealedProposal, "checks" | "writes"> {
    const stored = this.#options.store.get(SEAL_CONFIG_KEY);
    const config = stored && sealConfigRecord.decode(stored.value);
    const { type } = this.#options.seal;
    if (!config || config.type === type) return { checks: [], writes: [] };
    return {
      checks: [{ key: SEAL_CONFIG_KEY, version: stored.version }],
      writes: [{ key: SEAL_CONFIG_KEY, value: sealConfigRecord.encode({ ...config, type }) }],
    };
  }
}

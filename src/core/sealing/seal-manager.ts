// Unsealing and sealing of this node, on the thread that also keeps the progress of entered shares. Decrypted
// keys are only stored in the shared key memory.
import { setTimeout as delay } from "node:timers/promises";
import { Barrier, loadKeyring } from "#core/barrier/barrier.ts";
import type { KeyMemory } from "#core/barrier/key-memory.ts";
import { KEYRING_KEY } from "#core/barrier/keyring.ts";
import { DamagedRecordError } from "#core/barrier/sealed-record.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { openAsHolder } from "#seals/holder-secret.ts";
import { decodeKeyBytes, decodeKeyText } from "#seals/key-text.ts";
import type { Seal, UnwrapOutcome } from "#seals/seal.ts";
import { mayOpen } from "#seals/sealed-copies.ts";
import { joinShares, openShamirSeal, SHAMIR, shamirSealUnder } from "#seals/shamir-seal.ts";
import { ShareProgress } from "#seals/shares.ts";
import type { KvReader, StoredValue } from "#storage/kv-store.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { describeUnwrapFailure, openBySeal, type PendingJoin } from "./pending-join.ts";
import { readKeyringBytes, withStoredKeyring } from "./private-barrier.ts";
import type { SealMigration } from "./seal-migration.ts";
import {
  isRecoveryKey,
  ROOT_KEY_KEY,
  SEAL_CONFIG_KEY,
  type SealConfig,
  sealConfigRecord,
} from "./seal-records.ts";
import { openRootKey, rootKeysForUnseal, wrappedRootKeys } from "./site-root-key.ts";

export interface SealManagerOptions extends Pick<CoreThread, "store" | "status" | "logger"> {
  keys: KeyMemory;
  /** The configured seal, if it unseals automatically. */
  seal: Seal | undefined;
  /** This node's DR site. */
  site?: string | undefined;
  migration: SealMigration;
  /** Why this node must not open the state that it has. */
  whyStaySealed?: () => string | undefined;
  /** Resolves when no thread uses the keys. Rejects if one does not respond: the process must then exit. */
  quiesce(): Promise<void>;
}

/** What the entered keys are for; `recover`: recovery keys, because the seal is lost. */
export type KeyUse = "unseal" | "migrate" | "recover";

export interface UnsealProgress {
  entered: number;
  nonce: string;
  /** The stored seal differs from the configured one. */
  isMigrating: boolean;
  /** The seal configuration of the cluster that this node is joining. */
  joining?: SealConfig;
}

/** How long the request with the last share waits for the cluster's state, which also arrives later. */
const STATE_MS = 10_000;
const CHECK_INTERVAL_MS = 20;
const REMEDIES: Partial<Record<UnwrapOutcome["kind"], string>> = {
  "wrong-key": "; if the seal's key was replaced, restore it from a backup of the peer, KMS or key file",
};

export class SealManager {
  readonly #options: SealManagerOptions;
  readonly #progress = new ShareProgress(randomUuid);
  #unsealing: Promise<string | undefined> | undefined;
  #sealing: Promise<void> = Promise.resolve();
  #pendingJoin: PendingJoin | undefined;

  constructor(options: SealManagerOptions) {
    this.#options = options;
  }

  get progress(): UnsealProgress {
    const config = this.config();
    const isMigrating = config !== undefined && this.#options.migration.isDue(config);
    const joining = this.#pendingJoin && { joining: this.#pendingJoin.config };
    return { entered: this.#progress.entered, nonce: this.#progress.nonce, isMigrating, ...joining };
  }

  get isSealed(): boolean {
    return this.#options.status.get("unsealed") === 0;
  }

  /** Changes with each sealing. */
  get epoch(): number {
    return this.#options.status.get("sealEpoch");
  }

  /** The seal configuration; undefined before initialization. */
  config(): SealConfig | undefined {
    const stored = this.#options.store.get(SEAL_CONFIG_KEY);
    return stored ? sealConfigRecord.decode(stored.value) : undefined;
  }

  /**
   * Whether there is a state to unseal. Threads read a newly installed state only once its index is
   * published, so the node must not be unsealed before.
   */
  get hasState(): boolean {
    const { store, status } = this.#options;
    const keyring = store.get(KEYRING_KEY);
    return (
      keyring !== undefined && keyring.version <= status.get("appliedIndex") + status.get("versionOffset")
    );
  }

  /** Whether this node is waiting for unseal keys to join a cluster, or for that cluster's state. */
  get isJoining(): boolean {
    return this.#pendingJoin !== undefined;
  }

  /** Unseal keys that are entered from now on are used for joining. */
  pendJoin(join: PendingJoin): void {
    this.#pendingJoin = join;
  }

  /** Decrypts with the configured seal. The caller must wipe the secret. @throws VaultError */
  openJoinSecret(sealed: Uint8Array): Promise<Secret> {
    return openBySeal(this.#options.seal, sealed);
  }

  /**
   * Enters an unseal key, or with auto-unseal a recovery key, after a manual seal or for a seal migration.
   * @throws VaultError invalid_request when it is not a key, or the complete set does not unseal
   */
  async submit(keyText: string, use: KeyUse = "unseal"): Promise<void> {
    await this.#sealing;
    const { epoch } = this;
    const config = this.config() ?? this.#pendingJoin?.config;
    if (!config) throwInvalid("Vault is not initialized");
    if (!this.isSealed) {
      // No more keys are needed, but an invalid one is still reported.
      decodeKeyBytes(keyText).fill(0);
      return;
    }
    const obstacle = this.#options.whyStaySealed?.();
    if (obstacle !== undefined) throwInvalid(obstacle);
    if (use !== "recover") this.#requireMode(config, use === "migrate");
    if (config.threshold < 1) {
      throwInvalid(
        `this node is unsealed automatically by its ${config.type} seal: it does not accept unseal keys`,
      );
    }
    const shares = this.#progress.enter(decodeKeyText(keyText), config.threshold);
    if (!shares) {
      const missing = config.threshold - this.#progress.entered;
      this.#options.logger.info("an unseal key was entered", { missing });
      return;
    }
    const { migration } = this.#options;
    if (use === "recover") this.#open(await migration.recover(shares, config), epoch);
    else if (use === "migrate" && migration.isDue(config))
      this.#open(await migration.run(shares, config), epoch);
    else if (this.#options.seal) await this.#unsealWithRecoveryKeys(shares, this.#options.seal, epoch);
    else await this.#unsealWith(shares, epoch);
  }

  /** With `migrate`, the operator confirms that the seal will be changed. */
  #requireMode(config: SealConfig, isForMigration: boolean): void {
    const { migration } = this.#options;
    const isDue = migration.isDue(config);
    if (isDue === isForMigration) return;
    // Other nodes may have completed the migration; the last node's keys are still entered with `migrate`.
    if (isForMigration && migration.hasPreviousSeal) return;
    if (migration.isUnknown(config))
      throwInvalid(
        `the cluster has moved to a ${config.type} seal, which this node's configuration lacks: add its block, and restart the node`,
      );
    throwInvalid(
      isDue
        ? "'migrate' parameter must be set true in JSON body when in seal migration mode"
        : "can't perform a seal migration, no migration seal found",
    );
  }

  /** The seal could decrypt the root key alone, but a manually sealed node also needs the recovery keys. */
  async #unsealWithRecoveryKeys(shares: Secret[], seal: Seal, epoch: number): Promise<void> {
    const key = joinShares(shares);
    if (!(key instanceof Secret)) throw this.#invalidKey(key.reason);
    try {
      const copies = await this.#rootKeyCopies();
      const outcome = await openRootKey(seal, this.#store, copies);
      if (outcome.kind !== "unwrapped") {
        throw new VaultError("upstream_failed", `the ${seal.type} seal: ${describeUnwrapFailure(outcome)}`);
      }
      const { store } = this.#options;
      if (withStoredKeyring(store, outcome.secret, (barrier) => isRecoveryKey(store, barrier, key))) {
        this.#open(outcome.secret, epoch);
        return;
      }
      outcome.secret.wipe();
      throw this.#invalidKey("recovery key does not match submitted values");
    } finally {
      key.wipe();
    }
  }

  reset(): void {
    if (!this.isSealed) throwInvalid("vault is unsealed");
    this.#progress.reset();
  }

  async #unsealWith(shares: Secret[], epoch: number): Promise<void> {
    if (this.#pendingJoin && !this.#store.get(ROOT_KEY_KEY)) return this.#joinWith(this.#pendingJoin, shares);
    const opening = openShamirSeal(shares);
    if (opening.kind !== "opened") throw this.#invalidKey(opening.reason);
    try {
      const outcome = await opening.seal.unwrap(this.#wrappedRootKey(), "root-key");
      if (outcome.kind !== "unwrapped") throw this.#invalidKey(describeUnwrapFailure(outcome));
      this.#open(outcome.secret, epoch);
    } finally {
      await opening.seal.close();
    }
  }

  /** The cluster's state, including the root key, arrives after the cluster has accepted this node. */
  async #joinWith(join: PendingJoin, shares: Secret[]): Promise<void> {
    const key = joinShares(shares);
    if (!(key instanceof Secret)) throw this.#invalidKey(key.reason);
    try {
      await join.complete(async (sealed) => {
        const secret = openAsHolder(key, sealed);
        if (secret) return secret;
        throw this.#invalidKey("the keys cannot decrypt the cluster's challenge");
      });
    } catch (error) {
      key.wipe();
      throw error;
    }
    const opened = this.#openWhenThere(key);
    await Promise.race([opened, delay(STATE_MS, undefined, { ref: false })]);
  }

  async #openWhenThere(unsealKey: Secret): Promise<void> {
    while (!this.hasState) await delay(CHECK_INTERVAL_MS);
    this.#pendingJoin = undefined;
    const seal = shamirSealUnder(unsealKey);
    const outcome = await seal.unwrap(this.#wrappedRootKey(), "root-key");
    await seal.close();
    if (outcome.kind === "unwrapped") this.#open(outcome.secret, this.epoch);
    else
      this.#options.logger.warn(
        "the unseal keys were changed while this node was joining: enter the new ones",
      );
  }

  get #store(): KvReader {
    return this.#options.store;
  }

  /** Unseals with the configured seal. @returns why it failed; `undefined`: the node is unsealed */
  unsealItself(): Promise<string | undefined> {
    this.#unsealing ??= this.#unsealItself().finally(() => {
      this.#unsealing = undefined;
    });
    return this.#unsealing;
  }

  async #unsealItself(): Promise<string | undefined> {
    await this.#sealing;
    const { seal } = this.#options;
    const { epoch } = this;
    const config = this.config();
    if (!this.isSealed) return undefined;
    if (!seal) return "it is unsealed manually with unseal keys";
    if (!config) return "it is not initialized";
    const obstacle = this.#options.whyStaySealed?.();
    if (obstacle !== undefined) return obstacle;
    const copies = (await this.#rootKeyCopies()).filter(({ value }) => mayOpen(seal, value));
    if (config.type === SHAMIR.type || copies.length === 0) {
      return `the root key is encrypted by a ${config.type} seal, but the configuration has a ${seal.type} seal`;
    }
    const outcome = await openRootKey(seal, this.#store, copies);
    if (outcome.kind !== "unreachable") this.#options.migration.noteForeign(outcome.kind === "wrong-key");
    if (outcome.kind !== "unwrapped") return describeUnwrapFailure(outcome) + (REMEDIES[outcome.kind] ?? "");
    return this.#open(outcome.secret, epoch) ? undefined : "it was sealed in the meantime";
  }

  /** Another site's copy must not unseal a migrating node, which would then never move the root key. */
  async #rootKeyCopies(): Promise<StoredValue[]> {
    const { store, site, migration } = this.#options;
    return migration.hasPreviousSeal ? wrappedRootKeys(store, site) : await rootKeysForUnseal(store, site);
  }

  #wrappedRootKey(): Uint8Array {
    const stored = this.#options.store.get(ROOT_KEY_KEY);
    if (!stored) throw new VaultError("internal", "the stored root key is missing");
    return stored.value;
  }

  /**
   * @param epoch at the start of this attempt: if the node was sealed since then, it stays sealed. @returns
   * whether it is unsealed
   */
  #open(rootKey: Secret, epoch: number): boolean {
    const { keys, status, store, logger } = this.#options;
    if (!this.isSealed || this.epoch !== epoch) {
      rootKey.wipe();
      return !this.isSealed;
    }
    try {
      loadKeyring(keys, rootKey.reveal(), readKeyringBytes(store, rootKey));
    } finally {
      rootKey.wipe();
    }
    status.set("unsealed", 1);
    logger.info("vault is unsealed");
    return true;
  }

  /** Seals the node if its root key no longer decrypts the stored keyring. @returns whether it did */
  async sealIfForeign(): Promise<boolean> {
    if (this.isSealed || !this.#store.get(KEYRING_KEY)) return false;
    try {
      new Barrier(this.#options).reloadKeyring();
      return false;
    } catch (error) {
      if (!(error instanceof DamagedRecordError)) throw error;
    }
    this.#options.logger.warn(
      "the data is encrypted with a new root key: enter the unseal keys on this node, unless it uses auto-unseal",
    );
    await this.seal();
    return true;
  }

  /** Rejects requests, changes the epoch, waits until every thread has released the keys, and zeroes them. */
  async seal(): Promise<void> {
    const { status, keys, logger, quiesce } = this.#options;
    this.#progress.reset();
    this.#options.migration.forget();
    // Also on a sealed node, since it may be unsealing automatically at this moment.
    status.add("sealEpoch", 1);
    if (this.isSealed) return this.#sealing;
    status.set("unsealed", 0);
    this.#sealing = quiesce().then(() => {
      keys.zero();
      logger.info("vault is sealed");
    });
    await this.#sealing;
  }

  #invalidKey(reason: string): VaultError {
    this.#options.logger.warn("unsealing failed", { reason });
    return new VaultError("invalid_request", "unseal failed, invalid key");
  }
}

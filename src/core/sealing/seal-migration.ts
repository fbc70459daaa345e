// Moves the root key from one seal to another: operators enter the old seal's keys on a sealed node with the
// new seal in its configuration, which unseals it. The stored records change in one proposal, once such a
// node leads. So nodes can be restarted one by one, and nothing changes before that proposal.
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import type { Seal } from "#seals/seal.ts";
import { mayOpen } from "#seals/sealed-copies.ts";
import { joinShares, SHAMIR, withShamirSeal } from "#seals/shamir-seal.ts";
import type { Outcome } from "#storage/consensus.ts";
import type { StoredValue, Write } from "#storage/kv-store.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { describeUnwrapFailure } from "./pending-join.ts";
import { withStoredKeyring } from "./private-barrier.ts";
import { openRecoveryCopy, RECOVERY_COPY_KEY } from "./recovery-copy.ts";
import {
  isRecoveryKey,
  RECOVERY_KEY_KEY,
  ROOT_KEY_KEY,
  SEAL_CONFIG_KEY,
  type SealConfig,
  sealConfigRecord,
} from "./seal-records.ts";
import { MIGRATION_COMPLETE, type SealedProposal } from "./seal-watch.ts";
import {
  mayOpenAny,
  openRootKey,
  SITE_ROOT_KEYS,
  sitesWithRootKey,
  wrappedRootKeys,
} from "./site-root-key.ts";

export interface SealMigrationOptions extends Pick<CoreThread, "store" | "status" | "logger" | "pause"> {
  /** The configured seal, if it unseals automatically. */
  seal: Seal | undefined;
  /** The seal that is disabled in the configuration, if it unseals automatically. */
  previousSeal: Seal | undefined;
  /** This node's DR site. */
  site?: string | undefined;
  commit(proposal: SealedProposal): Promise<Outcome["kind"]>;
}

type Pending = Pick<SealedProposal, "checks" | "writes"> & { rootKeyVersion: number; type: string };

const CHECK_INTERVAL_MS = 200;

export class SealMigration {
  readonly #options: SealMigrationOptions;
  readonly #stopping = new AbortController();
  #pending: Pending | undefined;
  #settling: Promise<void> = Promise.resolve();
  /** The root key was wrapped by another seal of the same type, so the configured one cannot decrypt it. */
  #isForeign = false;

  constructor(options: SealMigrationOptions) {
    this.#options = options;
  }

  /** Whether the stored root key belongs to another seal than the configured one. */
  isDue(config: SealConfig): boolean {
    const { seal, previousSeal, store, site } = this.#options;
    if (!seal || config.type === SHAMIR.type) return config.type !== this.#newType;
    const rootKeys = wrappedRootKeys(store, site);
    if (rootKeys.length === 0) return false;
    if (!mayOpenAny(seal, rootKeys)) return true;
    return this.#isForeign && previousSeal !== undefined && mayOpenAny(previousSeal, rootKeys);
  }

  /**
   * Whether the root key is wrapped by a seal that this node's configuration lacks, even as disabled: the
   * cluster migrated while the node was down. No keys entered here can unseal it.
   */
  isUnknown(config: SealConfig): boolean {
    const { seal, previousSeal, store, site } = this.#options;
    const rootKeys = wrappedRootKeys(store, site);
    if (config.type === SHAMIR.type || rootKeys.length === 0) return false;
    return !(seal && mayOpenAny(seal, rootKeys)) && !(previousSeal && mayOpenAny(previousSeal, rootKeys));
  }

  /** Whether the old seal is still in the configuration. The migration may already be complete. */
  get hasPreviousSeal(): boolean {
    return this.#options.previousSeal !== undefined;
  }

  /** Whether keys were entered here, and the root key has not been moved yet. */
  get isInProgress(): boolean {
    return this.#pending !== undefined;
  }

  /** Records whether the configured seal failed to decrypt the root key because of a wrong key. */
  noteForeign(isForeign: boolean): void {
    this.#isForeign = isForeign;
  }

  /**
   * Takes ownership of the old seal's keys. @returns the root key, which the caller uses to unseal and must
   * wipe. @throws VaultError: nothing has changed
   */
  run(shares: readonly Secret[], config: SealConfig): Promise<Secret> {
    return this.#withKey(shares, async (key, stored) => {
      const rootKey = await this.#unwrap(stored.value, key, config);
      await this.#begin(rootKey, key, { config, version: stored.version });
      return rootKey;
    });
  }

  /** Unseals with recovery keys, as the seal is lost. A new seal then wraps the root key. @throws as `run` */
  recover(shares: readonly Secret[], config: SealConfig): Promise<Secret> {
    return this.#withKey(shares, async (key, stored) => {
      if (config.type === SHAMIR.type)
        throwInvalid(
          "this cluster has unseal keys, not recovery keys: enter them without the recovery option",
        );
      const { store, logger } = this.#options;
      const rootKey = await openRecoveryCopy(store, key);
      if (!rootKey) throw this.#wrongKeys("recovery key does not match submitted values");
      logger.warn("unsealed with recovery keys, without the seal");
      if (await this.#isReplaced()) {
        await this.#begin(rootKey, key, { config, version: stored.version });
      }
      return rootKey;
    });
  }

  async #withKey(
    shares: readonly Secret[],
    open: (key: Secret, stored: StoredValue) => Promise<Secret>,
  ): Promise<Secret> {
    const key = joinShares(shares);
    if (!(key instanceof Secret)) throw this.#wrongKeys(key.reason);
    try {
      const stored = this.#options.store.get(ROOT_KEY_KEY);
      if (!stored) throw new VaultError("internal", "the stored root key is missing");
      return await open(key, stored);
    } finally {
      key.wipe();
    }
  }

  /** @throws VaultError when the new seal cannot be used; the root key is wiped then */
  async #begin(rootKey: Secret, key: Secret, { config, version }: { config: SealConfig; version: number }) {
    try {
      this.#pending = { ...(await this.#prepare(rootKey, key, config)), rootKeyVersion: version };
    } catch (error) {
      rootKey.wipe();
      throw error;
    }
    this.#settling = this.#settling.then(() => this.#settle());
  }

  /** Whether the configured seal is a new one, which wrapped no stored copy of the root key. */
  async #isReplaced(): Promise<boolean> {
    const { seal } = this.#options;
    const copies = seal ? this.#copiesFor(seal) : [];
    if (!seal || copies.length === 0) return true;
    for (const { value } of copies) {
      const outcome = await seal.unwrap(value, "root-key");
      if (outcome.kind === "unwrapped") {
        outcome.secret.wipe();
        return false;
      }
      // A disabled or destroyed key fails like an outage, but a new seal then encrypts with another key.
      if (outcome.kind === "unreachable") return (await this.#isUsable(seal)) && seal.needsRewrap(value);
    }
    // The lost seal cannot decrypt either once its key is deleted, but only a new seal can encrypt.
    return this.#isUsable(seal);
  }

  async #isUsable(seal: Seal): Promise<boolean> {
    const { logger } = this.#options;
    const health = await seal.checkHealth();
    if (!health.healthy)
      logger.error("the configured seal cannot be used, so this node will not migrate to it", {
        seal: seal.type,
        reason: health.reason,
      });
    return health.healthy;
  }

  #copiesFor(seal: Seal): StoredValue[] {
    const { store, site } = this.#options;
    return wrappedRootKeys(store, site).filter(({ value }) => mayOpen(seal, value));
  }

  /** Called when the node is sealed. The keys then have to be entered again. */
  forget(): void {
    this.#pending = undefined;
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#settling;
  }

  get #newType(): string {
    return this.#options.seal?.type ?? SHAMIR.type;
  }

  async #unwrap(blob: Uint8Array, key: Secret, config: SealConfig): Promise<Secret> {
    if (config.type === SHAMIR.type) {
      const outcome = await withShamirSeal(key.reveal(), (seal) => seal.unwrap(blob, "root-key"));
      if (outcome.kind === "unwrapped") return outcome.secret;
      throw this.#wrongKeys(describeUnwrapFailure(outcome));
    }
    const { previousSeal, store } = this.#options;
    const copies = previousSeal ? this.#copiesFor(previousSeal) : [];
    if (!previousSeal || copies.length === 0) {
      throwInvalid(
        `the root key is encrypted by a ${config.type} seal: keep its block in the configuration, with disabled = true`,
      );
    }
    const outcome = await openRootKey(previousSeal, store, copies);
    if (outcome.kind === "unreachable") throw unusable(previousSeal, outcome.reason);
    if (outcome.kind !== "unwrapped")
      throwInvalid(`the disabled seal cannot decrypt the root key: ${describeUnwrapFailure(outcome)}`);
    if (withStoredKeyring(store, outcome.secret, (barrier) => isRecoveryKey(store, barrier, key))) {
      return outcome.secret;
    }
    outcome.secret.wipe();
    // The leader may have completed the migration meanwhile. The recovery keys are then the unseal keys.
    const current = store.get(ROOT_KEY_KEY);
    if (current && !store.get(RECOVERY_KEY_KEY))
      return this.#unwrap(current.value, key, { ...config, type: SHAMIR.type });
    throw this.#wrongKeys("recovery key does not match submitted values");
  }

  /** The operators' keys stay the same: unseal keys become recovery keys, and vice versa. */
  async #prepare(rootKey: Secret, key: Secret, config: SealConfig): Promise<Omit<Pending, "rootKeyVersion">> {
    const { store } = this.#options;
    const checks = [SEAL_CONFIG_KEY, ROOT_KEY_KEY, RECOVERY_KEY_KEY].map((name) => ({
      key: name,
      version: store.get(name)?.version ?? 0,
    }));
    const type = this.#newType;
    const writes: Write[] = [
      { key: ROOT_KEY_KEY, value: await this.#wrap(rootKey, key) },
      { key: SEAL_CONFIG_KEY, value: sealConfigRecord.encode({ ...config, type }) },
    ];
    const isToShamir = type === SHAMIR.type;
    if (isToShamir) {
      writes.push({ key: RECOVERY_KEY_KEY, value: undefined }, { key: RECOVERY_COPY_KEY, value: undefined });
      // Otherwise the former KMS could still decrypt the root key.
      for (const site of await sitesWithRootKey(store))
        writes.push({ key: SITE_ROOT_KEYS + site, value: undefined });
    } else if (config.type === SHAMIR.type) {
      const value = withStoredKeyring(store, rootKey, (barrier) =>
        barrier.encrypt(RECOVERY_KEY_KEY, key.reveal()),
      );
      writes.push({ key: RECOVERY_KEY_KEY, value });
    }
    return { checks, writes, type };
  }

  async #wrap(rootKey: Secret, key: Secret): Promise<Uint8Array> {
    const { seal, previousSeal, store } = this.#options;
    // A configured seal that is only unreachable keeps its copy. A disabled seal's copy must be dropped.
    const before = previousSeal ? undefined : store.get(ROOT_KEY_KEY)?.value;
    const wrap = async (seal: Seal): Promise<Uint8Array> => {
      const made = await seal.wrap(rootKey, "root-key", before);
      if (made.kind === "wrapped") return made.blob;
      throw unusable(seal, made.reason);
    };
    return seal ? wrap(seal) : withShamirSeal(key.reveal(), wrap);
  }

  async #settle(): Promise<void> {
    const { pause, logger } = this.#options;
    const { signal } = this.#stopping;
    if (this.#pending) {
      logger.info("unsealed; the root key will be moved to the new seal once this node is the leader", {
        seal: this.#pending.type,
      });
    }
    while (this.#pending && !signal.aborted) {
      await this.#settleOnce(this.#pending).catch((error: unknown) => {
        logger.warn("cannot move the root key to the new seal yet; will retry", { reason: String(error) });
      });
      if (this.#pending) await pause(CHECK_INTERVAL_MS, signal);
    }
  }

  async #settleOnce(pending: Pending): Promise<void> {
    const { store, status, logger, commit } = this.#options;
    if ((store.get(ROOT_KEY_KEY)?.version ?? 0) !== pending.rootKeyVersion) {
      logger.info("seal migration: another node has already moved or changed the root key");
      this.#pending = undefined;
      return;
    }
    if (!status.isOpenLeader || status.get("unsealed") === 0) return;
    const { checks, writes, type } = pending;
    const outcome = await commit({ epoch: status.get("sealEpoch"), checks, writes });
    if (outcome === "committed") {
      logger.info(MIGRATION_COMPLETE, { seal: type });
      this.#pending = undefined;
    } else if (outcome === "conflict") {
      logger.error(
        "seal migration failed, because the keys were changed in the meantime: seal this node and enter the keys again",
      );
      this.#pending = undefined;
    }
  }

  #wrongKeys(reason: string): VaultError {
    this.#options.logger.warn("seal migration failed", { reason });
    return new VaultError("invalid_request", "seal migration failed, invalid key");
  }
}

function unusable(seal: Seal, reason: string): VaultError {
  return new VaultError("upstream_failed", `the ${seal.type} seal cannot be used: ${reason}`);
}

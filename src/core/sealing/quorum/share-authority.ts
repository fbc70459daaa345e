// Verifies key shares on an unsealed node, against the root key or the stored recovery key.
import type { KeyMemory } from "#core/barrier/key-memory.ts";
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import { randomUuid } from "#lib/crypto/random-text.ts";
import { decodeKeyText } from "#seals/key-text.ts";
import { joinShares, SHAMIR, shamirSealUnder } from "#seals/shamir-seal.ts";
import { ShareProgress } from "#seals/shares.ts";
import type { CoreThread } from "../../state/core-thread.ts";
import {
  isRecoveryKey,
  RECOVERY_KEY_KEY,
  ROOT_KEY_KEY,
  SEAL_CONFIG_KEY,
  type SealConfig,
  sealConfigRecord,
} from "../seal-records.ts";
import { Mandate } from "./mandate.ts";

export interface ShareAuthorityDependencies extends Pick<CoreThread, "store" | "status" | "barrier"> {
  keys: KeyMemory;
}

export class ShareAuthority {
  readonly #dependencies: ShareAuthorityDependencies;

  constructor(dependencies: ShareAuthorityDependencies) {
    this.#dependencies = dependencies;
  }

  get config(): SealConfig {
    const stored = this.#dependencies.store.get(SEAL_CONFIG_KEY);
    if (!stored) throwInvalid("Vault is not initialized");
    return sealConfigRecord.decode(stored.value);
  }

  /** The number of keys needed. @throws VaultError invalid_request when no such keys exist */
  get required(): number {
    const { threshold } = this.config;
    if (threshold < 1)
      throwInvalid(
        "this cluster has no recovery keys: an administrator can create them with sys/rotate/recovery/init",
      );
    return threshold;
  }

  get isShamir(): boolean {
    return this.config.type === SHAMIR.type;
  }

  /** For an operation that starts now. @throws VaultError if this node does not lead */
  mandate(): Mandate {
    return new Mandate(this.#dependencies, this.isShamir ? ROOT_KEY_KEY : RECOVERY_KEY_KEY);
  }

  /** Takes ownership of the shares. @returns why they are invalid, or `undefined` */
  async rejection(shares: readonly Secret[]): Promise<string | undefined> {
    const key = joinShares(shares);
    if (!(key instanceof Secret)) return key.reason;
    try {
      const isValid = this.isShamir ? await this.#unwrapsRootKey(key) : this.#isRecoveryKey(key);
      return isValid ? undefined : "the keys do not belong to this cluster";
    } finally {
      key.wipe();
    }
  }

  async #unwrapsRootKey(key: Secret): Promise<boolean> {
    const { store, keys } = this.#dependencies;
    const stored = store.get(ROOT_KEY_KEY);
    if (!stored) return false;
    const seal = shamirSealUnder(key);
    const outcome = await seal.unwrap(stored.value, "root-key");
    if (outcome.kind !== "unwrapped") return false;
    const isSame = equalSecrets(outcome.secret.reveal(), keys.rootKey);
    outcome.secret.wipe();
    return isSame;
  }

  #isRecoveryKey(key: Secret): boolean {
    const { store, barrier } = this.#dependencies;
    return isRecoveryKey(store, barrier, key);
  }
}

export interface GivenKey {
  key: string;
  nonce: string;
}

/**
 * Collects the keys of a quorum one by one. Each must come with the operation's nonce, so that a key cannot
 * authorize an operation that its holder did not intend.
 */
export class QuorumProgress {
  /** Identifies the operation; changes when `renew` begins another. */
  nonce = randomUuid();
  readonly #shares = new ShareProgress(randomUuid);
  readonly #what: string;

  /** @param what completes "during this … operation" */
  constructor(what: string) {
    this.#what = what;
  }

  get entered(): number {
    return this.#shares.entered;
  }

  /** @returns all keys once there are enough; the caller must wipe them @throws VaultError */
  enter(share: Secret, nonce: string, threshold: number): Secret[] | undefined {
    if (nonce !== this.nonce) {
      share.wipe();
      throwInvalid(`incorrect nonce supplied; nonce for this ${this.#what} operation is "${this.nonce}"`);
    }
    const before = this.entered;
    const shares = this.#shares.enter(share, threshold);
    if (shares || this.entered > before) return shares;
    // Vault uses "generation" for every such operation.
    throwInvalid("given key has already been provided during this generation operation");
  }

  reset(): void {
    this.#shares.reset();
  }

  /** Restarts with a new nonce. */
  renew(): void {
    this.reset();
    this.nonce = randomUuid();
  }
}

export function readGivenKey(text: string): Secret {
  if (text === "") throwInvalid("'key' must be specified in request body as JSON");
  return decodeKeyText(text);
}

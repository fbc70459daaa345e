// Creates new unseal or recovery keys, authorized by a quorum of the old ones: one operation at a time, in
// the leader's memory. With verification, they become valid once enough of them were entered again.
import { Secret } from "#lib/base/secret.ts";
import { throwInvalid, VaultError } from "#lib/base/vault-error.ts";
import { equalSecrets } from "#lib/crypto/equal.ts";
import type { PgpKey } from "#lib/crypto/pgp-key.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import type { Seal } from "#seals/seal.ts";
import { joinShares, splitKey } from "#seals/shamir-seal.ts";
import type { ShareTexts } from "#seals/shares.ts";
import type { RootKeyDependencies } from "../root-key-change.ts";
import { deliverShares, readPgpKeys } from "../share-delivery.ts";
import {
  backupOf,
  installRecoveryKey,
  installRootKey,
  installUnsealKey,
  keyBackupKey,
  keyBackupRecord,
} from "./new-keys.ts";
import {
  checkRekeyRequest,
  type RekeyRequest,
  type RekeyResult,
  type RekeyStatus,
  type RekeyStep,
  type RekeyTarget,
  type VerificationStatus,
  type VerifyStep,
} from "./rekey-request.ts";
import { type GivenKey, QuorumProgress, readGivenKey, type ShareAuthority } from "./share-authority.ts";

export interface RekeyDependencies extends RootKeyDependencies {
  authority: ShareAuthority;
  /** The configured seal, if it unseals automatically. */
  seal: Seal | undefined;
}

interface Operation {
  /** An administrator can authorize only the first recovery keys. */
  authorizedBy: "quorum" | "administrator";
  request: RekeyRequest;
  pgpKeys: readonly PgpKey[];
  progress: QuorumProgress;
  /** New keys that are waiting for verification. */
  made: NewKey | undefined;
}

interface NewKey {
  key: Secret;
  texts: ShareTexts;
  verification: QuorumProgress;
}

export class Rekey {
  readonly #target: RekeyTarget;
  readonly #dependencies: RekeyDependencies;
  #operation: Operation | undefined;
  /** If two quorums complete concurrently, only the first gets new keys; the second would invalidate them. */
  #isMaking = false;

  constructor(target: RekeyTarget, dependencies: RekeyDependencies) {
    this.#target = target;
    this.#dependencies = dependencies;
  }

  status(): RekeyStatus {
    this.#requireTarget();
    const operation = this.#operation;
    return {
      started: operation !== undefined,
      nonce: operation?.progress.nonce ?? "",
      shares: operation?.request.shares ?? 0,
      threshold: operation?.request.threshold ?? 0,
      progress: operation?.progress.entered ?? 0,
      required: this.#dependencies.authority.config.threshold,
      pgpFingerprints: fingerprintsOf(operation?.pgpKeys ?? []),
      backup: operation?.request.backup ?? false,
      requiresVerification: operation?.request.requiresVerification ?? false,
      verificationNonce: operation?.made?.verification.nonce ?? "",
    };
  }

  async start(request: RekeyRequest): Promise<RekeyStatus> {
    this.#requireTarget();
    this.#requireNone();
    this.#dependencies.authority.required;
    await this.#begin(request, "quorum");
    return this.status();
  }

  /** Creates keys where no quorum exists to authorize them. The caller has authorized the request. */
  async createFirst(request: RekeyRequest): Promise<RekeyResult> {
    this.#requireNoKeys();
    const operation = await this.#begin(request, "administrator");
    try {
      return await this.#make(operation);
    } catch (error) {
      if (this.#operation === operation) this.cancel();
      throw error;
    }
  }

  async #begin(request: RekeyRequest, authorizedBy: Operation["authorizedBy"]): Promise<Operation> {
    const effective = this.#makesShares
      ? request
      : { ...request, shares: 0, threshold: 0, ...WITHOUT_SHARES };
    if (this.#makesShares) checkRekeyRequest(request);
    const pgpKeys = await readPgpKeys(effective.pgpKeys);
    this.#requireNone();
    const progress = new QuorumProgress("rekey");
    this.#operation = { authorizedBy, request: effective, pgpKeys, progress, made: undefined };
    return this.#operation;
  }

  cancel(): void {
    this.#operation?.progress.reset();
    this.#operation?.made?.verification.reset();
    this.#operation?.made?.key.wipe();
    this.#operation = undefined;
  }

  /** @throws VaultError invalid_request; after a wrong key, all entered keys are discarded */
  async update({ key, nonce }: GivenKey): Promise<RekeyStep> {
    const share = readGivenKey(key);
    const operation = this.#operation;
    if (!operation) throwInvalid(`no ${this.#target} rekey in progress`);
    if (operation.made) throwInvalid("rekey operation already finished; verification must be performed");
    const { authority } = this.#dependencies;
    const shares = operation.progress.enter(share, nonce, authority.required);
    if (!shares) return { kind: "progress", status: this.status() };
    const rejection = await authority.rejection(shares);
    if (rejection !== undefined) throwInvalid(`rekey aborted: unable to authenticate: ${rejection}`);
    this.#requireCurrent(operation);
    this.#isMaking = true;
    try {
      return { kind: "done", result: await this.#make(operation) };
    } finally {
      this.#isMaking = false;
    }
  }

  async #make(operation: Operation): Promise<RekeyResult> {
    const { request, pgpKeys } = operation;
    const key = new Secret(randomBytes(32));
    const shares = this.#makesShares ? splitKey(key.reveal(), request) : [];
    const texts = await deliverShares(shares, pgpKeys);
    for (const share of shares) share.wipe();
    const made = { key, texts, verification: new QuorumProgress("verify") };
    if (request.requiresVerification && this.#makesShares) {
      operation.made = made;
      return resultOf(operation, made);
    }
    try {
      return { ...resultOf(operation, made), ...(await this.#install(operation, made)) };
    } finally {
      key.wipe();
    }
  }

  /** @throws VaultError: the old keys are still valid */
  async #install(operation: Operation, made: NewKey): Promise<{ warning?: string }> {
    // Another leader may have created keys while these waited for verification.
    if (operation.authorizedBy === "administrator") this.#requireNoKeys();
    try {
      await this.#write(operation, made);
      this.cancel();
      return {};
    } catch (error) {
      if (!(error instanceof VaultError) || error.code !== "outcome_unknown") throw error;
      // The new keys may be valid already: the caller must receive them.
      this.cancel();
      return {
        warning: `${error.message}: keep both the old and the new keys, and check which ones are valid`,
      };
    }
  }

  async #write({ request, pgpKeys, progress }: Operation, { key, texts }: NewKey): Promise<void> {
    const { authority, barrier, seal } = this.#dependencies;
    const counts = this.#makesShares
      ? { shares: request.shares, threshold: request.threshold, keysMadeAtMs: this.#dependencies.logTimeMs() }
      : {};
    const config = { ...authority.config, ...counts };
    const backupKey = keyBackupKey(this.#target);
    const backup = backupOf(progress.nonce, fingerprintsOf(pgpKeys) ?? [], texts.hex);
    const value = request.backup ? barrier.encrypt(backupKey, keyBackupRecord.encode(backup)) : undefined;
    const made = { config, writes: value ? [{ key: backupKey, value }] : [] };
    if (this.#target === "recovery") return installRecoveryKey(this.#dependencies, key, made);
    if (authority.isShamir) return installUnsealKey(this.#dependencies, key, made);
    if (!seal) throwInvalid(`the ${config.type} seal is not configured on this node`);
    return installRootKey(this.#dependencies, seal, made);
  }

  verification(): VerificationStatus {
    this.#requireTarget();
    const operation = this.#operation;
    if (!operation) throwInvalid("no rekey configuration found");
    const verification = operation.made?.verification;
    return {
      nonce: verification?.nonce ?? "",
      started: verification !== undefined,
      shares: operation.request.shares,
      threshold: operation.request.threshold,
      progress: verification?.entered ?? 0,
    };
  }

  /** Discards the keys that were entered for verification. The new keys stay. */
  cancelVerification(): VerificationStatus {
    this.#operation?.made?.verification.renew();
    return this.verification();
  }

  /** @returns whether the new keys are valid now @throws VaultError; wrong keys are all forgotten */
  async verify({ key, nonce }: GivenKey): Promise<VerifyStep> {
    const share = readGivenKey(key);
    const operation = this.#operation;
    const made = operation?.made;
    if (!operation || !made) throwInvalid("no rekey verification in progress");
    const shares = made.verification.enter(share, nonce, operation.request.threshold);
    if (!shares) return { nonce, isComplete: false };
    if (!isKeyOf(shares, made.key)) {
      made.verification.renew();
      throwInvalid("rekey verification failed; incorrect key shares supplied");
    }
    return { nonce, isComplete: true, ...(await this.#install(operation, made)) };
  }

  /** With auto-unseal, the key that protects the root key is not split into shares. */
  get #makesShares(): boolean {
    return this.#target === "recovery" || this.#dependencies.authority.isShamir;
  }

  #requireTarget(): void {
    if (this.#target === "recovery" && this.#dependencies.authority.isShamir)
      throwInvalid("recovery rekeying not supported");
  }

  #requireNoKeys(): void {
    if (this.#dependencies.authority.config.threshold > 0)
      throwInvalid("this cluster already has recovery keys: only a quorum of them can replace them");
  }

  #requireNone(): void {
    if (this.#operation) throwInvalid("rekey already in progress");
  }

  #requireCurrent(operation: Operation): void {
    if (this.#operation !== operation || this.#isMaking)
      throwInvalid("the rekey was completed or canceled in the meantime");
  }
}

const WITHOUT_SHARES = { pgpKeys: [], backup: false, requiresVerification: false } as const;

function isKeyOf(shares: readonly Secret[], key: Secret): boolean {
  const joined = joinShares(shares);
  if (!(joined instanceof Secret)) return false;
  const isSame = equalSecrets(joined.reveal(), key.reveal());
  joined.wipe();
  return isSame;
}

function fingerprintsOf(keys: readonly PgpKey[]): readonly string[] | undefined {
  return keys.length === 0 ? undefined : keys.map(({ fingerprint }) => fingerprint);
}

function resultOf({ request, pgpKeys, progress, made: kept }: Operation, made: NewKey): RekeyResult {
  return {
    nonce: progress.nonce,
    keys: made.texts,
    pgpFingerprints: fingerprintsOf(pgpKeys),
    backup: request.backup,
    requiresVerification: request.requiresVerification,
    verificationNonce: kept ? made.verification.nonce : "",
  };
}

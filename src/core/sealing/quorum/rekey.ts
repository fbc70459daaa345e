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
import { changeRootKey, type RootKeyDependencies } from "../root-key-change.ts";
import { deliverShares, readPgpKeys } from "../share-delivery.ts";
import type { Mandate } from "./mandate.ts";
import { backupOf, installRecoveryKey, installUnsealKey, keyBackupKey, keyBackupRecord } from "./new-keys.ts";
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
  readonly mandate: Mandate;
  readonly request: RekeyRequest;
  readonly pgpKeys: readonly PgpKey[];
  /** Of the old keys. */
  readonly progress: QuorumProgress;
}

interface NewKey {
  readonly key: Secret;
  readonly texts: ShareTexts;
  readonly verification: QuorumProgress;
}

/** A rekey passes these in order, and may skip `verifying`. A failed step returns to the entry of keys. */
type State =
  | { readonly name: "idle"; readonly operation?: undefined }
  | { readonly name: "collecting" | "making"; readonly operation: Operation }
  | { readonly name: "verifying"; readonly operation: Operation; readonly made: NewKey }
  // `#install` owns the new key: if another call wiped it, zeros would be stored.
  | { readonly name: "installing"; readonly operation: Operation };

const IDLE: State = { name: "idle" };

export class Rekey {
  readonly #target: RekeyTarget;
  readonly #dependencies: RekeyDependencies;
  #state = IDLE;

  constructor(target: RekeyTarget, dependencies: RekeyDependencies) {
    this.#target = target;
    this.#dependencies = dependencies;
  }

  status(): RekeyStatus {
    this.#requireTarget();
    const state = this.#current();
    const { operation } = state;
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
      verificationNonce: verificationOf(state)?.nonce ?? "",
    };
  }

  async start(request: RekeyRequest): Promise<RekeyStatus> {
    this.#requireTarget();
    this.#requireIdle();
    // Throws if the cluster has no such keys.
    this.#dependencies.authority.required;
    this.#begin(await this.#read(request));
    return this.status();
  }

  /** Creates keys where no quorum exists to authorize them. The caller has authorized the request. */
  async createFirst(request: RekeyRequest): Promise<RekeyResult> {
    const settings = await this.#read(request);
    if (this.#dependencies.authority.config.threshold > 0)
      throwInvalid("this cluster already has recovery keys: only a quorum of them can replace them");
    return await this.#make(this.#begin(settings), IDLE);
  }

  async #read(request: RekeyRequest): Promise<Pick<Operation, "request" | "pgpKeys">> {
    if (!this.#makesShares) return { request: WITHOUT_SHARES, pgpKeys: [] };
    checkRekeyRequest(request);
    return { request, pgpKeys: await readPgpKeys(request.pgpKeys) };
  }

  #begin(settings: Pick<Operation, "request" | "pgpKeys">): Operation {
    this.#requireIdle();
    const mandate = this.#dependencies.authority.mandate();
    const operation = { ...settings, mandate, progress: new QuorumProgress("rekey") };
    this.#state = { name: "collecting", operation };
    return operation;
  }

  /** @throws VaultError invalid_request if the new keys may already be in the log */
  cancel(): void {
    if (this.#current().name === "installing")
      throwInvalid("too late to cancel the rekey: its new keys are being stored");
    this.forget();
  }

  /** Wipes all entered and new keys. */
  forget(): void {
    const state = this.#state;
    this.#state = IDLE;
    state.operation?.progress.reset();
    if (state.name !== "verifying") return;
    state.made.verification.reset();
    state.made.key.wipe();
  }

  /** @throws VaultError invalid_request; after a wrong key, all entered keys are discarded */
  async update({ key, nonce }: GivenKey): Promise<RekeyStep> {
    const share = readGivenKey(key);
    const state = this.#current();
    if (state.name === "idle") throwInvalid(`no ${this.#target} rekey in progress`);
    if (state.name === "verifying")
      throwInvalid("rekey operation already finished; verification must be performed");
    if (state.name !== "collecting") throwInvalid(ENDED);
    const { authority } = this.#dependencies;
    const shares = state.operation.progress.enter(share, nonce, authority.required);
    if (!shares) return { kind: "progress", status: this.status() };
    const rejection = await authority.rejection(shares);
    if (rejection !== undefined) throwInvalid(`rekey aborted: unable to authenticate: ${rejection}`);
    // If two quorums complete concurrently, only the first gets new keys; the second would invalidate them.
    if (this.#current() !== state) throwInvalid(ENDED);
    return { kind: "done", result: await this.#make(state.operation, state) };
  }

  /** @param afterFailure the state if no keys result */
  async #make(operation: Operation, afterFailure: State): Promise<RekeyResult> {
    const { request, pgpKeys } = operation;
    const making: State = { name: "making", operation };
    this.#state = making;
    const key = new Secret(randomBytes(32));
    const shares = this.#makesShares ? splitKey(key.reveal(), request) : [];
    try {
      const texts = await deliverShares(shares, pgpKeys);
      if (this.#current() !== making) throwInvalid(ENDED);
      const made = { key, texts, verification: new QuorumProgress("verify") };
      const result = resultOf(operation, made);
      if (!request.requiresVerification)
        return { ...result, ...(await this.#install(operation, made, afterFailure)) };
      this.#state = { name: "verifying", operation, made };
      return result;
    } catch (error) {
      key.wipe();
      if (this.#state === making) this.#state = afterFailure;
      throw error;
    } finally {
      for (const share of shares) share.wipe();
    }
  }

  /** @throws VaultError: the old keys are still valid */
  async #install(operation: Operation, made: NewKey, afterFailure: State): Promise<{ warning?: string }> {
    const installing: State = { name: "installing", operation };
    this.#state = installing;
    let next = IDLE;
    try {
      await this.#write(operation, made);
      return {};
    } catch (error) {
      // The new keys may be valid already: the caller must receive them.
      if (error instanceof VaultError && error.code === "outcome_unknown")
        return {
          warning: `${error.message}: keep both the old and the new keys, and check which ones are valid`,
        };
      next = afterFailure;
      throw error;
    } finally {
      if (this.#state === installing) this.#state = next;
      if (this.#state !== afterFailure || afterFailure.name !== "verifying") made.key.wipe();
    }
  }

  async #write({ mandate, request, pgpKeys, progress }: Operation, { key, texts }: NewKey): Promise<void> {
    const { authority, barrier, seal, commit, logTimeMs } = this.#dependencies;
    const bound: RootKeyDependencies = {
      ...this.#dependencies,
      commit: (proposal) => commit(mandate.bind(proposal)),
    };
    const { shares, threshold } = request;
    const counts = this.#makesShares ? { shares, threshold, keysMadeAtMs: logTimeMs() } : undefined;
    const backupKey = keyBackupKey(this.#target);
    const backup = backupOf(progress.nonce, fingerprintsOf(pgpKeys) ?? [], texts.hex);
    const value = request.backup ? barrier.encrypt(backupKey, keyBackupRecord.encode(backup)) : undefined;
    const made = { counts, writes: value ? [{ key: backupKey, value }] : [] };
    if (this.#target === "recovery") return installRecoveryKey(bound, key, made);
    if (authority.isShamir) return installUnsealKey(bound, key, made);
    if (!seal) throwInvalid(`the ${authority.config.type} seal is not configured on this node`);
    return changeRootKey(bound, { seal, ...made });
  }

  verification(): VerificationStatus {
    this.#requireTarget();
    const state = this.#current();
    if (state.name === "idle") throwInvalid("no rekey configuration found");
    const verification = verificationOf(state);
    return {
      nonce: verification?.nonce ?? "",
      started: verification !== undefined,
      shares: state.operation.request.shares,
      threshold: state.operation.request.threshold,
      progress: verification?.entered ?? 0,
    };
  }

  /** Discards the keys that were entered for verification. The new keys stay. */
  cancelVerification(): VerificationStatus {
    verificationOf(this.#current())?.renew();
    return this.verification();
  }

  /** @returns whether the new keys are valid now @throws VaultError; wrong keys are all forgotten */
  async verify({ key, nonce }: GivenKey): Promise<VerifyStep> {
    const share = readGivenKey(key);
    const state = this.#current();
    if (state.name !== "verifying") throwInvalid("no rekey verification in progress");
    const { operation, made } = state;
    const shares = made.verification.enter(share, nonce, operation.request.threshold);
    if (!shares) return { nonce, isComplete: false };
    if (!isKeyOf(shares, made.key)) {
      made.verification.renew();
      throwInvalid("rekey verification failed; incorrect key shares supplied");
    }
    const { warning } = await this.#install(operation, made, state);
    // After a success, the holders destroy the old keys.
    if (warning !== undefined) throw new VaultError("outcome_unknown", warning);
    return { nonce, isComplete: true };
  }

  /** Every step starts here, so that none continues a rekey whose mandate has ended. */
  #current(): State {
    if (this.#state.operation?.mandate.holds === false) this.forget();
    return this.#state;
  }

  /** With auto-unseal, the key that protects the root key is not split into shares. */
  get #makesShares(): boolean {
    return this.#target === "recovery" || this.#dependencies.authority.isShamir;
  }

  #requireTarget(): void {
    if (this.#target === "recovery" && this.#dependencies.authority.isShamir)
      throwInvalid("recovery rekeying not supported");
  }

  #requireIdle(): void {
    if (this.#current().name !== "idle") throwInvalid("rekey already in progress");
  }
}

const ENDED = "the rekey was completed or canceled in the meantime";
const WITHOUT_SHARES: RekeyRequest = {
  shares: 0,
  threshold: 0,
  pgpKeys: [],
  backup: false,
  requiresVerification: false,
};

function verificationOf(state: State): QuorumProgress | undefined {
  return state.name === "verifying" ? state.made.verification : undefined;
}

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

function resultOf({ request, pgpKeys, progress }: Operation, made: NewKey): RekeyResult {
  return {
    nonce: progress.nonce,
    keys: made.texts,
    pgpFingerprints: fingerprintsOf(pgpKeys),
    backup: request.backup,
    requiresVerification: request.requiresVerification,
    verificationNonce: request.requiresVerification ? made.verification.nonce : "",
  };
}

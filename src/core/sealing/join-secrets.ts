// Secrets that a node needs to join, encrypted so that only a holder of the cluster's seal can open them.
import type { Clock } from "#lib/base/clock.ts";
import { Secret } from "#lib/base/secret.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import { sealForHolders } from "#seals/holder-secret.ts";
import type { Seal } from "#seals/seal.ts";
import { SHAMIR } from "#seals/shamir-seal.ts";
import type { KvReader } from "#storage/kv-store.ts";
import type { CoreThread } from "../state/core-thread.ts";
import { ROOT_KEY_KEY, SEAL_CONFIG_KEY, type SealConfig, sealConfigRecord } from "./seal-records.ts";
import { mayOpenAny, wrappedRootKeys } from "./site-root-key.ts";

export interface SealedJoinSecret {
  secret: Uint8Array;
  /** The encrypted secret. */
  blob: Uint8Array;
}

export interface JoinSecretsOptions {
  /** The configured one, if it unseals automatically. */
  seal: Seal | undefined;
  /** This node's DR site. */
  site?: string | undefined;
  /** A function, since the store is opened later. */
  store(): KvReader;
  clock: Pick<Clock, "monotonicMs">;
}

export interface ClusterJoinSecretOptions extends Pick<CoreThread, "barrier" | "store"> {
  /** For auto-unseal. @throws VaultError when the seal is unavailable */
  sealJoinSecret(): Promise<SealedJoinSecret>;
}

const SECRET_BYTES = 32;
/** Must be shorter than the validity of a challenge. */
const KEPT_MS = 30_000;

export async function clusterJoinSecret(
  options: ClusterJoinSecretOptions,
): Promise<SealedJoinSecret & { seal: SealConfig }> {
  const config = options.store.get(SEAL_CONFIG_KEY);
  if (!config) throw new VaultError("internal", "the seal's records are missing");
  const seal = sealConfigRecord.decode(config.value);
  const made = seal.type === SHAMIR.type ? shamirJoinSecret(options) : await options.sealJoinSecret();
  return { ...made, seal };
}

/** No node stores the unseal key. The root key and its wrapped form are enough to encrypt for its holders. */
function shamirJoinSecret({ barrier, store }: ClusterJoinSecretOptions): SealedJoinSecret {
  const wrappedRootKey = store.get(ROOT_KEY_KEY)?.value ?? new Uint8Array(0);
  const secret = randomBytes(SECRET_BYTES);
  const blob = barrier.withRootKey((rootKey) => sealForHolders(secret, { rootKey, wrappedRootKey }));
  if (!blob) throw new VaultError("internal", "the stored root key was not created by a shamir seal");
  return { secret, blob };
}

/**
 * The join secret of an auto-unseal cluster. The seal may be a remote service, and anyone may request a
 * challenge, so one secret is reused for a while.
 */
export class JoinSecrets {
  readonly #options: JoinSecretsOptions;
  #newest: { readonly made: Promise<SealedJoinSecret>; readonly untilMs: number } | undefined;

  constructor(options: JoinSecretsOptions) {
    this.#options = options;
  }

  async current(): Promise<SealedJoinSecret> {
    const nowMs = this.#options.clock.monotonicMs();
    if (this.#newest === undefined || nowMs >= this.#newest.untilMs) {
      this.#newest = { made: this.#make(), untilMs: nowMs + KEPT_MS };
    }
    const { made } = this.#newest;
    try {
      return await made;
    } catch (error) {
      if (this.#newest?.made === made) this.#newest = undefined;
      throw error;
    }
  }

  async #make(): Promise<SealedJoinSecret> {
    const { seal } = this.#options;
    const store = this.#options.store();
    const config = store.get(SEAL_CONFIG_KEY);
    const type = config && sealConfigRecord.decode(config.value).type;
    if (!seal || !mayOpenAny(seal, wrappedRootKeys(store, this.#options.site))) {
      throw new VaultError(
        "not_executed",
        `the leader is not configured for the cluster's ${type} seal, so nodes cannot join now: complete the seal migration`,
      );
    }
    const secret = randomBytes(SECRET_BYTES);
    const outcome = await seal.wrap(new Secret(secret.slice()), "join-secret");
    if (outcome.kind === "wrapped") return { secret, blob: outcome.blob };
    throw new VaultError(
      "upstream_failed",
      `the cluster's ${type} seal is not responding: ${outcome.reason}`,
    );
  }
}

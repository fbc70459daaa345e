// Prepares the writes of `sys/init`: keys, the wrapped root key, and every module's first records. They form
// one proposal, so only one of two initializations succeeds. Only ciphertext leaves the generating thread.
import { KEYRING_KEY, Keyring } from "#core/barrier/keyring.ts";
import { encodeBase64, utf8 } from "#lib/base/bytes.ts";
import { Secret } from "#lib/base/secret.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { PgpKey } from "#lib/crypto/pgp-key.ts";
import { randomBase62, randomUuid } from "#lib/crypto/random-text.ts";
import { randomBytes } from "#lib/crypto/secure-random.ts";
import type { ShareCounts } from "#lib/crypto/shamir/share-counts.ts";
import type { Seal } from "#seals/seal.ts";
import { createShamirSeal, splitKey } from "#seals/shamir-seal.ts";
import type { ShareTexts } from "#seals/shares.ts";
import type { Check } from "#storage/consensus.ts";
import type { KvReader, Write } from "#storage/kv-store.ts";
import { CLUSTER_KEY, clusterRecord } from "../state/cluster-record.ts";
import { Transaction } from "../state/transaction.ts";
import type { InitRequest } from "./init-request.ts";
import { privateBarrier } from "./private-barrier.ts";
import { backupOf, keyBackupKey, keyBackupRecord } from "./quorum/new-keys.ts";
import { recoveryCopy } from "./recovery-copy.ts";
import { RECOVERY_KEY_KEY, ROOT_KEY_KEY, SEAL_CONFIG_KEY, sealConfigRecord } from "./seal-records.ts";
import { deliverShares, readPgpKey, readPgpKeys } from "./share-delivery.ts";

/** Writes a module's first records. */
export type Seed = (transaction: Transaction) => void;

export interface InitializeOptions {
  request: InitRequest;
  /** The configured seal, if it unseals automatically. */
  seal: Seal | undefined;
  clusterName: string | undefined;
  nowMs: number;
  seeds: readonly Seed[];
  /** The tokens module writes a first root token with this id, or a random one. */
  seedRootToken(transaction: Transaction): string;
}

export interface Initialization {
  checks: Check[];
  writes: Write[];
  rootToken: string;
  /** Shamir's shares of the unseal key, or of the recovery key. */
  shares: ShareTexts;
}

export async function initialize(options: InitializeOptions): Promise<Initialization> {
  const { seal, request } = options;
  const holderKeys = await readPgpKeys(request.pgpKeys ?? []);
  const rootTokenKey = request.rootTokenPgpKey ? await readPgpKey(request.rootTokenPgpKey) : undefined;
  const rootKey = new Secret(randomBytes(32));
  try {
    const guarding = { ...request, holderKeys };
    const guarded = seal
      ? await protectWithSeal(seal, rootKey, guarding)
      : await protectWithShares(rootKey, guarding);
    const copy = request.recoveryUnseals && guarded.recoveryKey;
    const copies = copy ? [await recoveryCopy(rootKey, copy)] : [];
    const seeds = request.backsUpRecoveryKeys
      ? [...options.seeds, seedBackup(holderKeys, guarded.shares)]
      : options.seeds;
    const made = writesOf({ ...options, seeds }, rootKey, { ...guarded, sealType: seal?.type ?? "shamir" });
    made.writes.push(...copies);
    if (!rootTokenKey) return made;
    return { ...made, rootToken: encodeBase64(await rootTokenKey.encrypt(utf8(made.rootToken))) };
  } finally {
    rootKey.wipe();
  }
}

function seedBackup(holderKeys: readonly PgpKey[], shares: ShareTexts): Seed {
  const backup = backupOf(
    randomUuid(),
    holderKeys.map(({ fingerprint }) => fingerprint),
    shares.hex,
  );
  return (transaction) => transaction.write(keyBackupRecord, keyBackupKey("recovery"), backup);
}

interface ProtectedRootKey {
  wrappedRootKey: Uint8Array;
  shares: ShareTexts;
  /** The recovery key, which is stored encrypted. */
  recoveryKey?: Uint8Array;
}

interface ProtectionSettings extends ShareCounts {
  /** Empty, or one for each share. */
  holderKeys: readonly PgpKey[];
}

async function protectWithShares(
  rootKey: Secret,
  { holderKeys, shares, threshold }: ProtectionSettings,
): Promise<ProtectedRootKey> {
  const made = createShamirSeal({ shares, threshold });
  try {
    const outcome = await made.seal.wrap(rootKey, "root-key");
    if (outcome.kind !== "wrapped") throw new VaultError("internal", "could not wrap the root key");
    return { wrappedRootKey: outcome.blob, shares: await deliverShares(made.shares, holderKeys) };
  } finally {
    for (const share of made.shares) share.wipe();
    await made.seal.close();
  }
}

async function protectWithSeal(
  seal: Seal,
  rootKey: Secret,
  guarding: ProtectionSettings,
): Promise<ProtectedRootKey> {
  const outcome = await seal.wrap(rootKey, "root-key");
  if (outcome.kind !== "wrapped")
    throw new VaultError(
      "upstream_failed",
      `the ${seal.type} seal is not responding or rejected the request: see the server log`,
    );
  if (guarding.shares === 0) return { wrappedRootKey: outcome.blob, shares: { hex: [], base64: [] } };
  return { wrappedRootKey: outcome.blob, ...(await recoveryShares(guarding)) };
}

async function recoveryShares({
  holderKeys,
  ...counts
}: ProtectionSettings): Promise<Pick<ProtectedRootKey, "shares" | "recoveryKey">> {
  const recoveryKey = randomBytes(32);
  const shares = splitKey(recoveryKey, { shares: counts.shares, threshold: counts.threshold });
  try {
    return { shares: await deliverShares(shares, holderKeys), recoveryKey };
  } finally {
    for (const share of shares) share.wipe();
  }
}

function writesOf(
  options: InitializeOptions,
  rootKey: Secret,
  guarded: ProtectedRootKey & { sealType: string },
): Initialization {
  const keyring = new Keyring([{ term: 1, installedAtMs: options.nowMs, key: randomBytes(32) }]);
  const { keys, barrier } = privateBarrier(rootKey, keyring.encode(), NOTHING_STORED);
  try {
    const transaction = new Transaction({ store: NOTHING_STORED, barrier, nowMs: options.nowMs });
    const { shares, threshold } = options.request;
    const config = { type: guarded.sealType, shares, threshold, initialisedAtMs: options.nowMs };
    transaction.putPlain(SEAL_CONFIG_KEY, sealConfigRecord.encode(config));
    transaction.putPlain(ROOT_KEY_KEY, guarded.wrappedRootKey);
    const encoded = keyring.encode();
    transaction.writeUnderRootKey(KEYRING_KEY, encoded);
    encoded.fill(0);
    transaction.write(clusterRecord, CLUSTER_KEY, {
      name: options.clusterName ?? `vault-cluster-${randomBase62(8).toLowerCase()}`,
      id: randomUuid(),
    });
    if (guarded.recoveryKey) transaction.put(RECOVERY_KEY_KEY, guarded.recoveryKey);
    for (const seed of options.seeds) seed(transaction);
    const rootToken = options.seedRootToken(transaction);
    const { writes } = transaction.proposal({ origin: 0, sequence: 0, sentAtMs: 0 });
    return {
      checks: [{ key: SEAL_CONFIG_KEY, version: 0 }],
      writes: [...writes],
      rootToken,
      shares: guarded.shares,
    };
  } finally {
    keys.zero();
    keyring.wipe();
    guarded.recoveryKey?.fill(0);
  }
}

const NOTHING_STORED: KvReader = {
  get: () => undefined,
  keys: async () => [],
  entries: async () => [],
  children: async () => [],
};

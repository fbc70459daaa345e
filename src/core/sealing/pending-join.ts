// A cluster that accepts this node once it has proved access to the seal, by unseal keys or by its configured
// seal. The proof is to decrypt a secret that the cluster has encrypted with the seal.
import type { Secret } from "#lib/base/secret.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import { openAsHolder } from "#seals/holder-secret.ts";
import type { Seal, UnwrapOutcome } from "#seals/seal.ts";
import { withShamirSeal } from "#seals/shamir-seal.ts";
import type { SealConfig } from "./seal-records.ts";

/** Explains why a seal could not decrypt a blob. */
export function describeUnwrapFailure(outcome: Exclude<UnwrapOutcome, { kind: "unwrapped" }>): string {
  switch (outcome.kind) {
    case "other-seal":
      return `created by a ${outcome.type} seal`;
    case "unknown-format":
      return `format version ${outcome.version} is unknown: upgrade this node`;
    default:
      return outcome.reason;
  }
}

export interface SealedSecret {
  /** Clusters of the first release send the wrapped root key itself. */
  kind: "join-secret" | "root-key";
  blob: Uint8Array;
}

/** Decrypts the secret, which the caller must wipe. @throws VaultError: the seal cannot be used now */
type OpenSecret = (sealed: SealedSecret) => Promise<Secret>;

export interface PendingJoin {
  config: SealConfig;
  /** Resolves when the node is accepted. @throws VaultError from `open`, or if no member responded */
  complete(open: OpenSecret): Promise<void>;
}

/** @param seal the configured one, if it unseals automatically */
export async function openBySeal(seal: Seal | undefined, { blob, kind }: SealedSecret): Promise<Secret> {
  const outcome = await seal?.unwrap(blob, kind);
  if (outcome?.kind === "unwrapped") return outcome.secret;
  const reason = outcome ? describeUnwrapFailure(outcome) : "this node has no auto-unseal seal";
  throw new VaultError("upstream_failed", `the seal cannot decrypt the cluster's challenge: ${reason}`);
}

/** `undefined`: this is not the cluster's unseal key. */
export async function openByUnsealKey(
  unsealKey: Secret,
  { blob, kind }: SealedSecret,
): Promise<Secret | undefined> {
  if (kind === "join-secret") return openAsHolder(unsealKey, blob);
  const outcome = await withShamirSeal(unsealKey.reveal(), (seal) => seal.unwrap(blob, kind));
  return outcome.kind === "unwrapped" ? outcome.secret : undefined;
}

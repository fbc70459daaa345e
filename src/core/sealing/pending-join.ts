// A cluster that accepts this node once it has proved access to the seal, by unseal keys or by its configured
// seal. The proof is to decrypt a secret that the cluster has encrypted with the seal.
import type { Secret } from "#lib/base/secret.ts";
import { VaultError } from "#lib/base/vault-error.ts";
import type { Seal, UnwrapOutcome } from "#seals/seal.ts";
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

/** Decrypts the secret, which the caller must wipe. @throws VaultError: the seal cannot be used now */
type OpenSecret = (sealed: Uint8Array) => Promise<Secret>;

export interface PendingJoin {
  config: SealConfig;
  /** Resolves when the node is accepted. @throws VaultError from `open`, or if no member responded */
  complete(open: OpenSecret): Promise<void>;
}

/** @param seal the configured one, if it unseals automatically */
export async function openBySeal(seal: Seal | undefined, sealed: Uint8Array): Promise<Secret> {
  const outcome = await seal?.unwrap(sealed, "join-secret");
  if (outcome?.kind === "unwrapped") return outcome.secret;
  const reason = outcome ? describeUnwrapFailure(outcome) : "this node has no auto-unseal seal";
  throw new VaultError("upstream_failed", `the seal cannot decrypt the cluster's challenge: ${reason}`);
}

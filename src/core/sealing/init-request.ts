// The parameters of sys/init, checked against the kind of seal. Pure.
import { throwInvalid } from "#lib/base/vault-error.ts";
import { countProblem } from "./seal-records.ts";

/** Number of shares of the unseal key (Shamir) or of the recovery key (auto-unseal). */
export interface InitRequest {
  shares: number;
  threshold: number;
  /** Empty, or one for each share, which is encrypted with it. */
  pgpKeys?: readonly string[];
  rootTokenPgpKey?: string;
  /** Also store the root key encrypted with the recovery key. */
  recoveryUnseals?: boolean;
  /** Store the PGP-encrypted recovery keys, as a rekey with `backup` does. */
  backsUpRecoveryKeys?: boolean;
}

export interface InitFields {
  secret_shares?: number;
  secret_threshold?: number;
  recovery_shares?: number;
  recovery_threshold?: number;
  pgp_keys?: readonly string[];
  recovery_pgp_keys?: readonly string[];
  root_token_pgp_key?: string;
  recovery_unseals?: boolean;
}

/** @throws VaultError invalid_request, with Vault's messages */
export function initRequest(
  fields: InitFields,
  { unsealsItself, type }: { unsealsItself: boolean; type: string },
): InitRequest {
  const wrong: readonly (keyof InitFields)[] = unsealsItself
    ? ["secret_shares", "secret_threshold", "pgp_keys"]
    : ["recovery_shares", "recovery_threshold", "recovery_pgp_keys", "recovery_unseals"];
  const given = wrong.filter((name) => isGiven(fields[name]));
  if (given.length > 0) throwInvalid(`parameters ${given.join(",")} not applicable to seal type ${type}`);
  const shares = (unsealsItself ? fields.recovery_shares : fields.secret_shares) ?? 0;
  const threshold = (unsealsItself ? fields.recovery_threshold : fields.secret_threshold) ?? 0;
  const pgpKeys = (unsealsItself ? fields.recovery_pgp_keys : fields.pgp_keys) ?? [];
  if (!unsealsItself || shares !== 0 || threshold !== 0) checkCounts(shares, threshold);
  if (pgpKeys.length > 0 && pgpKeys.length !== shares) {
    throwInvalid(
      "invalid seal configuration: count mismatch between number of provided PGP keys and number of shares",
    );
  }
  const recoveryUnseals = fields.recovery_unseals ?? false;
  if (recoveryUnseals && shares === 0)
    throwInvalid("recovery_unseals requires recovery keys, but recovery_shares is 0");
  return { shares, threshold, pgpKeys, rootTokenPgpKey: fields.root_token_pgp_key ?? "", recoveryUnseals };
}

function checkCounts(shares: number, threshold: number): void {
  const problem = countProblem(shares, threshold);
  if (problem !== undefined) throwInvalid(`invalid seal configuration: ${problem}`);
}

/** Clients send 0 and empty lists for absent parameters. */
function isGiven(value: InitFields[keyof InitFields]): boolean {
  return typeof value === "object" ? value.length > 0 : Boolean(value);
}

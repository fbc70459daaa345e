// The errors that clients get for failed acts. Once the intent is committed, no error may mean "not
// executed", since clients would retry it.
import { VaultError } from "#lib/base/vault-error.ts";
import { RefusedAct } from "#sdk/logical/effects/act.ts";
import { OutsideError, UNSENT_FAILURES } from "#sdk/logical/outside.ts";
import { REFUSALS } from "../model/outside-work.ts";

/** If an engine rejects the request itself, nothing was sent yet. */
export function wasSent(error: unknown): boolean {
  if (error instanceof VaultError) return !REFUSALS.has(error.code);
  return !(error instanceof OutsideError && UNSENT_FAILURES.has(error.failure));
}

/** The reason for clients. Messages of unexpected errors may contain secrets, so they are hidden. */
export function reasonOf(error: unknown): string {
  const isExplained =
    error instanceof RefusedAct || error instanceof OutsideError || error instanceof VaultError;
  return isExplained ? error.message : "internal error";
}

/** @param isTakenBack whether everything was undone */
export function failureOf(error: unknown, isTakenBack: boolean): VaultError {
  if (error instanceof VaultError && (REFUSALS.has(error.code) || error.code === "outcome_unknown"))
    return error;
  const reason = reasonOf(error);
  return isTakenBack
    ? new VaultError("upstream_failed", reason, { cause: error })
    : new VaultError("outcome_unknown", `write outcome unknown: ${reason}`, { cause: error });
}

// The errors that clients get for failed external calls. Once the intent is committed, no error may mean "not
// executed", since clients would retry.
import { VaultError } from "#lib/base/vault-error.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError, UNSENT_FAILURES } from "#sdk/logical/egress.ts";
import { REJECTIONS } from "../model/external-work.ts";

/** If an engine rejects the request itself, nothing was sent yet. */
export function wasSent(error: unknown): boolean {
  if (error instanceof VaultError) return !REJECTIONS.has(error.code);
  return !(error instanceof EgressError && UNSENT_FAILURES.has(error.failure));
}

/** The reason for clients. Messages of unexpected errors may contain secrets, so they are hidden. */
function reasonOf(error: unknown): string {
  const isExplained =
    error instanceof RejectedCallError || error instanceof EgressError || error instanceof VaultError;
  return isExplained ? error.message : "internal error";
}

/** @param isTakenBack whether everything was undone */
export function failureOf(error: unknown, isTakenBack: boolean): VaultError {
  if (error instanceof VaultError && (REJECTIONS.has(error.code) || error.code === "outcome_unknown"))
    return error;
  // Nothing is left of a request that a quota rejected late, so the client may retry it.
  if (isTakenBack && error instanceof VaultError && error.code === "too_many_requests") return error;
  const reason = reasonOf(error);
  return isTakenBack
    ? new VaultError("upstream_failed", reason, { cause: error })
    : new VaultError("outcome_unknown", `write outcome unknown: ${reason}`, { cause: error });
}

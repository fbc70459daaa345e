// Standbys and clients resend a request after "not executed", so one that had an effect must not report that.
// For example, the node may be sealed between the commit and the audit entry of the response.
import { NOT_EXECUTED, VaultError } from "#lib/base/vault-error.ts";
import type { CoreResponse } from "../model/core-response.ts";

/** For errors that a failed proof of leadership may still replace. */
const effectsBefore = new WeakMap<Error, string>();

/** Describes what a failed request has changed. `undefined`: nothing. */
export function effectSoFar(
  { isCharged }: { readonly isCharged?: true },
  result: CoreResponse | undefined,
  error: unknown,
): string | undefined {
  if (result?.isCommitted || result?.isDelegated) return "the request was executed, but its response is lost";
  if (error instanceof VaultError && error.code === "outcome_unknown") return "write outcome unknown";
  if (error instanceof Error && effectsBefore.has(error)) return effectsBefore.get(error);
  return isCharged && "the request was not completed, but it has consumed one use of the token";
}

export function withoutResend(error: unknown, effect: string | undefined): unknown {
  if (!effect || !(error instanceof Error)) return error;
  if (error instanceof VaultError && NOT_EXECUTED.has(error.code))
    return new VaultError("outcome_unknown", `${effect}: ${error.message}`);
  effectsBefore.set(error, effect);
  return error;
}

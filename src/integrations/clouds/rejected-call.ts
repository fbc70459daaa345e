// Translates a cloud's errors for the core and for clients.
import { VaultError } from "#lib/base/vault-error.ts";
import { CredentialError } from "#sdk/framework/secret-location.ts";
import { RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { ServiceRejection } from "./service-call.ts";

/** A call of a cloud failed for a reason that its caller may be told. */
export function isCloudFailure(error: unknown): error is ServiceRejection | EgressError | CredentialError {
  return [ServiceRejection, EgressError, CredentialError].some((kind) => error instanceof kind);
}

/**
 * A rejection or missing credentials mean that nothing changed. An overloaded or failing cloud has decided
 * nothing, so the call is retried later. Other errors pass through.
 * @param what was attempted
 */
export async function explained<T>(what: string, work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof ServiceRejection || error instanceof CredentialError)) throw error;
    const reason = `${what}: ${error.message}`;
    if (error instanceof CredentialError || error.isFinal)
      throw new RejectedCallError("refused", reason, { cause: error });
    throw new EgressError(error.isThrottled ? "busy" : "unusable answer", reason, { cause: error });
  }
}

/** The same, for calls whose rejection means that the client's request is invalid. */
export async function explainedToSender<T>(what: string, work: Promise<T>): Promise<T> {
  try {
    return await explained(what, work);
  } catch (error) {
    throw asInvalid(error);
  }
}

/** Reports the error as status 400, which is not retried. */
export function asInvalid(error: unknown): unknown {
  const { cause } = error as Error;
  const isFinal = error instanceof RejectedCallError && cause instanceof ServiceRejection && cause.isFinal;
  return isFinal ? new VaultError("invalid_request", error.message, { cause }) : error;
}

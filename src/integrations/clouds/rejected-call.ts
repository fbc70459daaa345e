// A cloud's refusals, as the core and clients are to understand them.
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
 * The cloud refuses what it was asked, or there are no credentials for it: nothing changes. A cloud that is
 * overloaded or out of order has decided nothing: it is asked again later. Anything else passes as it is.
 * @param what was tried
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

/** The same where the request itself is wrong when the cloud refuses. */
export async function explainedToSender<T>(what: string, work: Promise<T>): Promise<T> {
  try {
    return await explained(what, work);
  } catch (error) {
    throw asInvalid(error);
  }
}

/** The request itself is wrong, as its message tells the sender: status 400, and nobody sends it again. */
export function asInvalid(error: unknown): unknown {
  const { cause } = error as Error;
  const isFinal = error instanceof RejectedCallError && cause instanceof ServiceRejection && cause.isFinal;
  return isFinal ? new VaultError("invalid_request", error.message, { cause }) : error;
}

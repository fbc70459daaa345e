import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import type { CoreResponse } from "../model/core-response.ts";
import type { Proposer, Try } from "../state/proposer.ts";
import type { Attempt } from "./attempt.ts";

/**
 * Commits the writes of a request. After a conflict, authorization and the handler run again.
 * @returns the response of the attempt that was committed @throws VaultError
 */
export async function commitAttempt(
  proposer: Proposer,
  first: Attempt,
  firstResponse: CoreResponse,
): Promise<CoreResponse> {
  const { request } = first;
  requireAwaited(request);
  let attempt = first;
  const again = async (): Promise<Try<CoreResponse>> => {
    attempt = attempt.retry();
    const result = await attempt.respond();
    requireAwaited(request);
    return { transaction: attempt.transaction, result };
  };
  const committed = await proposer.commitTries(
    { transaction: first.transaction, result: firstResponse },
    again,
  );
  committed.result.isCommitted = committed.version !== undefined;
  return committed.result;
}

// Makes a large response wait for memory before it is audited or encoded.

import { isPromise, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { HUGE_BYTES } from "#lib/base/response-room.ts";
import { requireAwaited } from "#sdk/logical/awaited-request.ts";
import { isReadOperation } from "#sdk/logical/operation.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import { sizeUpTo } from "./json/large-json.ts";

/** A client that gives up loses the result of its write, such as an unwrapped secret. */
const WRITE_WAIT_MS = 2000;

/** The parts of the core's response that decide whether it may wait or fail. */
interface Result {
  readonly response?: Response | undefined;
  readonly newLease?: unknown;
  readonly auth?: unknown;
  readonly hasEffect?: boolean | undefined;
}

/** The response waits with its data. @throws VaultError too_many_requests, for a read without effects */
export function awaitRoom({ responseRoom, operation }: Request, result: Result): MaybePromise<unknown> {
  if (!responseRoom || result.newLease || result.auth) return undefined;
  // After 429, a client would repeat its write, or consume another use of its token.
  const isRead = isReadOperation(operation);
  const mayFail = isRead && !result.hasEffect;
  const granted = responseRoom.grow(responseSize(result.response), isRead ? undefined : WRITE_WAIT_MS);
  return isPromise(granted) && !mayFail ? granted.catch(() => {}) : granted;
}

/** Stops work on a response that no client will read. @throws VaultError, for a read without effects */
export function requireReader(request: Request, { newLease, auth, hasEffect }: Result): void {
  if (isReadOperation(request.operation) && !newLease && !auth && !hasEffect) requireAwaited(request);
}

export function responseSize(response: Response | undefined): number {
  const body = response?.raw?.body;
  return body instanceof Uint8Array ? body.length : sizeUpTo(response?.rawData ?? response?.data, HUGE_BYTES);
}

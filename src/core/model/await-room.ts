// Makes a large response wait for memory before it is audited or encoded.
import { isPromise, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { HUGE_BYTES } from "#lib/base/response-room.ts";
import { sizeUpTo } from "#sdk/framework/json/large-json.ts";
import { isReadOperation } from "#sdk/logical/operation.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { Response } from "#sdk/logical/response.ts";
import type { CoreResponse } from "./core-response.ts";
import { MustWait } from "./must-wait.ts";

/** The response waits with its data. @throws VaultError too_many_requests, only for a read without effects */
export function awaitRoom({ responseRoom, operation }: Request, result: CoreResponse): MaybePromise<unknown> {
  if (!responseRoom || result.newLease || result.auth) return undefined;
  const granted = responseRoom.grow(sizeOf(result.response));
  // After 429, a client would repeat its write, or consume another use of its token.
  const mayFail = isReadOperation(operation) && !result.hasEffect;
  return isPromise(granted) && !mayFail ? granted.catch(() => {}) : granted;
}

/**
 * For reads without effects. One confirmation of leadership releases thousands together, so they wait without
 * their data and run again.
 * @param response absent: the handler has not run yet @throws MustWait
 */
export function requireRoom({ responseRoom }: Request, response?: Response): void {
  const wait = responseRoom?.turnFor(response ? sizeOf(response) : 0);
  if (wait) throw new NoRoomYet(wait);
}

class NoRoomYet extends MustWait {
  readonly finished: () => Promise<unknown>;

  constructor(wait: () => Promise<unknown>) {
    super("not_executed", "not executed: the response is waiting for memory");
    this.finished = wait;
  }
}

function sizeOf(response: Response | undefined): number {
  const body = response?.raw?.body;
  return body instanceof Uint8Array ? body.length : sizeUpTo(response?.rawData ?? response?.data, HUGE_BYTES);
}

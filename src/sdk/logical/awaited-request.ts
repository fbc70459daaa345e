// A request may wait in several queues. When its client was told that it timed out, it must not be executed
// later, perhaps over a newer write. Every step that begins work therefore checks this first.
import { VaultError } from "#lib/base/vault-error.ts";
import type { Request } from "./request.ts";

export type Waiting = Pick<Request, "remainingMs">;

/** Whether the client is still waiting for the response. */
export function isAwaited({ remainingMs }: Waiting): boolean {
  return remainingMs === undefined || remainingMs() > 0;
}

/** @throws VaultError not_executed if the client has stopped waiting */
export function requireAwaited(request: Waiting): void {
  if (isAwaited(request)) return;
  throw new VaultError("not_executed", "not executed: the client is no longer waiting");
}

// Callers cannot approve their own requests, either with their own token or with one that they created.
import type { SubRequests } from "#sdk/logical/sub-requests.ts";
import { MAX_ORIGIN, type TokenCreator } from "#sdk/logical/token-origin.ts";

/** Whether the caller's token matches, or may descend from a token that does. */
export function isCreatedBy(own: SubRequests, matches: (token: TokenCreator) => boolean): boolean {
  const origin = own.origin();
  return origin.length > MAX_ORIGIN || origin.some(matches);
}

// The tokens from which a token descends. An orphan stores them, since it has no parent to follow, so that
// users cannot approve their own requests with a token that they created.
import { ROOT_POLICY } from "#sdk/logical/policy-names.ts";
import { MAX_ORIGIN, ROOT_CREATOR, type TokenCreator } from "#sdk/logical/token-origin.ts";
import type { TokenEntry } from "../state/token-entry.ts";

/** `token` and its creators, nearest first. The list is cut after one more than `MAX_ORIGIN`. */
export function originOf(
  token: TokenEntry,
  byName: (name: string) => TokenEntry | undefined,
): readonly TokenCreator[] {
  const origin: TokenCreator[] = [];
  for (let entry: TokenEntry | undefined = token; entry && origin.length <= MAX_ORIGIN;) {
    const entityId = entry.entityId || (entry.policies.includes(ROOT_POLICY) ? ROOT_CREATOR : "");
    origin.push({ accessor: entry.accessor, entityId }, ...(entry.origin ?? []));
    entry = entry.parent === undefined ? undefined : byName(entry.parent);
  }
  return origin.slice(0, MAX_ORIGIN + 1);
}

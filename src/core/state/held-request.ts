// A request that waits for the approvals of a control group. It belongs to a wrapping token, and is deleted
// with it.
import type { Operation } from "#sdk/logical/operation.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import type { TokenCreator } from "#sdk/logical/token-origin.ts";
import { storageKey } from "#storage/key-areas.ts";
import type { TokenEntry } from "./token-entry.ts";

/** The only policy of such a token. */
export const CONTROL_GROUP_POLICY = "control-group";

export interface Approval {
  readonly entityId: string;
  /** The approver's token and those from which it descends. */
  readonly origin: readonly TokenCreator[];
}

/** Without the parameters, which are in the token's cubbyhole. */
export interface HeldRequest {
  /** Of the wrapping token. */
  readonly accessor: string;
  /** As policies saw it. */
  readonly operation: Operation;
  readonly path: string;
  /** As in the request, for a write with a query. */
  readonly target?: string;
  readonly wrapTtlSeconds?: number;
  /** The requester's token. A service token is read again before each use. */
  readonly requester: TokenEntry;
  readonly remoteAddress: string;
  readonly origin: readonly TokenCreator[];
  readonly approvals: readonly Approval[];
}

export const heldRequestRecord = jsonRecord<HeldRequest>("held-request", 1);

/** @param requester names the user, so that their requests can be counted; absent: those of all users */
export function heldRequestsPrefix(namespace: string, requester?: string): string {
  return storageKey("factor", namespace, `control-group/${requester === undefined ? "" : `${requester}/`}`);
}

/** `undefined`: the token holds no request. */
export function heldRequestKey({ policies, namespace, metadata, name }: TokenEntry): string | undefined {
  if (policies[0] !== CONTROL_GROUP_POLICY) return undefined;
  return heldRequestsPrefix(namespace, metadata?.requester ?? "") + name;
}

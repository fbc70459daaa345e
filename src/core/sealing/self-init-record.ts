// The progress of a self-initialization. The record is one of the cluster's first, and is deleted after the
// root token has been revoked. While it exists, the cluster is not ready.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { KvReader } from "#storage/kv-store.ts";

export interface FinishedRequest {
  readonly name: string;
  /** Of the evaluated request, so that it runs again after an operator has changed it. */
  readonly digest: string;
  /** Kept only if a later request refers to it. */
  readonly response?: JsonObject;
}

export interface SelfInitProgress {
  readonly rootToken: string;
  readonly finished: readonly FinishedRequest[];
  /** In development mode, users log in with it. */
  readonly keepsRootToken?: true;
  /** All requests have run. The root token may already be revoked. */
  readonly isRevoking?: true;
}

export const SELF_INIT_KEY = clusterKey("core", "self-init");
export const selfInitRecord = jsonRecord<SelfInitProgress>("self-init", 1);

export const SELF_INIT_PENDING = "self-initialization has not finished: see the log of the active node";

/** Works on a sealed node too. */
export function isSelfInitPending(store: Pick<KvReader, "get">): boolean {
  return store.get(SELF_INIT_KEY) !== undefined;
}

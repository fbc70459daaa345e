// Background work in external systems is stored as keys, which form one time-ordered queue for each
// connection. A new leader has nothing to load, and waiting work causes no writes.
import { type ErrorCode, VaultError } from "#lib/base/vault-error.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import type { Connection } from "#sdk/logical/effects/intent.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey, type KeyArea, storageKey } from "#storage/key-areas.ts";
import type { Transaction } from "../state/transaction.ts";
import type { OpenMount } from "./route.ts";

const TIME_DIGITS = 14;

type WorkKind =
  | "lease"
  | "credential"
  /** Retries all work that the external system has rejected. */
  | "retry";

export interface ExternalWork {
  namespace: string;
  accessor: string;
  connection: string;
  /** Log time. */
  atMs: number;
  kind: WorkKind;
  id: string;
}

/** Records that only mark that their key exists. */
export const markRecord = jsonRecord<Record<string, never>>("lease-index", 1);

/** Covers all namespaces. */
export const EXTERNAL_WORK_PREFIX = "outside/" satisfies `${KeyArea}/`;

export function workPrefix(namespace: string): string {
  return storageKey("outside", namespace, "work/");
}

export function queuePrefix({
  namespace,
  accessor,
  connection,
}: Pick<ExternalWork, "namespace" | "accessor" | "connection">): string {
  return `${workPrefix(namespace)}${accessor}/${encodeURIComponent(connection)}/`;
}

export function workKey({ atMs, kind, id, ...queue }: ExternalWork): string {
  return `${queuePrefix(queue)}${String(atMs).padStart(TIME_DIGITS, "0")}/${kind}/${id}`;
}

/** `outside/<namespace>/work/<mount>/<connection>/<time>/<kind>/<id>` */
export function parseWorkKey(key: string): ExternalWork {
  const [namespace = "", , accessor = "", connection = "", time, kind, ...id] = key
    .slice(EXTERNAL_WORK_PREFIX.length)
    .split("/");
  return {
    namespace,
    accessor,
    connection: decodeURIComponent(connection),
    atMs: Number(time),
    kind: kind as WorkKind,
    id: id.join("/"),
  };
}

/** Tasks of a group, such as the leases of one role, tend to be slow together. */
export function groupOf({ kind, id }: ExternalWork): string {
  return `${kind}/${id.slice(0, id.lastIndexOf("/") + 1)}`;
}

/** Written with work that is due immediately, so that the leader starts it without delay. */
export const WORK_GENERATION_KEY = clusterKey("guard", "outside-work");

/** For each request that queues such work during a pause. */
export const PAUSED_WARNING =
  "Background work is paused, so expired and revoked credentials in external systems keep working, and no password rotates.";

export function bumpWorkGeneration(transaction: Transaction): void {
  transaction.write(markRecord, WORK_GENERATION_KEY, {});
}

/** Retries all work for a connection immediately, even after a rejection or a timeout. */
export function retryRejected(
  transaction: Transaction,
  queue: Pick<ExternalWork, "namespace" | "accessor" | "connection">,
): void {
  // Time 0 puts it first in the queue, like forced work, and bypasses the backoff.
  const work = { ...queue, atMs: 0, kind: "retry", id: "refused" } as const;
  transaction.write(markRecord, workKey(work), {});
  bumpWorkGeneration(transaction);
}

const MAX_SERVERS = 10_000;

/** The connections that have work, due or not. */
export async function* waitingServers(
  transaction: Transaction,
  namespace: string,
): AsyncIterable<Pick<ExternalWork, "namespace" | "accessor" | "connection">> {
  const all = workPrefix(namespace);
  for (const mount of await transaction.children(all, { limit: MAX_SERVERS })) {
    for (const server of await transaction.children(all + mount, { limit: MAX_SERVERS })) {
      const { accessor, connection } = parseWorkKey(all + mount + server);
      yield { namespace, accessor, connection };
    }
  }
}

/** The timeout of an external call. It starts once the call has a slot. */
export const EXTERNAL_CALL_MS = 30_000;
/** For an operator's statements, and replication. It must end before the second check for a late account. */
export const SLOW_CREATION_MS = 90_000;
export const SLOW_REVOCATION_MS = 300_000;
/** After this time a call counts as abandoned: a healthy leader would have committed its outcome. */
export const ABANDONED_AFTER_MS = EXTERNAL_CALL_MS + 10_000;
/** How long after a call its statement may still reach the external system, since machines can pause. */
export const LATE_MS = 60_000;

export interface ExternalCallConditions {
  /** For metrics: what is done to an account. Absent: not counted. */
  readonly purpose?: "create" | "renew" | "change" | "revoke";
  /** Milliseconds that the client still waits. Absent: no client is waiting. */
  readonly clientWaitsMs?: (() => number) | undefined;
  /** Default: `EXTERNAL_CALL_MS`. */
  readonly timeoutMs?: number;
  /** For a call that may be slow: its `groupOf`. Such calls leave slots for other groups and for clients. */
  readonly slowGroup?: string;
  /** Calls with the same turn run one at a time. Not for slow calls. */
  readonly turn?: string | undefined;
  /** Ends a slow call, so that a shutdown does not wait for it. */
  readonly stopped?: AbortSignal | undefined;
  /** Continues after this node stops leading, to drop an account that it has just created. */
  readonly isCleanup?: boolean;
}

/** Errors in the request or the configuration. All other codes mean that this node cannot continue. */
export const REJECTIONS: ReadonlySet<ErrorCode> = new Set([
  "invalid_request",
  "permission_denied",
  "not_found",
  "too_large",
]);

/**
 * Why the external system or the engine rejected a task. The message contains no secret.
 * @throws `error` itself if the system did not respond, or this node cannot continue
 */
export function rejectionIn(error: unknown): string {
  const isRejected = error instanceof VaultError && REJECTIONS.has(error.code);
  if (error instanceof RejectedCallError || isRejected) return error.message;
  if (error instanceof VaultError || error instanceof EgressError) throw error;
  // The message of an unexpected error may contain anything.
  return "internal error";
}

/** Runs external calls, with a concurrency limit for each connection. */
export interface ExternalCallRunner {
  /** @throws EgressError on timeout, and whatever `work` throws */
  run<T>(
    mount: OpenMount,
    where: Connection,
    work: (externalCall: ExternalCall) => Promise<T>,
    conditions?: ExternalCallConditions,
  ): Promise<T>;
  /** Why changes in external systems are on hold, or `undefined`. */
  holdReason(): string | undefined;
}

export interface ExternalWorker {
  readonly kind: WorkKind;
  /** Removes the work's key, or moves it to a later time. @throws if the system does not respond */
  perform(work: ExternalWork, stopped?: AbortSignal): Promise<void>;
  /** Does the part that cannot wait, while the work is queued behind slow work. Safe to repeat. */
  anticipate?(work: ExternalWork): Promise<void>;
  /** Called on a new leader for work that is due soon, which its predecessor may have begun. */
  takeOver?(work: ExternalWork): Promise<void>;
  /** Called when the system does not respond. Drops the work if an operator forced it. */
  abandon?(work: ExternalWork, reason: string): Promise<void>;
}

/** Finds a mount by its accessor, also one that is being disabled or moved. */
export type FindMountOf = (
  transaction: Transaction,
  namespace: string,
  accessor: string,
) => OpenMount | undefined;

/** Thrown while committing an outcome if the data behind the external call has changed. Repeats the call. */
export class RetryExternalCall extends Error {}

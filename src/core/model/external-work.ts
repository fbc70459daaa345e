// Work on other servers, as keys: `outside/<namespace>/work/<mount>/<connection>/<time>/<kind>/<id>`. So each
// server has a queue by time, new leaders have nothing to load, and waiting work causes no writes.
import { type ErrorCode, VaultError } from "#lib/base/vault-error.ts";
import { type ExternalCall, RejectedCallError } from "#sdk/logical/effects/external-call.ts";
import type { Connection } from "#sdk/logical/effects/intent.ts";
import { EgressError } from "#sdk/logical/egress.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey, type KeyArea, storageKey } from "#storage/key-areas.ts";
import type { Transaction } from "../state/transaction.ts";
import type { OpenMount } from "./route.ts";

const TIME_DIGITS = 14;

export type WorkKind =
  | "lease"
  | "credential"
  /** Work of any kind that the server has refused before. */
  | "retry";

export interface ExternalWork {
  namespace: string;
  /** Accessor of the mount. */
  accessor: string;
  connection: string;
  /** Log time. */
  atMs: number;
  kind: WorkKind;
  id: string;
}

/** Records that only mark that their key exists. */
export const markRecord = jsonRecord<Record<string, never>>("lease-index", 1);

/** Of the records of all namespaces. */
export const EXTERNAL_WORK_PREFIX = "outside/" satisfies `${KeyArea}/`;

export function workPrefix(namespace: string): string {
  return storageKey("outside", namespace, "work/");
}

/** Prefix of all work for one server. */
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

/** Written with work that is due immediately, so that the leader starts it without delay. */
export const WORK_GENERATION_KEY = clusterKey("guard", "outside-work");

export function bumpWorkGeneration(transaction: Transaction): void {
  transaction.write(markRecord, WORK_GENERATION_KEY, {});
}

/** Retries all work for a server immediately, even if the server refused it before or did not answer. */
export function retryRejected(
  transaction: Transaction,
  queue: Pick<ExternalWork, "namespace" | "accessor" | "connection">,
): void {
  // First in the queue, like forced work, so it does not wait for the end of a pause.
  const work = { ...queue, atMs: 0, kind: "retry", id: "refused" } as const;
  transaction.write(markRecord, workKey(work), {});
  bumpWorkGeneration(transaction);
}

const MAX_SERVERS = 10_000;

/** The servers for which there is work, due or not. */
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

/** How long one act may take. */
export const EXTERNAL_CALL_MS = 30_000;
/** After this time an act counts as abandoned: its leader would have settled it. */
export const ABANDONED_AFTER_MS = EXTERNAL_CALL_MS + 10_000;
/** How long after the end of an act its statement may still reach the server, since machines can pause. */
export const LATE_MS = 60_000;

export interface ExternalCallConditions {
  /** For metrics: what is done to an account. Absent: not counted. */
  readonly purpose?: "create" | "renew" | "change" | "revoke";
  /** Milliseconds that the client still waits. Absent: no client does. */
  readonly clientWaitsMs?: (() => number) | undefined;
  /** Continues after this node stops leading, to drop an account that it has just created. */
  readonly isCleanup?: boolean;
}

/** What is wrong with the request or the settings. All other errors say that this node cannot go on. */
export const REJECTIONS: ReadonlySet<ErrorCode> = new Set([
  "invalid_request",
  "permission_denied",
  "not_found",
  "too_large",
]);

/**
 * Why the server or its engine has refused a task. The message contains no secret.
 * @throws `error` itself when the server has not answered, or this node cannot go on
 */
export function rejectionIn(error: unknown): string {
  const isRejected = error instanceof VaultError && REJECTIONS.has(error.code);
  if (error instanceof RejectedCallError || isRejected) return error.message;
  if (error instanceof VaultError || error instanceof EgressError) throw error;
  // The message of an unexpected error may contain anything.
  return "internal error";
}

/** Runs work on other servers, few at a time for each. */
export interface ExternalCallRunner {
  /** @throws EgressError when there was no answer in time, and whatever `work` throws */
  run<T>(
    mount: OpenMount,
    where: Connection,
    work: (externalCall: ExternalCall) => Promise<T>,
    conditions?: ExternalCallConditions,
  ): Promise<T>;
  /** Why changes on other servers are on hold. `undefined`: they are not. */
  holdReason(): string | undefined;
}

/** Does one kind of work. */
export interface ExternalWorker {
  readonly kind: WorkKind;
  /** Removes the work's key, or moves it to a later time. @throws when the server has not answered */
  perform(work: ExternalWork): Promise<void>;
  /** Called when the server does not answer. Drops the work if an operator forced its end. */
  abandon(work: ExternalWork, reason: string): Promise<void>;
}

/** Finds a mount by its accessor, also one that is being disabled or moved. */
export type FindMountOf = (
  transaction: Transaction,
  namespace: string,
  accessor: string,
) => OpenMount | undefined;

/** Thrown while an act is settled, if the data it was based on has changed: the act is repeated. */
export class RetryExternalCall extends Error {}

// The record of a durable job: work that needs more than one log entry. Any later leader continues it.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { Transaction } from "./transaction.ts";

export interface JobEntry<S extends JsonObject = JsonObject> {
  /** The name of the JobKind that continues it. */
  kind: string;
  /** Where the next step begins. */
  state: S;
  startedAtMs: number;
  /** Number of committed steps. */
  steps: number;
}

export const jobRecord = jsonRecord<JobEntry>("job", 1);

export const JOB_PREFIX = clusterKey("job", "");

/** @param id the same for the same work, so that it is not recorded twice */
export function jobKey(id: string): string {
  return JOB_PREFIX + id;
}

interface NewRecord {
  readonly id: string;
  readonly kind: string;
  readonly state: JsonObject;
}

/** @returns false: the same work is recorded already */
export function recordJob(transaction: Transaction, { id, kind, state }: NewRecord): boolean {
  const key = jobKey(id);
  if (transaction.read(jobRecord, key)) return false;
  transaction.write(jobRecord, key, { kind, state, startedAtMs: transaction.nowMs, steps: 0 });
  return true;
}

/** A step cannot continue yet, as when another server has not answered. Its writes are discarded. */
export class JobPostponed extends Error {}

/** Continues one kind of recorded work. */
export interface JobKind<S extends JsonObject = JsonObject> {
  readonly name: string;
  /**
   * One bounded piece of work. Its writes and the next state are one proposal, committed once. It may run
   * several times before, so a change on another server must be recorded in an earlier step.
   * @returns where the next step begins; `undefined`: the job is done
   */
  step(job: JobEntry<S>, transaction: Transaction): MaybePromise<S | undefined>;
}

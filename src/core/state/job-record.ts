// The record of a durable job: work that needs more than one log entry. Any later leader continues it.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import { jsonRecord } from "#sdk/logical/record.ts";
import { clusterKey } from "#storage/key-areas.ts";
import type { Transaction } from "./transaction.ts";

export interface JobEntry<S extends JsonObject = JsonObject> {
  /** The name of the JobKind that continues it. */
  kind: string;
  state: S;
  startedAtMs: number;
  steps: number;
}

export const jobRecord = jsonRecord<JobEntry>("job", 1);

export const JOB_PREFIX = clusterKey("job", "");

/** @param id deterministic, so that the same work is not recorded twice */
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

/** A step must wait, for example for an external system. Its writes are discarded. */
export class JobPostponed extends Error {}

export interface JobKind<S extends JsonObject = JsonObject> {
  readonly name: string;
  /**
   * Does a bounded amount of work, whose writes commit together with the next state. A step may run several
   * times but commits once, so an earlier step must record any change to an external system.
   * @returns where the next step begins; `undefined`: the job is done
   */
  step(job: JobEntry<S>, transaction: Transaction): MaybePromise<S | undefined>;
}

// Durable jobs of engines. Each belongs to a mount, and is dropped with it. Handlers and periodic tasks start
// them; `MountJobs` continues them.
import type { JsonObject } from "#lib/base/json/raw-json.ts";
import { recordJob } from "./job-record.ts";
import type { Transaction } from "./transaction.ts";

export const MOUNT_JOB = "mount-job";

export interface MountJobState extends JsonObject {
  readonly namespace: string;
  /** Identifies the mount even after a move. */
  readonly accessor: string;
  /** The name of the `EngineJob`. */
  readonly name: string;
  readonly state: JsonObject;
}

type JobOwner = Pick<MountJobState, "namespace" | "accessor">;

/** A mount has at most one job of each name. @returns false: it is already running */
export function beginMountJob(
  transaction: Transaction,
  { namespace, accessor }: JobOwner,
  name: string,
  state: JsonObject,
): boolean {
  const job: MountJobState = { namespace, accessor, name, state };
  return recordJob(transaction, { id: `${accessor}-${name}`, kind: MOUNT_JOB, state: job });
}

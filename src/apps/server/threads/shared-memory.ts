// The memory that all threads of a node share. The main thread allocates it and passes it to each worker.

import { CrashReports } from "#cluster/forwarding/crash-reports.ts";
import { DescriptorSink } from "#core/audit/devices/descriptor-sink.ts";
import { FileRotation } from "#core/audit/devices/file-rotation.ts";
import { KEY_MEMORY_BYTES } from "#core/barrier/key-memory.ts";
import { ConnectionSlots } from "#core/effects/connection-slots.ts";
import { RunningWork } from "#core/jobs/running-work.ts";
import { WorkReports } from "#core/jobs/work-report.ts";
import { RequestCounters } from "#core/quotas/request-counters.ts";
import { ENCRYPTION_COUNTER_BYTES } from "#core/sealing/encryption-counter.ts";
import { SharedSlots } from "#lib/base/shared-slots.ts";
import { BodyBudget } from "#lib/http/body-budget.ts";
import { LOG_FILE_BYTES } from "#lib/logging/log-file.ts";
import { MemoryBudget } from "#lib/queues/memory-budget.ts";
import { KeyWorkQueue } from "#sdk/framework/key-work-queue.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { CHANGE_RING_BYTES } from "#storage/shared/change-ring.ts";
import { EVENT_RING_BYTES } from "#storage/shared/event-ring.ts";
import { NODE_STATUS_BYTES } from "#storage/shared/node-status.ts";
import { RECEIPT_RING_BYTES } from "#storage/shared/receipts.ts";
import { LOG_LEVELS_BYTES } from "../logging/log-levels.ts";
import { StartedThreads } from "./started-threads.ts";
import { THREAD_LIVENESS_BYTES } from "./thread-liveness.ts";

export type SharedMemory = Readonly<ReturnType<typeof createSharedMemory>>;

export function createSharedMemory({ cryptoSlots = 1, keyGenerationSlots = 1 } = {}) {
  return {
    status: new SharedArrayBuffer(NODE_STATUS_BYTES),
    keys: new SharedArrayBuffer(KEY_MEMORY_BYTES),
    changes: new SharedArrayBuffer(CHANGE_RING_BYTES),
    /** Coordinates the state store's readers with its writer. */
    state: LevelStore.memory(),
    /** The newest events for subscribers. */
    events: new SharedArrayBuffer(EVENT_RING_BYTES),
    /** The outcomes of the latest requests that this node forwarded. */
    receipts: new SharedArrayBuffer(RECEIPT_RING_BYTES),
    /** The nodes that have exited because of their own error. */
    crashes: CrashReports.memory(),
    /** The background work that runs on this node. */
    runningWork: RunningWork.memory(),
    /** The background work that ran on a leader that has crashed. */
    workReport: WorkReports.memory(),
    /** Log levels by logger, and the levels that monitors listen to. */
    logLevels: new SharedArrayBuffer(LOG_LEVELS_BYTES),
    /** The number of the log file in use, which rotation increases. */
    logFile: new SharedArrayBuffer(LOG_FILE_BYTES),
    /** How many records the barrier has encrypted: an EncryptionCounter. */
    encryptions: new SharedArrayBuffer(ENCRYPTION_COUNTER_BYTES),
    startedThreads: StartedThreads.memory(),
    /** A counter for each request thread (thread-liveness.ts). */
    liveness: new SharedArrayBuffer(THREAD_LIVENESS_BYTES),
    /** Limits how many password hashes run at once. */
    passwordSlots: SharedSlots.forSlots(cryptoSlots),
    /** The same for slower hashes, which were imported from other systems. */
    slowPasswordSlots: SharedSlots.forSlots(1),
    /** Limits how many slow operations with private keys run at once. */
    keyWorkSlots: KeyWorkQueue.slotsFor(cryptoSlots, keyGenerationSlots),
    /** Limits concurrent external calls to each external system. */
    connectionSlots: ConnectionSlots.memory(),
    /** The memory of waiting and running requests. */
    requests: MemoryBudget.memory(),
    /** The memory budget of large bodies: a BodyBudget. */
    bodies: BodyBudget.memory(),
    /** The budget for clients without a token. */
    anonymousBodies: BodyBudget.memory(),
    /** The budget for bodies that other nodes forward. */
    forwardedBodies: BodyBudget.memory(),
    /** Counts requests by client. */
    requestCounters: RequestCounters.memory(),
    /** Which request thread writes audit entries to standard output. */
    stdoutTurns: DescriptorSink.makeTurns(),
    stderrTurns: DescriptorSink.makeTurns(),
    auditRotationLock: FileRotation.makeLock(),
  };
}

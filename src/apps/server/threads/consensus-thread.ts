// Entry point of the consensus thread: Raft, the state machine and the leader's checks.
import { flushCompileCache } from "node:module";
import { parentPort, workerData } from "node:worker_threads";
import { rejectCodeFromStrings } from "#lib/base/reject-code-from-strings.ts";
import { LostEntriesError } from "#raft/core/raft-log.ts";
import { ConsensusServer } from "../consensus/consensus-server.ts";
import { openLog } from "../logging/start-logging.ts";
import type { ConsensusThreadData } from "../main/thread-data.ts";
import { ConsensusTelemetry } from "../observability/threads/consensus-telemetry.ts";
import { systemClock } from "../system-clock.ts";
import { collectWhenIdle } from "./idle-collection.ts";
import { failureOf, haltThread, type ThreadFailure } from "./thread-failure.ts";

/** The main thread closes this thread last, when no other thread reads the state. */
let isClosing = false;

/** An exit would also free LevelDB's block cache, and the others would crash before the error is printed. */
function fail(error: unknown): void {
  if (isClosing) throw error;
  haltThread(describe(error));
}

/** Replaces the stack trace by advice for the operator where possible. */
function describe(error: unknown): ThreadFailure {
  if (!(error instanceof LostEntriesError)) return failureOf(error);
  const { promised, lastIndex, isLaterTerm } = error;
  const where = isLaterTerm ? `${promised} of a later term` : promised;
  const message = `this node's log ends at entry ${lastIndex}, but it has acknowledged entries up to ${where}: its data is an older copy, its disk has lost writes, or another process ran as this member on a copy of its data directory. It must not rejoin with this data. Move ${data.dataDirectory} away and start the node with an empty one: it joins again and replaces its former record`;
  return { message, stack: message };
}

rejectCodeFromStrings();
const data = workerData as ConsensusThreadData;
const logger = openLog(data.log, data.memory);
const telemetry = new ConsensusTelemetry({
  port: data.telemetryPort,
  clock: systemClock,
  logger,
  maxMounts: data.maxMounts,
});
const server = new ConsensusServer({
  data,
  logger: logger.named(data.sharedStore === undefined ? "raft" : "storage"),
  telemetry,
  fail,
});
parentPort?.on("message", async () => {
  isClosing = true;
  await server.close();
  parentPort?.close();
});
await server.start();
process.on("uncaughtException", (error) => server.failed(error));
collectWhenIdle();
parentPort?.postMessage("ready");
flushCompileCache();

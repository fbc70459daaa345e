// Receives a whole state from a member into a separate store, and verifies its hash before it is used.
import { type DialOptions, type DialTarget, dialPinned } from "#cluster/membership/network/pinned-dial.ts";
import { messagesOf } from "#cluster/membership/network/streamed-call.ts";
import type { Snapshot } from "#raft/core/log-storage.ts";
import type { StateWrite } from "#storage/state/applied-state.ts";
import {
  decodePart,
  encodePull,
  type ReceivedPart,
  StatePartError,
  type StateRequest,
} from "./state-codec.ts";
import { STATE_PULL_PATH } from "./state-service.ts";
import { StateVerifier } from "./state-verifier.ts";

export interface StateSink {
  write(batch: readonly StateWrite[]): Promise<void>;
}

export interface StatePullOptions {
  readonly target: DialTarget;
  readonly question: StateRequest;
  readonly dial: DialOptions;
  /** Default: `dialPinned`. */
  readonly connect?: typeof dialPinned;
  /** Added to the timeout for each part. */
  readonly slackMs?: number;
  readonly sink: StateSink;
  readonly signal: AbortSignal;
}

/** One record of the largest size, with room around it. */
const MAX_PART_BYTES = 16 * 1024 * 1024;
/** The transfer is aborted after this long without a part. */
const SILENCE_MS = 15_000;

/**
 * @returns the state's snapshot metadata, once all records are in the sink
 * @throws DialError, StatePartError when the state is incomplete or invalid
 */
export async function pullState(options: StatePullOptions): Promise<Snapshot> {
  const verifier = new StateVerifier();
  for await (const part of partsOf(options)) {
    const writes = verifier.take(part);
    if (writes.length > 0) await options.sink.write(writes);
  }
  const snapshot = verifier.verified();
  if (snapshot.index < options.question.atLeast)
    throw new StatePartError("it is older than the requested index");
  return snapshot;
}

async function* partsOf(options: StatePullOptions): AsyncIterable<ReceivedPart> {
  const { target, question, dial, signal, connect = dialPinned, slackMs = 0 } = options;
  const messages = messagesOf({
    socket: await connect(target, dial),
    path: STATE_PULL_PATH,
    request: encodePull(question),
    maxMessageBytes: MAX_PART_BYTES,
    silenceMs: SILENCE_MS + slackMs,
    signal,
    errorOf: (reason) => new StatePartError(reason),
  });
  for await (const bytes of messages) yield decodePart(bytes);
}

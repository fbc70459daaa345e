// Receives a whole state from a member into a separate store, and verifies its hash before it is used.
import { type DialOptions, type DialTarget, dialPinned } from "#cluster/membership/network/pinned-dial.ts";
import type { Snapshot } from "#raft/core/log-storage.ts";
import { GRPC_OK, GrpcSession } from "#raft/grpc/wire/grpc-session.ts";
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
  const socket = await connect(target, dial);
  const parts: ReceivedPart[] = [];
  let failure: Error | undefined;
  let isOver = false;
  let wake: () => void = () => {};
  const session = new GrpcSession({ socket, maxMessageBytes: MAX_PART_BYTES, onClose: () => over() });
  const over = (error?: Error): void => {
    failure ??= error;
    isOver = true;
    wake();
    session.destroy();
  };
  const abort = (): void => over(new StatePartError("it was canceled"));
  signal.addEventListener("abort", abort);
  const call = session.call(STATE_PULL_PATH, {
    onMessage: (bytes) => {
      try {
        parts.push(decodePart(bytes));
      } catch (error) {
        over(error as Error);
      }
      call.pause();
      wake();
    },
    onEnd: ({ code, message }) => over(code === GRPC_OK ? undefined : new StatePartError(message)),
  });
  call.send(encodePull(question));
  call.end();
  try {
    for (;;) {
      const part = parts.shift();
      if (part !== undefined) yield part;
      else if (failure !== undefined) throw failure;
      else if (isOver) return;
      else {
        call.resume();
        await woken(SILENCE_MS + slackMs, (resolve) => {
          wake = resolve;
        });
      }
    }
  } finally {
    signal.removeEventListener("abort", abort);
    session.destroy();
  }
}

function woken(timeoutMs: number, register: (resolve: () => void) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    const late = setTimeout(() => reject(new StatePartError("the sender stopped sending")), timeoutMs);
    register(() => {
      clearTimeout(late);
      resolve();
    });
  });
}

// Sends a point-in-time copy of the state to a member that lags too far behind for the log, in small parts
// and no faster than the member reads.
import { type Server, type ServerWritableStream, type ServiceDefinition, status } from "@grpc/grpc-js";
import type { Snapshot } from "#raft/core/log-storage.ts";
import { byteMethod, rejectCall } from "#raft/grpc/byte-methods.ts";
import { callerOf } from "#raft/grpc/caller.ts";
import type { RawRecord } from "#storage/state/applied-state.ts";
import { decodePull, encodeEnd, encodeHeader, encodeRecords, type StateRequest } from "./state-codec.ts";

export interface FrozenState extends AsyncDisposable {
  readonly snapshot: Snapshot;
  pages(): AsyncIterable<readonly RawRecord[]>;
}

export interface StateServiceOptions {
  /** The current state; `undefined` when this node cannot provide it. */
  readonly freeze: () => Promise<FrozenState | undefined>;
  /** Whether the request is for this node's cluster. */
  readonly isOurs: (question: StateRequest) => boolean;
  /** Parts are on their way to `member`. */
  readonly active: (member: number) => void;
}

export const STATE_PULL_PATH = "/coffer.cluster.v1.State/Pull";
/** Concurrent transfers. Each can saturate a disk and a network link. */
const MAX_TRANSFERS = 4;
const LOOK_MS = 500;
/** A download that sends nothing for this long is aborted, since the member may have died silently. */
const STALLED_MS = 120_000;

type Call = ServerWritableStream<Buffer, Buffer>;

export class StateService {
  readonly #options: StateServiceOptions;
  #underWay = 0;

  constructor(options: StateServiceOptions) {
    this.#options = options;
  }

  addTo(server: Server): void {
    server.addService(DEFINITION, { pull: (call: Call) => void this.#pull(call) });
  }

  async #pull(call: Call): Promise<void> {
    const member = callerOf(call.metadata)?.member;
    const question = decodePull(call.request);
    if (member === undefined) return rejectCall(call, status.PERMISSION_DENIED, "for members only");
    if (question === undefined)
      return rejectCall(call, status.INVALID_ARGUMENT, "this is not a valid request");
    if (!this.#options.isOurs(question)) {
      return rejectCall(call, status.FAILED_PRECONDITION, "this is a member of another cluster");
    }
    if (this.#underWay >= MAX_TRANSFERS)
      return rejectCall(call, status.RESOURCE_EXHAUSTED, "too many nodes are already downloading");
    this.#underWay++;
    const download = new Download(call, () => this.#options.active(member));
    try {
      await this.#send(call, question, download);
    } catch (error) {
      rejectCall(call, status.INTERNAL, (error as Error).message);
    } finally {
      download.end();
      this.#underWay--;
    }
  }

  async #send(call: Call, { atLeast }: StateRequest, download: Download): Promise<void> {
    await using state = await this.#options.freeze();
    if (state === undefined)
      return rejectCall(call, status.UNAVAILABLE, "the state is not complete at the moment");
    if (state.snapshot.index < atLeast)
      return rejectCall(call, status.UNAVAILABLE, "the state does not reach that index");
    await download.write(encodeHeader(state.snapshot));
    let records = 0;
    for await (const page of state.pages()) {
      if (download.isOver) return;
      records += page.length;
      await download.write(encodeRecords(page));
    }
    await download.write(encodeEnd(records));
    if (!download.isOver) call.end();
  }
}

/**
 * The transfer to one member. Only parts that leave this node count as activity: the connection to a machine
 * without power stays open for 15 minutes, and the leader would not offer its state again.
 */
class Download {
  readonly #call: Call;
  readonly #timer: NodeJS.Timeout;
  readonly #stalled = Promise.withResolvers<void>();
  /** Nothing can be sent while the state is being frozen. */
  #hasBegun = false;
  #hasMoved = true;
  #stillMs = 0;
  #isStalled = false;

  constructor(call: Call, active: () => void) {
    this.#call = call;
    this.#timer = setInterval(() => {
      if (!this.#hasBegun) this.#hasMoved = true;
      if (this.#hasMoved) active();
      this.#look();
    }, LOOK_MS);
  }

  /** Whether the member no longer waits for parts. */
  get isOver(): boolean {
    return this.#isStalled || this.#call.cancelled;
  }

  /** Resolves when there is room for more, or the download is over. */
  async write(part: Uint8Array): Promise<void> {
    this.#hasBegun = true;
    if (this.isOver) return;
    if (!this.#call.write(Buffer.from(part)))
      await Promise.race([hasRoom(this.#call), this.#stalled.promise]);
    this.#hasMoved = true;
  }

  end(): void {
    clearInterval(this.#timer);
  }

  #look(): void {
    this.#stillMs = this.#hasMoved ? 0 : this.#stillMs + LOOK_MS;
    this.#hasMoved = false;
    if (this.#stillMs < STALLED_MS || this.#isStalled) return;
    this.#isStalled = true;
    rejectCall(this.#call, status.DEADLINE_EXCEEDED, "the receiver stopped reading");
    this.#stalled.resolve();
  }
}

/** Resolves when there is room for more, or the call is closed. */
function hasRoom(call: Call): Promise<void> {
  if (call.cancelled) return Promise.resolve();
  return new Promise((resolve) => {
    const done = (): void => {
      call.off("drain", done);
      call.off("cancelled", done);
      call.off("close", done);
      resolve();
    };
    call.once("drain", done);
    call.once("cancelled", done);
    call.once("close", done);
  });
}

const DEFINITION: ServiceDefinition = { pull: byteMethod(STATE_PULL_PATH, "response") };

// One stream of forwarded requests to a leader. When it closes, its calls fail and a new link replaces it.
import type { Duplex } from "node:stream";
import type { Clock } from "#lib/base/clock.ts";
import { peerTimeout } from "#raft/grpc/peer-timeout.ts";
import { type GrpcCall, GrpcSession, type UnaryResult } from "#raft/grpc/wire/grpc-session.ts";
import { CallerHandshake, type HandshakeIdentities, type Prove } from "../handshake.ts";
import { ForwardError, type RelayedResponse, UploadDeclined } from "../outcome.ts";
import { decodeResponse } from "../wire/forwarded-response.ts";
import {
  decodeMessage,
  encodeParts,
  encodeUpload,
  FORWARDING_PATH,
  PROOF_METADATA,
  type ReceivedMessage,
  ReceiverClock,
} from "../wire/message-codec.ts";
import { type AssemblyLimits, type Part, PartAssembly, PartSender } from "../wire/parts.ts";
import { UploadSender } from "../wire/upload.ts";
import { PingMonitor } from "./ping-monitor.ts";

export interface LeaderLinkOptions {
  /** Connects to this leader, or fails within a limited time. */
  readonly dial: () => Promise<Duplex>;
  readonly ends: HandshakeIdentities;
  readonly prove: Prove;
  readonly limits: AssemblyLimits & { readonly maxCalls: number; readonly maxMessageBytes: number };
  /** Timeout for the handshake, once connected. */
  readonly openingMs: number;
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly pingMs: number;
  /** Without a ping response for this long, the link and its requests are abandoned. */
  readonly silenceMs: number;
  /** Added to `silenceMs` while the cluster is slow. */
  readonly slackMs: () => number;
  /** The round trip of each ping; undefined: no response, or no connection. */
  readonly onEcho: (roundTripMs: number | undefined) => void;
  /** Called once. */
  readonly onClosed: (reason: string) => void;
}

/** An encoded request, and how long its client still waits. */
export interface OutgoingCall {
  readonly bytes: Uint8Array;
  readonly remainingMs: () => number;
  /** The member serves it whether or not it leads. */
  readonly isForAnyMember?: boolean;
  readonly hasTicket?: boolean;
  readonly rawBody?: AsyncIterable<Uint8Array> | undefined;
}

interface MethodCall extends Pick<OutgoingCall, "bytes" | "isForAnyMember"> {
  readonly path: string;
  readonly timeoutMs: number;
}

interface Call extends Pick<OutgoingCall, "remainingMs" | "isForAnyMember" | "hasTicket"> {
  /** The whole request was written to the connection, so it may be executed. */
  isSent: boolean;
  readonly upload: UploadSender | undefined;
  resolve(response: RelayedResponse): void;
  reject(error: unknown): void;
}

const CLOCK_READING_MS = 5000;

export class LeaderLink {
  readonly #options: LeaderLinkOptions;
  readonly #assembly: PartAssembly;
  readonly #calls = new Map<number, Call>();
  /** Requests that wait for the handshake. */
  #early: [number, Uint8Array][] = [];
  readonly #receiverClock = new ReceiverClock();
  #heardAtMs = 0;
  /** Settles with this side's proof when the handshake ends; `undefined`: the link has closed. */
  readonly #proof = Promise.withResolvers<string | undefined>();
  readonly #methodCalls = new Set<MethodCall>();
  #next = 1;
  #session: GrpcSession | undefined;
  #stream: GrpcCall | undefined;
  #sender: PartSender | undefined;
  #cancelTimeout: (() => void) | undefined;
  #watch: PingMonitor | undefined;
  #onEcho: LeaderLinkOptions["onEcho"] | undefined;
  #provedAtMs: number | undefined;
  #takesUploads = false;
  #isClosed = false;
  /** The leader is stopping, but still responds to the requests that it has. */
  #isLeaving = false;

  constructor(options: LeaderLinkOptions) {
    this.#options = options;
    this.#onEcho = options.onEcho;
    this.#assembly = new PartAssembly(options.limits);
    options.dial().then(
      (socket) => this.#open(socket),
      (error: unknown) => {
        this.#onEcho?.(undefined);
        this.#close(error instanceof Error ? error.message : String(error));
      },
    );
  }

  get isClosed(): boolean {
    return this.#isClosed || this.#isLeaving;
  }

  /** When the peer proved that it holds the barrier's keys. */
  get provedAtMs(): number | undefined {
    return this.#provedAtMs;
  }

  get calls(): number {
    return this.#calls.size + this.#methodCalls.size;
  }

  /** Whether there are calls that only a leader serves. */
  get hasRequests(): boolean {
    return needsLeader(this.#calls.values()) || needsLeader(this.#methodCalls.values());
  }

  /** @throws ForwardError, UploadDeclined, or the error of `rawBody`, in its promise */
  call({
    bytes,
    remainingMs,
    isForAnyMember = false,
    hasTicket = false,
    rawBody,
  }: OutgoingCall): Promise<RelayedResponse> {
    if (this.isClosed) return Promise.reject(new ForwardError("not-executed", "the connection is closed"));
    if (this.#calls.size >= this.#options.limits.maxCalls) {
      return Promise.reject(new ForwardError("not-executed", "too many requests are waiting for the leader"));
    }
    const call = this.#next++;
    const upload = rawBody && this.#uploadOf(call, rawBody);
    const response = new Promise<RelayedResponse>((resolve, reject) => {
      this.#calls.set(call, {
        remainingMs,
        isForAnyMember,
        hasTicket,
        isSent: false,
        upload,
        resolve,
        reject,
      });
      if (this.#sender === undefined) this.#early.push([call, bytes]);
      else this.#send(this.#sender, call, bytes);
    });
    return upload ? response.finally(() => upload.close()) : response;
  }

  /** Calls a unary method once both ends have proved themselves. @throws ForwardError if nothing was sent */
  async callMethod(call: MethodCall): Promise<UnaryResult> {
    const { path, bytes, timeoutMs } = call;
    const late = Promise.withResolvers<undefined>();
    const timer = setTimeout(() => late.resolve(undefined), timeoutMs);
    this.#methodCalls.add(call);
    try {
      const proof = await Promise.race([this.#proof.promise, late.promise]);
      if (!proof || !this.#session) throw new ForwardError("not-executed", "the member cannot be reached");
      const options = {
        metadata: { [PROOF_METADATA]: proof },
        maxMessageBytes: this.#options.limits.maxBytes,
      };
      return await this.#session.unary(path, bytes, late.promise, options);
    } finally {
      clearTimeout(timer);
      this.#methodCalls.delete(call);
      if (this.#isLeaving && this.calls === 0) this.#close("the leader is shutting down");
    }
  }

  #uploadOf(call: number, body: AsyncIterable<Uint8Array>): UploadSender {
    return new UploadSender(
      body,
      (part) => this.#calls.has(call) && this.#stream?.send(encodeUpload({ call, ...part })),
      (error) => this.#cancel(call, error),
    );
  }

  /** Time since the last ping response. Sends pings when due. Dial and handshake have separate timeouts. */
  silentMs(nowMs: number): number {
    if (this.#watch?.check(nowMs) === true && this.#needsTimes(nowMs)) this.#sender?.tell();
    return this.lastSilentMs;
  }

  /** Calls need a later lapse. An idle link only follows the receiver's clock, which a pause can set back. */
  #needsTimes(nowMs: number): boolean {
    const hasMissedPing = this.lastSilentMs > 1.5 * this.#options.pingMs;
    return this.#calls.size > 0 || hasMissedPing || nowMs - this.#heardAtMs >= CLOCK_READING_MS;
  }

  /** Added to the timeouts of this link. */
  get slackMs(): number {
    return this.#watch?.slackMs ?? 0;
  }

  /** As of the last call of `silentMs`. */
  get lastSilentMs(): number {
    return this.#watch?.silentMs ?? 0;
  }

  /** Whether a ping sent at `sinceMs` or later got a response. Sends one if none was sent. */
  isAliveSince(sinceMs: number, nowMs: number): boolean {
    return this.#watch?.isAliveSince(sinceMs, nowMs) === true;
  }

  /** Abandons the requests whose clients no longer wait. */
  expire(): void {
    for (const [id, { remainingMs }] of this.#calls) if (remainingMs() <= 0) this.#cancel(id);
  }

  close(reason: string): void {
    this.#close(reason);
  }

  /** Closes a healthy link that is no longer needed. The pings that this cancels are not failures. */
  release(reason: string): void {
    this.#onEcho = undefined;
    this.#close(reason);
  }

  #open(socket: Duplex): void {
    if (this.#isClosed) {
      socket.destroy();
      return;
    }
    const { limits, ends, prove, openingMs } = this.#options;
    this.#session = new GrpcSession({
      socket,
      maxMessageBytes: limits.maxMessageBytes,
      onClose: () => this.#close("the connection broke"),
    });
    const opening = new CallerHandshake(ends, prove);
    const call = this.#session.call(FORWARDING_PATH, {
      onMessage: (bytes) => this.#received(call, opening, decodeMessage(bytes)),
      onEnd: ({ message }) => this.#close(message === "" ? "the stream ended" : message),
      onDrain: () => this.#sender?.drained(),
    });
    this.#cancelTimeout = peerTimeout(openingMs, () => this.#close("authentication timed out"));
    call.send(opening.first);
  }

  #received(call: GrpcCall, opening: CallerHandshake, message: ReceivedMessage | undefined): void {
    this.#heardAtMs = this.#options.clock.monotonicMs();
    this.#receiverClock.heard(message?.clockMs ?? 0, this.#heardAtMs);
    if (message?.opening?.takesUploads) this.#takesUploads = true;
    if (message === undefined) this.#close("a message cannot be read");
    else if (this.#sender !== undefined) this.#takeAll(message);
    else this.#opened(call, opening, message.opening && opening.respond(message.opening));
  }

  #takeAll({ parts, isLeaving, upload }: ReceivedMessage): void {
    if (upload) this.#calls.get(upload.call)?.upload?.want(upload.wantedBytes);
    for (const part of parts) this.#take(part);
    if (isLeaving) this.#isLeaving = true;
    if (this.#isLeaving && this.calls === 0) this.#close("the leader is shutting down");
  }

  #opened(call: GrpcCall, opening: CallerHandshake, proof: Uint8Array | undefined): void {
    if (proof === undefined) {
      this.#close("the other end has not proved that it holds the barrier's keys");
      return;
    }
    this.#cancelTimeout?.();
    call.send(proof);
    this.#proof.resolve(opening.proof);
    const nowMs = this.#options.clock.monotonicMs();
    this.#provedAtMs = nowMs;
    this.#watch = this.#watchFrom(nowMs);
    const sender = new PartSender({
      outlet: call,
      encode: (parts) => this.#encode(parts),
      onSent: (part) => this.#sent(part),
    });
    this.#stream = call;
    this.#sender = sender;
    for (const [id, request] of this.#early) this.#send(sender, id, request);
    this.#early = [];
  }

  #send(sender: PartSender, id: number, request: Uint8Array): void {
    const call = this.#calls.get(id);
    if (call?.upload && !this.#takesUploads) {
      this.#calls.delete(id);
      call.reject(new UploadDeclined());
    } else if (call) sender.push(id, request);
  }

  #watchFrom(nowMs: number): PingMonitor {
    const { pingMs, slackMs } = this.#options;
    return new PingMonitor(
      {
        pingMs,
        slackMs,
        ping: (done) =>
          this.#session?.ping((roundTripMs) => {
            this.#onEcho?.(roundTripMs);
            done(roundTripMs);
          }),
      },
      nowMs,
    );
  }

  /** Adds the times after which the receiver must ignore the parts, in case the message is delayed. */
  #encode(parts: readonly Part[]): Uint8Array {
    const nowMs = this.#options.clock.monotonicMs();
    const givenUpAtMs =
      this.#watch?.silentAtMs(this.#options.silenceMs + this.slackMs) ?? Number.POSITIVE_INFINITY;
    const timed = parts.map((part) => {
      const remainingMs = this.#calls.get(part.call)?.remainingMs() ?? Number.POSITIVE_INFINITY;
      return { ...part, expiresAtMs: this.#receiverClock.at(nowMs + remainingMs) };
    });
    return encodeParts(timed, { lapsesAtMs: this.#receiverClock.at(givenUpAtMs) });
  }

  #sent({ call, isLast }: Part): void {
    const known = this.#calls.get(call);
    if (isLast && known !== undefined) known.isSent = true;
  }

  #take(part: Part): void {
    const call = this.#calls.get(part.call);
    if (call === undefined) {
      this.#assembly.drop(part.call);
      return;
    }
    const whole = this.#assembly.add(part);
    if (whole === "incomplete") return;
    this.#calls.delete(part.call);
    const response = typeof whole === "string" ? undefined : decodeResponse(whole.bytes);
    if (response === undefined)
      call.reject(new ForwardError("unknown", "the leader's response cannot be read"));
    else if (response.isNotExecuted && !call.upload?.hasBegun)
      call.reject(new ForwardError("not-executed", "the leader did not execute it", response.response));
    else if (call.hasTicket && isOutcomeUnknown(response.response))
      call.reject(new ForwardError("in-log", "the leader does not know the outcome", response.response));
    else call.resolve(response.response);
  }

  #cancel(id: number, error?: unknown): void {
    const call = this.#calls.get(id);
    if (call === undefined) return;
    this.#calls.delete(id);
    this.#assembly.drop(id);
    this.#sender?.cancel(id);
    call.reject(
      error ??
        new ForwardError(call.isSent ? "unknown" : "not-executed", "the caller no longer waits for it"),
    );
  }

  #close(reason: string): void {
    if (this.#isClosed) return;
    this.#isClosed = true;
    this.#proof.resolve(undefined);
    this.#cancelTimeout?.();
    this.#sender?.close();
    this.#session?.destroy();
    for (const { isSent, hasTicket, reject } of this.#calls.values()) {
      const ifSent = hasTicket ? "in-log" : "unknown";
      reject(new ForwardError(isSent ? ifSent : "not-executed", reason));
    }
    this.#calls.clear();
    this.#options.onClosed(reason);
  }
}

function needsLeader(calls: IteratorObject<Pick<OutgoingCall, "isForAnyMember">>): boolean {
  return calls.some(({ isForAnyMember }) => !isForAnyMember);
}

/** ACME's conflicts have the same status, but another content type. */
function isOutcomeUnknown({ status, contentType }: RelayedResponse): boolean {
  return status === 409 && contentType === "application/json";
}

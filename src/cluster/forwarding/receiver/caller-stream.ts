// The requests of one other node: assembles their parts, serves them, and sends the responses.
import { utf8 } from "#lib/base/bytes.ts";
import { andThen, type MaybePromise } from "#lib/base/maybe-promise.ts";
import { isAwaited } from "#sdk/logical/awaited-request.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { ReceiverHandshake } from "../handshake.ts";
import { RelayedResponse } from "../outcome.ts";
import { decodeRequest } from "../wire/forwarded-request.ts";
import { encodeResponse, type ForwardedResponse } from "../wire/forwarded-response.ts";
import {
  decodeMessage,
  encodeGoodbye,
  encodeParts,
  encodeUpload,
  type ReceivedMessage,
} from "../wire/message-codec.ts";
import {
  type AssemblyLimits,
  PART_BYTES,
  type Part,
  PartAssembly,
  type PartOutlet,
  PartSender,
} from "../wire/parts.ts";
import { UploadReceiver } from "../wire/upload.ts";

export interface CallerStreamOptions {
  readonly opening: ReceiverHandshake;
  readonly serve: (request: Request, encoded: Uint8Array) => MaybePromise<ForwardedResponse>;
  readonly limits: AssemblyLimits & { readonly maxCalls: number };
  /** Counts a large response until it is sent. @returns a function that ends this */
  readonly holdUnsent?: ((bytes: number) => () => void) | undefined;
  readonly outlet: PartOutlet;
  readonly nowMs: () => number;
  readonly reject: (reason: string) => void;
}

export class CallerStream {
  readonly #options: CallerStreamOptions;
  readonly #assembly: PartAssembly;
  readonly #sender: PartSender;
  readonly #underWay = new Set<number>();
  readonly #uploads = new Map<number, UploadReceiver>();
  readonly #unsent = new Map<number, () => void>();
  /** When the caller abandons this connection unless it hears from this node. */
  #lapsesAtMs = Number.POSITIVE_INFINITY;
  #isClosed = false;
  #isLeaving = false;

  constructor(options: CallerStreamOptions) {
    this.#options = options;
    this.#assembly = new PartAssembly(options.limits);
    const { outlet, nowMs } = options;
    this.#sender = new PartSender({
      outlet,
      encode: (parts) => encodeParts(parts, { clockMs: nowMs() }),
      onSent: ({ call, isLast }) => isLast && this.#releaseUnsent(call),
    });
  }

  get isOpen(): boolean {
    return this.#options.opening.isProved;
  }

  accepts(proof: Uint8Array): boolean {
    return this.#options.opening.accepts(proof);
  }

  received(bytes: Uint8Array): void {
    if (this.#isClosed) return;
    const message = decodeMessage(bytes);
    if (message === undefined) this.reject("a message cannot be read");
    else if (!this.isOpen) this.#open(message.opening);
    else if (message.upload) this.#uploads.get(message.upload.call)?.add(message.upload);
    else this.#takeAll(message);
  }

  drained(): void {
    if (!this.#isClosed) this.#sender.drained();
  }

  /** This node is stopping: it completes requests in flight and rejects new ones. */
  leave(): void {
    if (this.#isLeaving || this.#isClosed) return;
    this.#isLeaving = true;
    // During the handshake the message is sent later, since the first requests may already be in flight.
    if (this.isOpen) this.#options.outlet.send(encodeGoodbye());
  }

  /** Asks the caller to use a new connection, but serves whatever still arrives on this one. */
  dismiss(): void {
    if (this.isOpen && !this.#isClosed) this.#options.outlet.send(encodeGoodbye());
  }

  reject(reason: string): void {
    this.close();
    this.#options.reject(reason);
  }

  /** Aborts requests in flight before their next effect, and drops their responses. */
  close(): void {
    this.#isClosed = true;
    this.#assembly.clear();
    this.#sender.close();
    for (const call of this.#unsent.keys()) this.#releaseUnsent(call);
    for (const call of this.#uploads.keys()) this.#closeUpload(call);
  }

  #openUpload(call: number): UploadReceiver {
    const upload = new UploadReceiver((wantedBytes) =>
      this.#options.outlet.send(encodeUpload({ call, wantedBytes })),
    );
    this.#uploads.set(call, upload);
    return upload;
  }

  #closeUpload(call: number): void {
    this.#uploads.get(call)?.close();
    this.#uploads.delete(call);
  }

  #releaseUnsent(call: number): void {
    this.#unsent.get(call)?.();
    this.#unsent.delete(call);
  }

  #open(opening: Parameters<ReceiverHandshake["step"]>[0] | undefined): void {
    const response = opening && this.#options.opening.step(opening);
    if (response === undefined) this.reject("the caller has not proved that it holds the barrier's keys");
    else if (response !== "proved") this.#options.outlet.send(response);
    else if (this.#isLeaving) this.#options.outlet.send(encodeGoodbye());
  }

  #takeAll({ parts, lapsesAtMs }: ReceivedMessage): void {
    if (lapsesAtMs > 0) this.#lapsesAtMs = lapsesAtMs;
    for (const part of parts) this.#take(part);
    const { outlet, nowMs } = this.#options;
    if (parts.length === 0) outlet.send(encodeParts([], { clockMs: nowMs() }));
  }

  #take(part: Part): void {
    const { call } = part;
    if (part.isCancelled) {
      this.#assembly.drop(call);
      this.#closeUpload(call);
      this.#underWay.delete(call);
      return;
    }
    const whole = this.#assembly.add(part);
    if (whole === "incomplete") return;
    if (typeof whole === "string") {
      // An immediate retry would fail in the same way, so the client gets the error.
      const refusal = whole === "no-room" ? this.#options.limits.room?.refuse() : undefined;
      const response = refusal ? rejection(429, refusal.message, refusal.headers) : TOO_LARGE;
      this.#sender.push(call, encodeResponse(response));
      return;
    }
    if (this.#isLeaving || this.#underWay.size >= this.#options.limits.maxCalls) {
      whole.release();
      this.#sender.push(call, encodeResponse(NOT_EXECUTED));
      return;
    }
    const request = decodeRequest(whole.bytes, () => this.#openUpload(call));
    const release = (): void => {
      whole.release();
      this.#closeUpload(call);
    };
    if (request) this.#serve(part, request, whole.bytes, release);
    else {
      release();
      this.reject("a request cannot be read");
    }
  }

  #serve({ call, expiresAtMs = 0 }: Part, request: Request, encoded: Uint8Array, release: () => void): void {
    this.#underWay.add(call);
    request.remainingMs = () => this.#remainingMs(call, expiresAtMs);
    // The message was delayed, and the client was already told that the request is lost.
    if (!isAwaited(request)) {
      this.#underWay.delete(call);
      release();
      this.#sender.push(call, encodeResponse(NOT_EXECUTED));
      return;
    }
    void andThen(this.#options.serve(request, encoded), (result) => {
      release();
      // Canceled meanwhile.
      if (!this.#underWay.delete(call) || this.#isClosed) return;
      const bytes = encodeResponse(result);
      const { holdUnsent } = this.#options;
      if (holdUnsent && bytes.length > PART_BYTES) this.#unsent.set(call, holdUnsent(bytes.length));
      this.#sender.push(call, bytes);
    });
  }

  #remainingMs(call: number, expiresAtMs: number): number {
    // Canceled, or the connection is closed.
    if (this.#isClosed || !this.#underWay.has(call)) return 0;
    const nowMs = this.#options.nowMs();
    // Each ping postpones the lapse, so it must not shorten the timeouts that handlers derive from this.
    if (nowMs >= this.#lapsesAtMs) return 0;
    return expiresAtMs > 0 ? Math.max(0, expiresAtMs - nowMs) : Number.POSITIVE_INFINITY;
  }
}

const TOO_LARGE = rejection(413, "the request is larger than the leader accepts from other nodes");

function rejection(
  status: number,
  message: string,
  headers: Readonly<Record<string, string>> = {},
): ForwardedResponse {
  const body = utf8(`${JSON.stringify({ errors: [message] })}\n`);
  const result = new RelayedResponse({ status, contentType: "application/json", headers, body });
  return { response: result, isNotExecuted: false };
}

const NOT_EXECUTED: ForwardedResponse = {
  response: new RelayedResponse({ status: 503, contentType: undefined, headers: {}, body: undefined }),
  isNotExecuted: true,
};

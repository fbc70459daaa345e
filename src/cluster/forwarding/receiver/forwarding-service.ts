// The gRPC service that receives forwarded requests. After the handshake a member sends many requests on one
// stream, and gets each response as soon as it is ready.
import { setTimeout as delay } from "node:timers/promises";
import {
  type Metadata,
  type Server,
  type ServerDuplexStream,
  type ServerUnaryCall,
  type ServiceDefinition,
  type sendUnaryData,
  status,
} from "@grpc/grpc-js";
import type { Clock } from "#lib/base/clock.ts";
import { byteMethod, rejectCall } from "#raft/grpc/byte-methods.ts";
import { callerOf } from "#raft/grpc/caller.ts";
import { type Prove, ReceiverHandshake } from "../handshake.ts";
import { CRASH_NOTICE_PATH, FORWARDING_PATH, PROOF_METADATA } from "../wire/message-codec.ts";
import type { AssemblyLimits, PartOutlet } from "../wire/parts.ts";
import { CallerStream, type CallerStreamOptions } from "./caller-stream.ts";

export interface ForwardingServiceOptions {
  /** This node's Raft ID. */
  readonly self: () => number;
  readonly prove: Prove;
  /** Serves the request if this node leads, and never forwards it again. Does not reject. */
  readonly serve: CallerStreamOptions["serve"];
  readonly limits: AssemblyLimits & { readonly maxCalls: number };
  readonly holdUnsent?: CallerStreamOptions["holdUnsent"];
  /** Timeout for the handshake. */
  readonly openingMs: number;
  readonly onLeave?: () => void;
  /** This member exits because of its own error. */
  readonly onCrash?: (member: number, work: Uint8Array) => void;
  readonly rejected: (caller: number, reason: string) => void;
  readonly clock: Pick<Clock, "monotonicMs">;
}

const CHECK_INTERVAL_MS = 5;

type ForwardingStream = ServerDuplexStream<Buffer, Buffer>;

export class ForwardingService {
  readonly #options: ForwardingServiceOptions;
  /** With the pin of each caller's certificate. */
  readonly #streams = new Map<CallerStream, string>();
  #isLeaving = false;

  constructor(options: ForwardingServiceOptions) {
    this.#options = options;
  }

  addTo(server: Server): void {
    server.addService(DEFINITION, {
      requests: (stream: ForwardingStream) => this.#accept(stream),
      // Needs no proof of the keys: a member can only keep requests that it received from being resent.
      crashed: ({ metadata, request }: ServerUnaryCall<Buffer, Buffer>, respond: sendUnaryData<Buffer>) => {
        const member = callerOf(metadata)?.member;
        if (member !== undefined) this.#options.onCrash?.(member, request);
        respond(null, Buffer.alloc(0));
      },
    });
  }

  /** Whether a call comes from the caller of an open stream, which has proved that it holds the root key. */
  isProved(metadata: Metadata): boolean {
    const proof = Buffer.from(String(metadata.get(PROOF_METADATA)[0]), "hex");
    const caller = callerOf(metadata);
    return this.#streams.entries().some(([calls, pin]) => pin === caller?.pin && calls.accepts(proof));
  }

  /** Resolves when all callers have their responses and have disconnected, or after `deadlineMs`. */
  async leave(deadlineMs: number): Promise<void> {
    this.#isLeaving = true;
    this.#options.onLeave?.();
    for (const calls of [...this.#streams.keys()]) calls.leave();
    const untilMs = performance.now() + deadlineMs;
    while (this.#streams.size > 0 && performance.now() < untilMs) await delay(CHECK_INTERVAL_MS);
  }

  /** Further threads now share the port, and get only callers that reconnect. */
  rebalance(): void {
    for (const calls of this.#streams.keys()) calls.dismiss();
  }

  #accept(stream: ForwardingStream): void {
    const caller = callerOf(stream.metadata);
    if (caller?.member === undefined) {
      rejectCall(stream, status.PERMISSION_DENIED, "for members only");
      return;
    }
    if (this.#isLeaving) {
      rejectCall(stream, status.UNAVAILABLE, "this node is shutting down");
      return;
    }
    const { member, pin } = caller;
    const { self, prove, openingMs, rejected, clock } = this.#options;
    const nowMs = (): number => clock.monotonicMs();
    const ends = { caller: member, receiver: self(), callerPin: pin };
    const calls: CallerStream = new CallerStream({
      ...this.#options,
      opening: new ReceiverHandshake(ends, prove, nowMs),
      nowMs,
      outlet: outletOf(stream, () => calls.drained()),
      reject: (reason) => {
        rejected(member, reason);
        rejectCall(stream, status.PERMISSION_DENIED, reason);
      },
    });
    this.#streams.set(calls, pin);
    const late = setTimeout(() => {
      if (!calls.isOpen) calls.reject("authentication timed out");
    }, openingMs);
    const gone = (): void => {
      clearTimeout(late);
      calls.close();
      this.#streams.delete(calls);
    };
    stream.on("data", (bytes: Buffer) => calls.received(bytes));
    stream.on("end", () => stream.end());
    // grpc-js reports a broken connection as "cancelled", without an "error".
    stream.on("cancelled", gone);
    stream.on("close", gone);
    stream.on("error", gone);
  }
}

/** The stream's own `writableLength` counts messages, not bytes. */
function outletOf(stream: ForwardingStream, drained: () => void): PartOutlet {
  const outlet = {
    bufferedBytes: 0,
    send({ buffer, byteOffset, length }: Uint8Array): void {
      outlet.bufferedBytes += length;
      stream.write(Buffer.from(buffer, byteOffset, length), () => {
        outlet.bufferedBytes -= length;
        drained();
      });
    },
  };
  return outlet;
}

const DEFINITION: ServiceDefinition = {
  requests: byteMethod(FORWARDING_PATH, "request", "response"),
  crashed: byteMethod(CRASH_NOTICE_PATH),
};

import { coffer } from "#proto/forwarding.js";
import type { Part } from "./parts.ts";
import type { UploadPart } from "./upload.ts";

const { Message } = coffer.forwarding.v1;

/** The version of framing and proofs. Any other is rejected. */
export const FORWARDING_FORMAT = 1;

export const FORWARDING_PATH = "/coffer.forwarding.v1.Forwarding/Requests";
export const CRASH_NOTICE_PATH = "/coffer.forwarding.v1.Forwarding/Crashed";
/** The metadata in which a call repeats the proof of the handshake. */
export const PROOF_METADATA = "coffer-proof";

export interface Handshake {
  readonly format: number;
  readonly nonce: Uint8Array;
  readonly proof: Uint8Array;
  /** Without it, the receiver would serve an upload with an empty body. */
  readonly takesUploads?: boolean;
}

interface UploadMessage extends UploadPart {
  readonly call: number;
  readonly wantedBytes: number;
}

/** Times on the receiver's monotonic clock. 0 or absent: not known. */
interface MessageTimes {
  /** When the receiver sent it. */
  readonly clockMs?: number;
  /** When the caller abandons the connection unless it hears from the receiver. */
  readonly lapsesAtMs?: number;
}

export interface ReceivedMessage extends Required<MessageTimes> {
  readonly opening: Handshake | undefined;
  readonly parts: readonly Part[];
  readonly isLeaving: boolean;
  readonly upload: UploadMessage | undefined;
}

export function encodeHandshake({ nonce, proof }: Partial<Handshake>, times: MessageTimes = {}): Uint8Array {
  return Message.encode({
    ...times,
    opening: {
      format: FORWARDING_FORMAT,
      // A 0.7.0 member checks these two.
      writesReceipts: true,
      resumesUses: true,
      takesUploads: true,
      ...(nonce && { nonce }),
      ...(proof && { proof }),
    },
  }).finish();
}

/** @param parts may be empty: then the message only carries the times */
export function encodeParts(parts: readonly Part[], times: MessageTimes): Uint8Array {
  return Message.encode({ ...times, parts: [...parts] }).finish();
}

export function encodeUpload(upload: Partial<UploadMessage>): Uint8Array {
  return Message.encode({ upload }).finish();
}

export function encodeGoodbye(): Uint8Array {
  return Message.encode({ isLeaving: true }).finish();
}

/** `undefined`: the bytes are not a valid message. */
export function decodeMessage(bytes: Uint8Array): ReceivedMessage | undefined {
  try {
    const { opening, parts, isLeaving, clockMs, lapsesAtMs, upload } = Message.decode(bytes);
    return {
      clockMs: clockMs ?? 0,
      lapsesAtMs: lapsesAtMs ?? 0,
      isLeaving: isLeaving === true,
      upload: upload ? uploadFrom(upload) : undefined,
      opening: opening
        ? {
            format: opening.format ?? 0,
            takesUploads: opening.takesUploads === true,
            nonce: Uint8Array.from(opening.nonce ?? []),
            proof: Uint8Array.from(opening.proof ?? []),
          }
        : undefined,
      parts: (parts ?? []).map((part) => ({
        call: Number(part.call ?? 0),
        bytes: part.bytes ?? new Uint8Array(),
        isLast: part.isLast === true,
        isCancelled: part.isCancelled === true,
        expiresAtMs: part.expiresAtMs ?? 0,
      })),
    };
  } catch {
    return undefined;
  }
}

function uploadFrom({ call, bytes, isLast, wantedBytes }: coffer.forwarding.v1.IUpload): UploadMessage {
  return {
    call: Number(call ?? 0),
    bytes: bytes ?? new Uint8Array(),
    isLast: isLast === true,
    wantedBytes: wantedBytes ?? 0,
  };
}

/**
 * The caller's estimate of the receiver's monotonic clock. It is late by the time that the last message took,
 * so deadlines on it are a little early, never late.
 */
export class ReceiverClock {
  #aheadMs: number | undefined;

  /** @param clockMs in the receiver's message; 0: absent. @param nowMs on this node's clock */
  heard(clockMs: number, nowMs: number): void {
    if (clockMs > 0) this.#aheadMs = clockMs - nowMs;
  }

  /** @returns the time on the receiver's clock at `ownMs` of this node; 0: not known, or never */
  at(ownMs: number): number {
    if (this.#aheadMs === undefined || !Number.isFinite(ownMs)) return 0;
    // 0 means unknown, so a time before the receiver's machine started becomes 1.
    return Math.max(1, ownMs + this.#aheadMs);
  }
}

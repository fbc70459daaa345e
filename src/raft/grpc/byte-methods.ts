// gRPC methods between members whose messages are raw bytes, encoded and decoded by their users.
import type { EventEmitter } from "node:events";
import type { MethodDefinition, StatusObject, status } from "@grpc/grpc-js";

const asIs = (bytes: Buffer): Buffer => bytes;

/** @param streams the sides that send any number of messages, not one */
export function byteMethod(
  path: string,
  ...streams: readonly ("request" | "response")[]
): MethodDefinition<Buffer, Buffer> {
  return {
    path,
    requestStream: streams.includes("request"),
    responseStream: streams.includes("response"),
    requestSerialize: asIs,
    requestDeserialize: asIs,
    responseSerialize: asIs,
    responseDeserialize: asIs,
  };
}

/** Fails a streaming call. */
export function rejectCall(call: EventEmitter, code: status, details: string): void {
  call.emit("error", { code, details } satisfies Partial<StatusObject>);
}

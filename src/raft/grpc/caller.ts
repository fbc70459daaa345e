// The identity of a caller: the code that accepts the connection puts it into the call's metadata, in place
// of anything the caller sent under that name.
import type { Metadata } from "@grpc/grpc-js";

const CALLER = "coffer-caller";

/** Identified by the certificate of the connection. */
export interface Caller {
  /** Lower-case hexadecimal SHA-256 of the certificate. */
  readonly pin: string;
  /** The member's Raft ID; `undefined` for a non-member. */
  readonly member: number | undefined;
}

export function setCaller(metadata: Metadata, { pin, member }: Caller): void {
  metadata.set(CALLER, `${pin}/${member ?? ""}`);
}

/** `undefined` when the connection was accepted without identifying the caller: not on cluster listeners. */
export function callerOf(metadata: Metadata): Caller | undefined {
  const found = /^([0-9a-f]{64})\/(\d*)$/.exec(String(metadata.get(CALLER)[0] ?? ""));
  if (found === null) return undefined;
  return { pin: found[1] ?? "", member: found[2] === "" ? undefined : Number(found[2]) };
}

// A response as a RADIUS server makes it (RFC 2865 §3, RFC 2869 §5.14).
import { createHash, createHmac } from "node:crypto";

export const ACCEPT = 2;
export const REJECT = 3;

export function radiusResponse(
  request: Uint8Array,
  { secret, code = ACCEPT, isProven = true }: { secret: string; code?: number; isProven?: boolean },
): Buffer {
  const proof = isProven ? Buffer.from([80, 18, ...new Uint8Array(16)]) : Buffer.alloc(0);
  const head = Buffer.from([code, request[1] ?? 0, 0, 20 + proof.length]);
  const response = Buffer.concat([head, request.subarray(4, 20), proof]);
  if (isProven) createHmac("md5", secret).update(response).digest().copy(response, 22);
  createHash("md5").update(response).update(secret).digest().copy(response, 4);
  return response;
}

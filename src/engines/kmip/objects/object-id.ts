// Generated identifiers are version 7 UUIDs (RFC 9562 §5.7), so Locate can sort objects without reading them.

const TIMED_ID = /^[\da-f]{8}-[\da-f]{4}-7[\da-f]{3}-[89ab][\da-f]{3}-[\da-f]{12}$/;

/**
 * @param sequence below 4,096; orders the objects of one message, which share a time @param random 10 bytes
 */
export function objectId(nowMs: number, sequence: number, random: Uint8Array): string {
  const rest = Uint8Array.from(random);
  rest.set([0x70 | ((sequence >> 8) & 0x0f), sequence & 0xff, ((random[2] ?? 0) & 0x3f) | 0x80]);
  const hex = nowMs.toString(16).padStart(12, "0") + rest.toHex();
  return [hex.slice(0, 8), hex.slice(8, 12), hex.slice(12, 16), hex.slice(16, 20), hex.slice(20)].join("-");
}

/** @returns the creation time in milliseconds, or `undefined` for an identifier of another form */
export function timeInId(id: string): number | undefined {
  return TIMED_ID.test(id) ? Number.parseInt(id.slice(0, 8) + id.slice(9, 13), 16) : undefined;
}

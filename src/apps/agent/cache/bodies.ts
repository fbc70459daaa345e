// Reads the bodies of requests and responses that pass through the cache.
import { isJsonObject, type JsonObject, parseJson } from "#lib/client/json-text.ts";

/** Larger responses are not cached. */
export const MAX_RESPONSE_BYTES = 1024 * 1024;

/** @returns the body, or a stream if it exceeds `maxBytes`, to bound memory */
export async function wholeOrStream(
  body: ReadableStream<Uint8Array>,
  maxBytes: number,
): Promise<Uint8Array | ReadableStream<Uint8Array>> {
  const reader = body.getReader();
  const chunks: Uint8Array[] = [];
  for (let length = 0; length <= maxBytes;) {
    const { done, value } = await reader.read();
    if (done) return Buffer.concat(chunks);
    chunks.push(value);
    length += value.length;
  }
  return new ReadableStream({
    async pull(controller) {
      const chunk = chunks.shift() ?? (await reader.read()).value;
      if (chunk === undefined) controller.close();
      else controller.enqueue(chunk);
    },
    cancel: (reason) => reader.cancel(reason),
  });
}

/**
 * Replaces bytes that are not UTF-8, as Vault does: the cache must see the same lease or token as the server.
 * @returns undefined if the body is not a JSON object
 */
export function jsonObjectOf(body: Uint8Array | undefined): JsonObject | undefined {
  if (body === undefined || body.length === 0) return undefined;
  try {
    const value = parseJson(new TextDecoder().decode(body));
    return isJsonObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

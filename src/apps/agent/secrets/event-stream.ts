// Reads a subscription as server-sent events, which the server audits once instead of once per poll.
import { addAbortSignal } from "node:stream";
import { type Json, parseJson } from "#lib/client/json-text.ts";
import type { ApiRequest, VaultClient } from "#lib/client/vault-client.ts";

/** The server sends a message immediately. A proxy that buffers responses never passes it on. */
const FIRST_MESSAGE_MS = 5000;
/** The server sends a heartbeat at least every 15 seconds. */
const SILENCE_MS = 30_000;
/** Far above the server's largest batch. */
const MAX_LINE_LENGTH = 16 * 1024 * 1024;
const DATA = "data: ";
const HEADERS = [["Accept", "text/event-stream, application/json"]] as const;

/** Yields nothing if the response is not a stream. @throws if it is rejected, cut off, silent or aborted */
export async function* streamedMessages(
  client: VaultClient,
  request: ApiRequest,
  signal: AbortSignal,
): AsyncGenerator<Json | undefined> {
  const once = client.with({ timeoutMs: FIRST_MESSAGE_MS, retries: 0 });
  const body = addAbortSignal(signal, await once.stream({ ...request, headers: HEADERS }));
  const giveUp = (): void => void body.destroy(new Error("the event stream is silent"));
  let timer = setTimeout(giveUp, FIRST_MESSAGE_MS);
  let partial = "";
  try {
    for await (const text of body.setEncoding("utf8") as AsyncIterable<string>) {
      const lines = (partial + text).split("\n");
      partial = lines.pop() ?? "";
      if (partial.length > MAX_LINE_LENGTH) throw new Error("a message of the event stream is too long");
      for (const line of lines.filter((one) => one.startsWith(DATA))) {
        clearTimeout(timer);
        timer = setTimeout(giveUp, SILENCE_MS);
        yield parseJson(line.slice(DATA.length));
      }
    }
  } finally {
    clearTimeout(timer);
  }
}

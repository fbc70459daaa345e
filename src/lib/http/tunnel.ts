// Forwards a WebSocket connection to the server that has agreed to it.
import { type Duplex, pipeline, type Transform } from "node:stream";
import { endToEndHeaders, type ReceivedHeaders } from "./end-to-end-headers.ts";
import type { TakeChannel } from "./upgrade.ts";

/** Connection-specific headers, which the agent sets itself on both sides. */
export const UPGRADE_HEADERS: readonly [string, string][] = [
  ["connection", "Upgrade"],
  ["upgrade", "websocket"],
];

/**
 * @param server the connection after its answer to the upgrade. @param changes what is done to all that it
 * sends
 */
export function tunnel(
  server: Duplex,
  { headers }: { readonly headers: ReceivedHeaders },
  ...changes: readonly Transform[]
): TakeChannel {
  return (client, head) => {
    const lines = [...UPGRADE_HEADERS, ...endToEndHeaders(headers)].map(
      ([name, value]) => `${name}: ${value}\r\n`,
    );
    client.write(`HTTP/1.1 101 Switching Protocols\r\n${lines.join("")}\r\n`);
    client.unshift(head);
    // If one side is closed, the other one is closed, too.
    pipeline(client, server, () => {});
    pipeline([server, ...changes, client], () => {});
  };
}

// Forwards a WebSocket connection to the server that accepted the upgrade.
import { type Duplex, pipeline, type Transform } from "node:stream";
import { endToEndHeaders, type ReceivedHeaders } from "./end-to-end-headers.ts";
import type { TakeChannel } from "./upgrade.ts";

/** Connection-specific headers, which the agent sets itself on both sides. */
export const UPGRADE_HEADERS: readonly [string, string][] = [
  ["connection", "Upgrade"],
  ["upgrade", "websocket"],
];

/** @param server the upgraded connection. @param changes transforms everything that the server sends */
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
    // Closing either side closes the other.
    pipeline(client, server, () => {});
    pipeline([server, ...changes, client], () => {});
  };
}

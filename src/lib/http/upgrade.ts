// WebSocket upgrade requests (RFC 6455 §4), up to the point where a handler takes the connection.
import { type IncomingMessage, type Server, STATUS_CODES } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { MaybePromise } from "#lib/base/maybe-promise.ts";
import type { HttpResponse } from "./exchange.ts";

/** Takes over the connection. `head`: what the client has sent beyond its request. */
export type TakeChannel = (channel: Duplex, head: Buffer) => void;

export interface UpgradeOptions {
  /** Paths with WebSockets. Elsewhere an offer to change the protocol is ignored (RFC 9110 §7.8). */
  readonly serves: (path: string) => boolean;
  /** Never throws. Returning a response declines the upgrade. */
  readonly upgrade: (incoming: IncomingMessage) => MaybePromise<HttpResponse | TakeChannel>;
}

export function wantsWebSocket(
  { method, headers, url = "" }: IncomingMessage,
  { serves }: Pick<UpgradeOptions, "serves">,
): boolean {
  return method === "GET" && headers.upgrade?.toLowerCase() === "websocket" && serves(url);
}

export function handleUpgrades(server: Server, { upgrade }: UpgradeOptions): void {
  server.on("upgrade", async (incoming: IncomingMessage, channel: Duplex, head: Buffer) => {
    const broken = (): void => void channel.destroy();
    channel.on("error", broken);
    const outcome = await upgrade(incoming);
    if (channel.destroyed) return;
    if (typeof outcome !== "function") {
      rejectChannel(channel, outcome);
      return;
    }
    channel.off("error", broken);
    (channel as Socket).setNoDelay?.(true);
    outcome(channel, head);
  });
}

/** Responds on a socket that Node has detached, and closes it. */
export function rejectChannel(channel: Duplex, { status, contentType, body, headers }: HttpResponse): void {
  const bytes = body instanceof Uint8Array ? body : new Uint8Array();
  const lines = Object.entries({
    "Cache-Control": "no-store",
    ...(contentType !== undefined && { "Content-Type": contentType }),
    ...headers,
    "Content-Length": bytes.length,
    Connection: "close",
  }).map(([name, value]) => `${name}: ${value}\r\n`);
  channel.write(`HTTP/1.1 ${status} ${STATUS_CODES[status] ?? "Refused"}\r\n${lines.join("")}\r\n`);
  channel.end(bytes);
}

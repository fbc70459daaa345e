// A request for a WebSocket passes the same steps as any other: reading, token, policies, audit.
import type { IncomingMessage, ServerResponse } from "node:http";
import type { HttpResponse } from "#lib/http/exchange.ts";
import type { TakeChannel } from "#lib/http/upgrade.ts";
import { asWebSocket, type MessageSocket } from "#lib/http/websocket.ts";
import type { Request } from "#sdk/logical/request.ts";
import type { VaultApi } from "./vault-api.ts";
import { type Outcome, writeError } from "./write-response.ts";

type Taker = (socket: MessageSocket) => void;

/** @param url of the request line */
export function servesWebSocket(url: string): boolean {
  return /^\/v1\/(?:[^?]*\/)?sys\/events\/subscribe\//.test(url);
}

/** An upgrade request has no body, so its ServerResponse is never used. */
const NO_RESPONSE = {} as ServerResponse;
const TAKEN: Outcome = { requestId: "", response: undefined, operation: "read", warnings: [], mountType: "" };

/** @param serve returns the response, or takes over the socket */
export async function upgrade(
  api: VaultApi,
  incoming: IncomingMessage,
  serve: (request: Request) => Promise<Outcome | Taker>,
): Promise<HttpResponse | TakeChannel> {
  let taker: Taker | undefined;
  try {
    const result = await api.respond({ incoming, outgoing: NO_RESPONSE }, undefined, async (request) => {
      const served = await serve(request);
      if (typeof served !== "function") return served;
      taker = served;
      return TAKEN;
    });
    return taker ? asWebSocket(incoming, taker) : result;
  } catch (error) {
    return writeError(error, incoming.url);
  }
}

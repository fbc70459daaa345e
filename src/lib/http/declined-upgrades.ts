// Keeps a connection usable after a request that offers another protocol, as Java's HttpClient does with
// `Upgrade: h2c`. Node serves that request, but its parser stays in upgrade mode: it drops the rest of the
// packet, and hides errors until the next valid request. LIST begins as such an error (list-method.ts).
import type { IncomingMessage, Server } from "node:http";
import type { Socket } from "node:net";
import {
  type HttpSocket,
  leaveUpgradeMode,
  onDeclinedUpgrade,
  type Parse,
  reviewConsumedPackets,
  reviewFedPackets,
} from "./node-internals.ts";

/** Each connection's declined offer, until the parser has left it. */
const offers = new WeakMap<Socket, IncomingMessage>();
const reviewed = new WeakSet<Socket>();

export function continueAfterDeclinedUpgrades(server: Server): void {
  for (const event of ["connection", "secureConnection"])
    server.on(event, ({ parser }: HttpSocket) => parser && reviewFedPackets(parser, parseRest));
  onDeclinedUpgrade(server, (incoming) => {
    const socket: HttpSocket = incoming.socket;
    offers.set(socket, incoming);
    if (socket.parser && !reviewed.has(socket)) reviewConsumedPackets(socket.parser, parseRest);
    reviewed.add(socket);
  });
}

/** @returns what the parser would have returned for the packet without any offer */
function parseRest(socket: HttpSocket, packet: Buffer, first: number | Error, parse: Parse): number | Error {
  let result = first;
  for (let offer = offers.get(socket); offer && typeof result === "number"; offer = offers.get(socket)) {
    const at: number = result;
    if (!offer.complete) return at === packet.length ? at : malformedBody();
    offers.delete(socket);
    leaveUpgradeMode(socket, parse);
    if (at >= packet.length) break;
    const rest = parse(packet.subarray(at));
    if (typeof rest === "number") result = at + rest;
    else result = Object.assign(rest, { bytesParsed: at + (rest.bytesParsed ?? 0) });
  }
  return result;
}

/** The parser has stopped inside the offer's body, and does not say why. */
function malformedBody(): Error {
  return Object.assign(new Error("malformed body"), { code: "HPE_INVALID_CHUNK_SIZE" });
}

// LIST, SCAN, HELP and RECOVER over HTTP/1. Node's parser rejects these methods, but hvac and Vault's curl
// examples send LIST. When the parser stops at one, it is restarted on the same packet with a known method of
// equal length, and the request then gets its real method. Other requests are unaffected. This relies on
// Node's internals, so `proveListMethod` tests it at every start.
import { createServer, type Server } from "node:http";
import { type AddressInfo, connect, type Socket } from "node:net";
import { assert } from "#lib/base/assert.ts";
import { continueAfterDeclinedUpgrades } from "./declined-upgrades.ts";
import { probeWithCrlf } from "./lenient-probes.ts";
import { MAX_HEADER_BYTES } from "./limits.ts";
import { errorListenerOf, type HttpSocket, restartParser } from "./node-internals.ts";
import { type ParserError, rejectConnection } from "./reject-connection.ts";

interface Rescue {
  word: string;
  /** How many letters the parser accepts before it stops: those with which a known method begins. */
  stopsAt: number;
  /** A known method of the same length. */
  standIn: string;
}

const EXTRA_METHODS: readonly Rescue[] = [
  { word: "LIST", stopsAt: 2, standIn: "LOCK" },
  { word: "SCAN", stopsAt: 1, standIn: "LOCK" },
  { word: "HELP", stopsAt: 2, standIn: "LOCK" },
  { word: "RECOVER", stopsAt: 4, standIn: "OPTIONS" },
];
const MOST_START_BYTES = "RECOVER ".length;

/** Makes an HTTP/1 server accept these methods. HTTP/2 accepts any method. */
export function acceptListMethod(server: Server, maxHeaderBytes: number): void {
  const rescuer = new MethodAdapter(server, maxHeaderBytes);
  server.on("connection", (socket) => rescuer.remember(socket));
  server.on("secureConnection" as "connection", (socket) => rescuer.remember(socket));
  server.on("clientError", (error: ParserError, socket) => rescuer.onError(error, socket as HttpSocket));
  continueAfterDeclinedUpgrades(server);
}

class MethodAdapter {
  readonly #server: Server;
  readonly #maxHeaderBytes: number;
  /** The start of a method name that continues in the next packet. */
  readonly #held = new WeakMap<Socket, Buffer>();
  /** Sockets being fed to the parser, with their remaining bytes. Pipelined requests are fed in a loop. */
  readonly #feeding = new WeakMap<Socket, Buffer | undefined>();
  #nodesErrorListener: ((error: Error) => void) | undefined;

  constructor(server: Server, maxHeaderBytes: number) {
    this.#server = server;
    this.#maxHeaderBytes = maxHeaderBytes;
  }

  /** Node removes its own error listener before it reports the error, so it has to be added again. */
  remember(socket: Socket): void {
    this.#nodesErrorListener ??= errorListenerOf(socket);
  }

  onError(error: ParserError, socket: HttpSocket): void {
    const bytes = error.code === "HPE_INVALID_METHOD" ? this.#fromWord(error, socket) : undefined;
    if (!socket.parser || !socket.writable) rejectConnection(error, socket);
    else if (!bytes) this.#serveProbeOrReject(error, socket);
    else if (this.#feeding.has(socket)) this.#feeding.set(socket, bytes);
    else this.#feed(socket, bytes);
  }

  #serveProbeOrReject(error: ParserError, socket: HttpSocket): void {
    const probe = probeWithCrlf(error.rawPacket, socket);
    if (!probe || !socket.parser) {
      rejectConnection(error, socket);
      return;
    }
    this.#listenAgain(socket);
    restartParser(socket.parser, {
      server: this.#server,
      maxHeaderBytes: this.#maxHeaderBytes,
      method: probe.method,
    });
    socket.emit("data", probe.bytes);
  }

  /** The packet from the method name on, if the parser stopped inside one of these methods. */
  #fromWord(error: ParserError, socket: HttpSocket): Buffer | undefined {
    const packet = error.rawPacket;
    if (!packet) return undefined;
    const held = this.#held.get(socket);
    if (held) {
      this.#held.delete(socket);
      return Buffer.concat([held, packet]);
    }
    const stop = error.bytesParsed ?? 0;
    const found = EXTRA_METHODS.find(({ word, stopsAt }) => {
      const start = stop - stopsAt;
      return start >= 0 && packet.toString("latin1", start, stop + 1) === word.slice(0, stopsAt + 1);
    });
    return found && packet.subarray(stop - found.stopsAt);
  }

  #feed(socket: HttpSocket, first: Buffer): void {
    this.#feeding.set(socket, undefined);
    try {
      for (let bytes: Buffer | undefined = first; bytes; bytes = this.#feeding.get(socket)) {
        this.#feeding.set(socket, undefined);
        // As Node does without an error, waits until the client has read its responses.
        if (socket.isPaused()) {
          this.#feedLater(socket, bytes);
          return;
        }
        if (!this.#feedOne(socket, bytes)) return;
      }
    } finally {
      this.#feeding.delete(socket);
    }
  }

  /** Nothing is read from a paused socket, so no other bytes can overtake these. */
  #feedLater(socket: HttpSocket, bytes: Buffer): void {
    this.#listenAgain(socket);
    socket.once("resume", () => {
      if (socket.parser && !socket.destroyed) this.#feed(socket, bytes);
    });
  }

  #feedOne(socket: HttpSocket, bytes: Buffer): boolean {
    const start = bytes.toString("latin1", 0, MOST_START_BYTES);
    const rescue = EXTRA_METHODS.find(({ word }) => start.startsWith(`${word} `));
    this.#listenAgain(socket);
    if (!rescue) {
      const mayBecomeOne = EXTRA_METHODS.some(({ word }) => `${word} `.startsWith(start));
      if (mayBecomeOne) this.#held.set(socket, Buffer.from(bytes));
      else rejectConnection(unknownMethod(bytes), socket);
      return false;
    }
    // The packet is Node's copy for the error, so it may be modified.
    bytes.write(rescue.standIn, "latin1");
    if (socket.parser)
      restartParser(socket.parser, {
        server: this.#server,
        maxHeaderBytes: this.#maxHeaderBytes,
        method: rescue.word,
      });
    socket.emit("data", bytes);
    return !socket.destroyed;
  }

  #listenAgain(socket: HttpSocket): void {
    const listener = this.#nodesErrorListener;
    if (listener && !socket.listeners("error").includes(listener)) socket.on("error", listener);
  }
}

function unknownMethod(rawPacket: Buffer): ParserError {
  return Object.assign(new Error("unknown method"), {
    code: "HPE_INVALID_METHOD",
    rawPacket,
    bytesParsed: 0,
  });
}

const TIMEOUT_MS = 2000;
/** On an overloaded machine, an attempt can time out before its packet is read. */
const ATTEMPTS = 15;
const OFFER = "Connection: Upgrade\r\nUpgrade: h2c\r\n";
const LINES = ["LIST /1", "GET /2", "LIST /3", "LIST /4"];

let proof: Promise<void> | undefined;

/**
 * Self-test, once per thread: sends LISTs and GETs with offers of HTTP/2 in one packet to a temporary server.
 * If Node's internals have changed, the server must fail at startup, not on a client's LIST.
 * @throws InvariantError
 */
export function proveListMethod(): Promise<void> {
  proof ??= prove();
  return proof;
}

async function prove(): Promise<void> {
  let outcome = await selfTest();
  for (let attempt = 1; attempt < ATTEMPTS && outcome === "timed out"; attempt++) outcome = await selfTest();
  assert(outcome === "passed", `this Node.js version (${process.version}) cannot support the LIST method`);
}

async function selfTest(): Promise<"passed" | "failed" | "timed out"> {
  let hasTimedOut = false;
  const seen: string[] = [];
  const server = createServer((incoming, outgoing) => {
    seen.push(`${incoming.method} ${incoming.url}`);
    outgoing.end();
    if (seen.length === LINES.length) socket.destroy();
  });
  acceptListMethod(server, MAX_HEADER_BYTES);
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const socket = connect((server.address() as AddressInfo).port, "127.0.0.1");
  await new Promise<void>((resolve) => {
    socket.setTimeout(TIMEOUT_MS, () => {
      hasTimedOut = true;
      socket.destroy();
    });
    socket.on("error", () => {});
    socket.on("close", () => resolve());
    socket.write(LINES.map((line) => `${line} HTTP/1.1\r\nHost: self\r\n${OFFER}\r\n`).join(""));
    socket.resume();
  });
  server.close();
  server.closeAllConnections();
  if (seen.join() === LINES.join()) return "passed";
  return hasTimedOut ? "timed out" : "failed";
}

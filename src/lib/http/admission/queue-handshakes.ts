// Makes TLS handshakes wait in an admission queue. A waiting socket costs a tenth of an HTTP/2 connection.
import type { Server, Socket } from "node:net";
import { plainAddress } from "#lib/address/cidr.ts";
import { AdmissionQueue } from "#lib/queues/admission-queue.ts";
import { refuseConnections } from "../node-internals.ts";
import { clientOf, takeConnections } from "../proxy-protocol.ts";
import type { ThreadAdmission } from "./thread-admission.ts";

const SOCKET_BYTES = 8 * 1024;
const PER_TURN = 16;
/** Well below the timeout of a probe, for one whose address is new or shared with clients. */
const IN_ORDER_MS = 500;
/** Several seconds of a core. Further clients would time out, and delay the others meanwhile. */
const MAX_WAITING = 4096;
/** The line of all clients but monitors. */
const SHARED = "";

export interface HandshakeRules {
  /** For the client's first bytes, and again for the wait. */
  readonly timeoutMs: number;
  /** A load balancer names the client, so the peer's address does not identify a monitor. */
  readonly isProxied: boolean;
}

export function queueHandshakes(server: Server, admission: ThreadAdmission, rules: HandshakeRules): void {
  const { timeoutMs } = rules;
  const beginTls = takeConnections(server);
  const queue = new AdmissionQueue(admission, {
    name: "handshake",
    priority: "handshake",
    perTurn: PER_TURN,
    maxRunning: () => Number.POSITIVE_INFINITY,
    maxWaitMs: timeoutMs,
    inOrderMs: IN_ORDER_MS,
    maxLength: MAX_WAITING,
  });
  server.on("connection", (socket: Socket) => {
    const chunks: Buffer[] = [];
    let length = 0;
    const close = (): void => void socket.destroy();
    const silence = setTimeout(close, timeoutMs);
    const stopTimer = (): void => clearTimeout(silence);
    const start = (): void => {
      socket.off("readable", read).off("end", close).off("error", close).off("close", stopTimer);
      socket.unshift(Buffer.concat(chunks));
      beginTls(socket);
    };
    const enqueue = (): void => {
      stopTimer();
      const address = plainAddress(clientOf(socket).address);
      const line = admission.isMonitor(address) ? address : SHARED;
      const remainingMs = (): number => (socket.destroyed ? 0 : Number.POSITIVE_INFINITY);
      queue.run({ line, bytes: SOCKET_BYTES + length, remainingMs }, start).catch(close);
    };
    // Only a socket that is read reports that its client has left.
    const read = (): void => {
      while (length < SOCKET_BYTES) {
        const chunk: Buffer | null = socket.read();
        if (chunk === null) return;
        length += chunk.length;
        if (chunks.push(chunk) === 1) enqueue();
      }
    };
    socket.on("readable", read).on("end", close).on("error", close).on("close", stopTimer);
    // Bytes may have arrived together with a PROXY header.
    read();
  });
  if (!rules.isProxied) refuseExcess(server, admission, queue);
}

/** Empties the kernel's backlog quickly, where a probe cannot overtake the clients ahead of it. */
function refuseExcess(server: Server, admission: ThreadAdmission, queue: AdmissionQueue): void {
  const hasExcess = (): boolean => admission.isFlooded || queue.lengthOf(SHARED) >= MAX_WAITING;
  const refuses = (address: string): boolean => {
    if (!hasExcess()) {
      refuseConnections(server, undefined);
      return false;
    }
    admission.noteAccepted();
    // Only a turn notices that the backlog is empty.
    admission.nextTurn(() => {});
    if (admission.isMonitor(plainAddress(address))) return false;
    admission.observer?.refused("connection", "backlog");
    return true;
  };
  server.on("connection", () => {
    if (hasExcess()) refuseConnections(server, refuses);
  });
}

// A connection that accepts audit entries: a stream, or a datagram for each line.
import dgram from "node:dgram";
import { writeSync } from "node:fs";
import net from "node:net";
import { setTimeout as delay } from "node:timers/promises";
import { linesOf } from "../audit-device.ts";
import type { SocketTarget } from "./socket-target.ts";

export interface AuditLink {
  /** False once the other side has closed it, or it has failed. */
  readonly isOpen: boolean;
  /** Shows that a slow receiver makes progress. Absent: a write never waits for the receiver. */
  readonly sentBytes?: number;
  /** Resolves when the operating system has accepted all lines. */
  write(lines: Uint8Array): Promise<void>;
  close(): void;
}

const KEEP_ALIVE_MS = 30_000;
/** Delay before a full send buffer is retried. */
const AGAIN_MS = 5;

/** @throws (rejects) with the system's reason */
export function openLink(target: SocketTarget): Promise<AuditLink> {
  return target.network.startsWith("udp") ? openDatagrams(target) : openStream(target);
}

function openStream({ network, host, port }: SocketTarget): Promise<AuditLink> {
  const family = network === "tcp4" ? 4 : network === "tcp6" ? 6 : 0;
  const socket = network === "unix" ? net.connect({ path: host }) : net.connect({ host, port, family });
  return new Promise((resolve, reject) => {
    // Never removed: an "error" event without a listener would crash the process. Writes report their own.
    socket.on("error", reject);
    socket.on("close", () => reject(new Error("the connection was closed")));
    socket.once("connect", () => {
      socket.setNoDelay(true);
      socket.setKeepAlive(true, KEEP_ALIVE_MS);
      // No data is expected, but only a reading socket notices that the other side has closed.
      socket.resume();
      resolve(new StreamLink(socket));
    });
  });
}

/**
 * Writes to the socket's descriptor. `socket.write` resumes only once a third of the send buffer is free,
 * which is over a megabyte, so a slow receiver would look like one that has stopped.
 */
class StreamLink implements AuditLink {
  sentBytes = 0;
  readonly #socket: net.Socket;
  #last: Promise<void> = Promise.resolve();

  constructor(socket: net.Socket) {
    this.#socket = socket;
  }

  get isOpen(): boolean {
    return this.#socket.writable && !this.#socket.readableEnded;
  }

  write(lines: Uint8Array): Promise<void> {
    // After a failure, later writes fail too, because they would continue an incomplete line.
    this.#last = this.#last.then(async () => {
      for (let sent = this.#send(lines); sent < lines.length; sent += this.#send(lines.subarray(sent)))
        await delay(AGAIN_MS);
    });
    return this.#last;
  }

  close(): void {
    this.#socket.destroy();
  }

  /** @returns how many bytes the operating system has accepted */
  #send(bytes: Uint8Array): number {
    if (!this.isOpen) throw new Error("the connection was closed");
    try {
      const sent = writeSync((this.#socket as net.Socket & { _handle: { fd: number } })._handle.fd, bytes);
      this.sentBytes += sent;
      return sent;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === "EAGAIN") return 0;
      throw error;
    }
  }
}

async function openDatagrams({ network, host, port }: SocketTarget): Promise<AuditLink> {
  const { lookup } = await import("node:dns/promises");
  const family = network === "udp4" ? 4 : network === "udp6" ? 6 : 0;
  const found = await lookup(host, { family });
  const socket = dgram.createSocket(found.family === 6 ? "udp6" : "udp4");
  let isOpen = true;
  const close = (): void => {
    if (isOpen) socket.close();
    isOpen = false;
  };
  // If the host has no listener, a later datagram reports it.
  socket.on("error", close);
  await new Promise<void>((resolve) => socket.connect(port, found.address, () => resolve()));
  return {
    get isOpen() {
      return isOpen;
    },
    async write(lines) {
      await Promise.all(
        linesOf(lines).map(
          (line) =>
            new Promise<void>((resolve, reject) =>
              socket.send(line, (error) => (error ? reject(error) : resolve())),
            ),
        ),
      );
    },
    close,
  };
}

// One direction of a connection: data, FIN and reset cross a link in order.
import type { Socket } from "node:net";
import type { Link } from "./link.ts";

interface Parcel {
  readonly dueMs: number;
  readonly deliver: () => void;
  readonly bytes: number;
}

/** Beyond this, the sender gets backpressure, as from a full TCP window. */
const MAX_BYTES = 1 << 20;

export class Pipe {
  readonly #source: Socket;
  readonly #link: Link;
  readonly #parcels: Parcel[] = [];
  #held = 0;
  #timer: NodeJS.Timeout | undefined;
  #forget: (() => void) | undefined;

  constructor(source: Socket, sink: Socket, link: Link) {
    this.#source = source;
    this.#link = link;
    source.on("data", (bytes: Buffer) => this.#take(bytes.length, () => this.#write(sink, bytes)));
    const end = (): void => this.#take(0, () => sink.end());
    // A dialer can hang up before its link is known.
    if (source.readableEnded) end();
    else source.on("end", end);
    source.on("close", (hadError) => this.#take(0, () => (hadError ? reset(sink) : sink.end())));
  }

  close(): void {
    clearTimeout(this.#timer);
    this.#forget?.();
    this.#parcels.length = 0;
  }

  #take(bytes: number, deliver: () => void): void {
    this.#parcels.push({ dueMs: performance.now() + this.#link.delayMs, deliver, bytes });
    this.#held += bytes;
    if (this.#held > MAX_BYTES) this.#source.pause();
    this.#deliver();
  }

  #deliver(): void {
    clearTimeout(this.#timer);
    this.#forget?.();
    this.#forget = undefined;
    for (;;) {
      const [first] = this.#parcels;
      if (first === undefined) break;
      if (this.#link.isCut) {
        this.#forget = this.#link.whenHealed(() => this.#deliver());
        return;
      }
      const waitMs = first.dueMs - performance.now();
      if (waitMs > 0) {
        this.#timer = setTimeout(() => this.#deliver(), waitMs);
        return;
      }
      this.#parcels.shift();
      this.#held -= first.bytes;
      first.deliver();
    }
    if (this.#source.isPaused()) this.#source.resume();
  }

  #write(sink: Socket, bytes: Buffer): void {
    if (sink.writable) sink.write(bytes);
  }
}

/**
 * A socket that is shutting down cannot be reset: Node 26 then never closes it, and the process never exits.
 */
function reset(sink: Socket): void {
  if (sink.writableEnded) sink.destroy();
  else sink.resetAndDestroy();
}

// Message channels between simulated threads.
import { EventEmitter } from "node:events";
import { Thread } from "./thread.ts";

const DELIVERY_MS = 0.05;

export class Port extends EventEmitter {
  readonly #queue: unknown[] = [];
  #other: Port = this;
  /** The thread that listens. Until one does, messages wait. */
  #owner: Thread | undefined;
  #isClosed = false;

  private constructor() {
    super();
    this.on("newListener", (event) => {
      if (event !== "message" || this.#owner) return;
      this.#owner = Thread.current;
      for (const _ of this.#queue) this.#deliverNext();
    });
  }

  static pair(): { port1: Port; port2: Port } {
    const [port1, port2] = [new Port(), new Port()];
    port1.#other = port2;
    port2.#other = port1;
    return { port1, port2 };
  }

  postMessage(message: unknown, transfer: readonly unknown[] = []): void {
    if (this.#isClosed || !Thread.current?.isAlive) return;
    this.#other.#queue.push(cloned(message));
    // Code that uses a buffer after it has given it away must fail here too.
    for (const buffer of transfer) if (buffer instanceof ArrayBuffer) buffer.transfer(0);
    this.#other.#deliverNext();
  }

  receive(): { message: unknown } | undefined {
    return this.#queue.length === 0 ? undefined : { message: this.#queue.shift() };
  }

  close(): void {
    this.#isClosed = true;
    this.#other.#isClosed = true;
    this.emit("closing");
  }

  ref(): void {}

  unref(): void {}

  #deliverNext(): void {
    this.#owner?.after(this.#owner.process.jitter(DELIVERY_MS), () => {
      const next = this.receive();
      if (next) this.emit("message", next.message);
    });
  }
}

/** Like `structuredClone`, except that ports and shared buffers keep their identity. */
export function cloned(value: unknown): unknown {
  if (typeof value === "function") throw new DOMException("a function could not be cloned", "DataCloneError");
  if (typeof value !== "object" || value === null) return value;
  if (value instanceof Port || value instanceof SharedArrayBuffer) return value;
  if (ArrayBuffer.isView(value) && value.buffer instanceof SharedArrayBuffer) return value;
  if (value instanceof Uint8Array) return new Uint8Array(value);
  if (Array.isArray(value)) return value.map(cloned);
  if (value instanceof Error || Object.prototype.toString.call(value) !== "[object Object]")
    return structuredClone(value);
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, cloned(part)]));
}

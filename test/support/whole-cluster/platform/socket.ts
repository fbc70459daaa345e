// One end of a simulated TCP connection. Packets arrive in order, and a cut link delays them until it heals.
// There is no flow control.
import { Duplex } from "node:stream";
import type { ScheduledEvent } from "#test/simulation/world/virtual-time.ts";
import type { Machine } from "./machine.ts";
import type { Thread } from "./thread.ts";

type Packet =
  | { readonly kind: "open" | "accepted" | "refused" | "end" | "closed" | "reset" }
  | { readonly kind: "bytes"; readonly bytes: Buffer }
  /** For the protocols that are simulated above TCP: the other end emits it. */
  | { readonly kind: "event"; readonly name: string; readonly value: unknown };

const RESEND_MS = { first: 200, max: 1600 };

export class Socket extends Duplex {
  readonly thread: Thread;
  localPort = 0;
  remotePort = 0;
  connecting = false;
  bytesRead = 0;
  bytesWritten = 0;
  timeout = 0;
  #remote: Machine;
  readonly #outgoing: { readonly packet: Packet; readonly atMs: number }[] = [];
  #other: Socket | undefined;
  #isGone = false;
  /** The machine has lost its power, and with it the packets that it still had to send. */
  #isForgotten = false;
  #idle: ScheduledEvent | undefined;

  constructor(thread: Thread) {
    super({ allowHalfOpen: true });
    this.thread = thread;
    this.#remote = this.#machine;
    thread.resources.add(this);
    this.#machine.network.sockets.push(this);
  }

  static connect(thread: Thread, host: string, port: number): Socket {
    return new Socket(thread).connect({ host, port });
  }

  /** @throws Error for an address outside the simulation */
  connect({ host, port }: { host: string; port: number }): this {
    const { network } = this.#machine;
    const remote = host === "127.0.0.1" ? this.#machine : network.machines.get(host);
    if (remote === undefined) throw new Error(`no simulated machine has the address ${host}`);
    this.#remote = remote;
    this.localPort = network.freePort();
    this.remotePort = port;
    this.allowHalfOpen = false;
    this.connecting = true;
    if (this.thread.isAlive) this.#send({ kind: "open" });
    return this;
  }

  get remoteAddress(): string {
    return this.#remote.address;
  }

  get localAddress(): string {
    return this.#machine.address;
  }

  get #machine(): Machine {
    return this.thread.process.machine;
  }

  /** Makes the other end emit an event, in order with the bytes. */
  signal(name: string, value: unknown): void {
    if (this.#canWrite) this.#send({ kind: "event", name, value });
  }

  release(): void {
    if (this.#isGone) return;
    this.#isGone = true;
    this.#isForgotten = !this.#machine.hasPower;
    this.thread.resources.delete(this);
    if (this.#idle) this.#idle.isCancelled = true;
    if (!this.#isForgotten) this.#send({ kind: "closed" });
  }

  setTimeout(ms: number, callback?: () => void): this {
    this.timeout = ms;
    if (callback && ms > 0) this.once("timeout", callback);
    this.#touch();
    return this;
  }

  destroySoon(): void {
    this.end(() => this.destroy());
  }

  setNoDelay = (): this => this;
  setKeepAlive = (): this => this;
  ref = (): this => this;
  unref = (): this => this;

  override _read(): void {}

  override _writev(chunks: { chunk: Buffer }[], done: () => void): void {
    const bytes = Buffer.concat(chunks.map(({ chunk }) => chunk));
    this.bytesWritten += bytes.length;
    if (this.#canWrite && bytes.length > 0) this.#send({ kind: "bytes", bytes });
    this.#touch();
    done();
  }

  override _final(done: () => void): void {
    if (this.#canWrite) this.#send({ kind: "end" });
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.release();
    done(error);
  }

  #touch(): void {
    if (this.#idle) this.#idle.isCancelled = true;
    if (this.timeout > 0 && !this.#isGone)
      this.#idle = this.thread.after(this.timeout, () => this.emit("timeout"));
  }

  /** The promise callbacks of a thread that has ended may still run. */
  get #canWrite(): boolean {
    return !this.#isGone && this.thread.isAlive;
  }

  #send(packet: Packet): void {
    const { network, world } = this.#machine;
    const atMs = world.nowMs + network.travelMs(this.#machine, this.#remote);
    if (this.#outgoing.push({ packet, atMs }) === 1) this.#transmit(atMs - world.nowMs, RESEND_MS.first);
  }

  #transmit(afterMs: number, resendMs: number): void {
    const { network, world } = this.#machine;
    world.time.after(afterMs, () => {
      if (!network.carries(this.#machine, this.#remote, this.remotePort)) {
        // An abandoned attempt to connect is not repeated.
        if (this.#isForgotten || (this.#isGone && this.connecting)) this.#outgoing.length = 0;
        else this.#transmit(resendMs, Math.min(2 * resendMs, RESEND_MS.max));
        return;
      }
      const arrived = this.#outgoing.shift();
      const [next] = this.#outgoing;
      if (next) this.#transmit(next.atMs - world.nowMs, RESEND_MS.first);
      if (arrived?.packet.kind === "open") this.#reachListener();
      else if (arrived && this.#other) this.#other.#arrive(arrived.packet);
    });
  }

  /** The kernel accepts a connection even if the listening thread is stalled. */
  #reachListener(): void {
    const { network } = this.#machine;
    const listeners = network.listeners.get(`${this.#remote.address}:${this.remotePort}`) ?? [];
    const listener = listeners[network.random.below(listeners.length)];
    if (listener === undefined) {
      this.#arrive({ kind: "refused" });
      return;
    }
    const accepted = new Socket(listener.thread);
    accepted.#remote = this.#machine;
    accepted.localPort = this.remotePort;
    accepted.remotePort = this.localPort;
    accepted.#other = this;
    this.#other = accepted;
    accepted.#send({ kind: "accepted" });
    listener.thread.after(0, () => listener.accept(accepted));
  }

  #arrive(packet: Packet): void {
    if (!this.#isGone) this.thread.after(0, () => this.#receive(packet));
    else if (packet.kind === "bytes" || packet.kind === "event") {
      this.#isForgotten = false;
      this.#send({ kind: "reset" });
    }
  }

  #receive(packet: Packet): void {
    if (this.#isGone) return;
    this.#touch();
    if (packet.kind === "event") this.emit(packet.name, packet.value);
    else if (packet.kind === "bytes") {
      this.bytesRead += packet.bytes.length;
      this.push(packet.bytes);
    } else if (packet.kind === "accepted") {
      this.connecting = false;
      this.emit("connect");
    } else if (packet.kind === "end" || packet.kind === "closed") this.push(null);
    else {
      const code = packet.kind === "refused" ? "ECONNREFUSED" : "ECONNRESET";
      this.destroy(Object.assign(new Error(`${code} ${this.remoteAddress}:${this.remotePort}`), { code }));
    }
  }
}

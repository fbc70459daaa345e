// A simulated thread: the owner of timers and sockets. Once it has ended, none of its callbacks runs again.
import { EventEmitter } from "node:events";
import type { ScheduledEvent } from "#test/simulation/world/virtual-time.ts";
import type { Process } from "./process.ts";
import type { World } from "./world.ts";

/** Unwinds the stack of a thread that has ended in the middle of a call. */
export class ThreadEnded extends Error {}

export class Thread {
  /** The thread whose code is running; `undefined`: the simulator's own. */
  static current: Thread | undefined;

  static get running(): Thread {
    if (Thread.current === undefined) throw new Error("the server's code runs outside a simulated thread");
    return Thread.current;
  }

  readonly name: string;
  readonly process: Process;
  readonly world: World;
  /** The events of its `process` object. */
  readonly events = new EventEmitter();
  /** Closed by the operating system when the thread ends. */
  readonly resources = new Set<{ release(): void }>();
  /** Its values of the state that modules keep. */
  readonly locals = new Map<object, unknown>();
  isAlive = true;
  /** Its `workerData`. */
  data: unknown;
  /** Receives an error that the thread did not handle, or `undefined` when it exits. */
  onEnd: (error: unknown) => void = () => {};
  #stalledUntilMs = 0;
  #backlog: (() => void)[] = [];

  constructor(process: Process, name: string) {
    this.name = name;
    this.process = process;
    this.world = process.machine.world;
    process.threads.push(this);
  }

  /** Callbacks that become due during a stall run afterward, in their order. */
  after(delayMs: number, run: () => void): ScheduledEvent {
    const event = this.world.time.after(delayMs, () => {
      if (!this.isAlive) return;
      if (this.#backlog.length === 0 && this.world.nowMs >= this.#stalledUntilMs) this.#run(run);
      else if (this.#backlog.push(() => event.isCancelled || run()) === 1) this.#catchUp();
    });
    return event;
  }

  /** Runs `work` after a delay, as libuv's pool would. */
  later<T>(delayMs: number, work: () => T): Promise<T> {
    return new Promise<void>((resolve) => this.after(delayMs, resolve)).then(work);
  }

  stall(ms: number): void {
    this.#stalledUntilMs = Math.max(this.#stalledUntilMs, this.world.nowMs + ms);
  }

  fail(error: unknown): void {
    if (!this.isAlive) return;
    let unhandled = error;
    try {
      if (this.events.emit("uncaughtException", error)) return;
    } catch (thrown) {
      unhandled = thrown;
    }
    this.exit(unhandled);
  }

  exit(error?: unknown): void {
    if (!this.isAlive) return;
    this.halt();
    for (const resource of [...this.resources]) resource.release();
    this.onEnd(error);
  }

  /** Stops without closing anything. */
  halt(): void {
    this.isAlive = false;
    this.#backlog = [];
  }

  #run(run: () => void): void {
    Thread.current = this;
    try {
      run();
    } catch (error) {
      this.fail(error);
    }
  }

  #catchUp(): void {
    this.world.time.after(this.#stalledUntilMs - this.world.nowMs, () => {
      const next = this.world.nowMs >= this.#stalledUntilMs ? this.#backlog.shift() : undefined;
      if (this.#backlog.length > 0) this.#catchUp();
      if (next) this.#run(next);
    });
  }
}

// A simulated process: its threads, and what they share.
import { createCipheriv } from "node:crypto";
import type { SeededRandom } from "#lib/base/seeded-random.ts";
import { Locks } from "./locks.ts";
import type { Machine } from "./machine.ts";
import { Thread } from "./thread.ts";
import { Waiters } from "./waiters.ts";

export class Process {
  readonly machine: Machine;
  readonly threads: Thread[] = [];
  readonly main: Thread;
  readonly random: SeededRandom;
  readonly startedAtMs: number;
  readonly locks = new Locks();
  readonly waiters = new Waiters();
  readonly environmentData = new Map<unknown, unknown>();
  readonly #entropy;
  /** Receives what the process writes to standard output and standard error. */
  onOutput: (text: string) => void = () => {};
  /** Not called when the process is killed. */
  onExit: (code: number) => void = () => {};

  constructor(machine: Machine) {
    this.machine = machine;
    this.random = machine.world.random(`${machine.name} process ${machine.starts++}`);
    this.#entropy = createCipheriv("aes-128-ctr", this.random.bytes(16), this.random.bytes(16));
    this.startedAtMs = machine.world.nowMs;
    this.main = new Thread(this, "main");
    this.main.onEnd = (error) => {
      if (error === undefined) return;
      this.onOutput(`${error instanceof Error ? error.stack : error}\n`);
      this.exit(1);
    };
  }

  get isAlive(): boolean {
    return this.threads.some(({ isAlive }) => isAlive);
  }

  randomBytes(length: number): Buffer {
    return this.#entropy.update(new Uint8Array(length));
  }

  /** Between half of `ms` and one and a half times that. */
  jitter(ms: number): number {
    return ms * (0.5 + this.random.next() / 2 ** 32);
  }

  kill(): void {
    for (const thread of this.threads) thread.halt();
    for (const { resources } of this.threads) for (const resource of [...resources]) resource.release();
  }

  exit(code: number): void {
    this.kill();
    this.onExit(code);
  }
}

// What the listeners and queues of one thread share to decide when work starts (docs/decisions/overload.md).
import { QueueHost } from "#lib/queues/queue-host.ts";
import { ClientMemory } from "./client-memory.ts";
import { LargeResponses } from "./large-responses.ts";

/** About 100 ms. */
const MAX_ACCEPTS_IN_A_ROW = 1024;
/**
 * Accepts without emptying the kernel's backlog, after which it is about to overflow. The first limit admits
 * a burst of 3,000 clients, and the second applies while a flood lasts.
 */
const FLOOD = { begins: 3072, continues: 256, lastsMs: 10_000 };
const MAX_MONITORS = 1024;
/** Longer than the usual intervals of probes and scrapes. */
const MONITOR_MS = 120_000;

export class ThreadAdmission extends QueueHost {
  readonly clients = new ClientMemory(this);
  readonly largeResponses = new LargeResponses(this);
  /** When each address last checked this node, oldest first. */
  readonly #monitors = new Map<string, number>();
  #due: (() => void)[] = [];
  #hasAccepted = false;
  #yielded = 0;
  #acceptedInARow = 0;
  #floodedUntilMs = 0;

  noteAccepted(): void {
    this.#hasAccepted = true;
  }

  /** Connections arrive faster than this thread can create their sockets. */
  get isFlooded(): boolean {
    return this.#acceptedInARow >= FLOOD.continues && this.monotonicMs() < this.#floodedUntilMs;
  }

  /**
   * libuv accepts one connection per turn. Work therefore yields while connections keep arriving, or a probe
   * would wait in the kernel for one long turn per client ahead of it.
   */
  override nextTurn(callback: () => void): void {
    if (this.#due.push(callback) === 1) setImmediate(this.#takeTurn);
  }

  readonly #takeTurn = (): void => {
    this.#acceptedInARow = this.#hasAccepted ? this.#acceptedInARow + 1 : 0;
    if (this.#acceptedInARow >= FLOOD.begins || this.isFlooded)
      this.#floodedUntilMs = this.monotonicMs() + FLOOD.lastsMs;
    const yields = this.#hasAccepted && this.#yielded++ < MAX_ACCEPTS_IN_A_ROW;
    this.#hasAccepted = false;
    if (yields) {
      setImmediate(this.#takeTurn);
      return;
    }
    const due = this.#due;
    this.#due = [];
    this.#yielded = 0;
    for (const callback of due) callback();
  };

  /** A fleet whose pods all check the node's health does not displace the kubelet. */
  noteMonitor(address: string): void {
    const nowMs = this.monotonicMs();
    this.#monitors.delete(address);
    for (const [known, seenMs] of this.#monitors) {
      if (this.#monitors.size < MAX_MONITORS || nowMs - seenMs < MONITOR_MS) break;
      this.#monitors.delete(known);
    }
    if (this.#monitors.size < MAX_MONITORS) this.#monitors.set(address, nowMs);
  }

  isMonitor(address: string): boolean {
    return this.#monitors.has(address);
  }
}

// Logs rejected connections once per source and reason, so that a port scan does not fill the disk.

export interface Rejection {
  readonly source: string;
  readonly reason: string;
}

/** After this time the same rejection is logged again. */
const REPEAT_MS = 3_600_000;
const MAX_KNOWN = 1024;

export class RejectionLog {
  readonly #log: (rejection: Rejection) => void;
  readonly #nowMs: () => number;
  /** Times by source and reason, oldest first. */
  readonly #logged = new Map<string, number>();
  #rejections = 0;

  constructor(log: (rejection: Rejection) => void, nowMs: () => number) {
    this.#log = log;
    this.#nowMs = nowMs;
  }

  /** Includes unlogged rejections. */
  get rejections(): number {
    return this.#rejections;
  }

  rejected({ source, reason }: Rejection): void {
    this.#rejections++;
    const name = `${source} ${reason}`;
    const nowMs = this.#nowMs();
    const loggedAtMs = this.#logged.get(name);
    if (loggedAtMs !== undefined && nowMs - loggedAtMs < REPEAT_MS) return;
    this.#logged.delete(name);
    this.#logged.set(name, nowMs);
    if (this.#logged.size > MAX_KNOWN) {
      const oldest = this.#logged.keys().next();
      if (!oldest.done) this.#logged.delete(oldest.value);
    }
    this.#log({ source, reason });
  }
}

// Runs a scan when its result is needed, but for at most a small share of the time, and never waits long.

export interface ThrottledScanOptions<T> {
  readonly scan: () => Promise<T>;
  readonly failed: (error: unknown) => void;
  readonly nowMs: () => number;
  /** Resolves when a reader has waited long enough. */
  readonly timeout: () => Promise<void>;
}

/** Scans take at most 5% of the time. */
const REST_FACTOR = 20;
/** While the next scan runs, a result still counts for this long after its rest. */
const GRACE_MS = 60_000;
const RENEWAL_MS = 10_000;

export class ThrottledScan<T> {
  readonly #options: ThrottledScanOptions<T>;
  #running: Promise<void> | undefined;
  #last:
    | { readonly result: T | undefined; readonly restsUntilMs: number; readonly wasAsked: boolean }
    | undefined;

  constructor(options: ThrottledScanOptions<T>) {
    this.#options = options;
  }

  /** @returns `undefined` if the scan has failed, or is unfinished and there is no recent result */
  async read(): Promise<T | undefined> {
    const { nowMs, timeout } = this.#options;
    if (this.#last?.wasAsked && nowMs() < this.#last.restsUntilMs) return this.#last.result;
    this.#running ??= this.#scan({ wasAsked: true });
    await Promise.race([this.#running, timeout()]);
    return this.#last && nowMs() < this.#last.restsUntilMs + GRACE_MS ? this.#last.result : undefined;
  }

  /** Keeps a result for readers whose own scan takes too long, as with many mounts. */
  keepRecent(): void {
    if (this.#last && this.#options.nowMs() < this.#last.restsUntilMs + GRACE_MS - RENEWAL_MS) return;
    this.#running ??= this.#scan({ wasAsked: false });
  }

  async #scan({ wasAsked }: { readonly wasAsked: boolean }): Promise<void> {
    const { scan, failed, nowMs } = this.#options;
    const startedMs = nowMs();
    const result = await scan().catch((error: unknown) => void failed(error));
    this.#last = { result, wasAsked, restsUntilMs: startedMs + REST_FACTOR * (nowMs() - startedMs) };
    this.#running = undefined;
  }
}

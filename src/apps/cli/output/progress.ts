// A progress line on stderr. It appears after two seconds, only on a terminal, shows the elapsed time
// and is removed at the end.
import type { Terminal } from "../terminal.ts";

const FIRST_SHOWN_MS = 2000;
const REFRESH_MS = 500;
const CLEAR_LINE = "\r\x1b[K";

/** Terminals that already show a progress line. */
const busy = new WeakSet<Terminal>();

export class Progress implements Disposable {
  readonly #terminal: Terminal;
  readonly #text: () => string;
  readonly #startedMs = Date.now();
  readonly #timer: NodeJS.Timeout | undefined;
  #isShown = false;

  /** @param text called at every refresh */
  constructor(terminal: Terminal, text: () => string) {
    this.#terminal = terminal;
    this.#text = text;
    if (!terminal.stderrIsTty || busy.has(terminal)) return;
    busy.add(terminal);
    this.#timer = setInterval(() => this.#show(), REFRESH_MS);
    this.#timer.unref();
  }

  [Symbol.dispose](): void {
    if (this.#timer === undefined) return;
    clearInterval(this.#timer);
    busy.delete(this.#terminal);
    if (this.#isShown) this.#terminal.err(CLEAR_LINE);
  }

  #show(): void {
    const elapsedMs = Date.now() - this.#startedMs;
    if (elapsedMs < FIRST_SHOWN_MS) return;
    this.#isShown = true;
    const line = `${this.#text()} … ${Math.floor(elapsedMs / 1000)} s`;
    // A wrapped line could not be cleared.
    this.#terminal.err(CLEAR_LINE + line.slice(0, (this.#terminal.columns ?? 80) - 1));
  }
}

/** `12.3 MB`. */
export function megabytes(bytes: number): string {
  return `${(bytes / 1e6).toFixed(1)} MB`;
}

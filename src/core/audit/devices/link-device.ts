// An audit device behind a network connection. Time and memory for a dead or slow peer are limited, and other
// devices are not affected: a request continues as soon as one device has its entry.
import type { AuditDevice, Scheduler } from "../audit-device.ts";
import type { AuditLink } from "./audit-link.ts";
import { Backlog, unlessStalled } from "./backlog.ts";

export interface LinkDeviceOptions {
  /** Timeout of opening the connection, and of a write that makes no progress. */
  readonly timeoutMs: number;
  readonly scheduler: Scheduler;
  open(): Promise<AuditLink>;
  monotonicMs(): number;
}

/** After a failed attempt to connect, entries fail immediately for this long. */
const PAUSE_MS = 250;

export class LinkDevice implements AuditDevice {
  readonly #options: LinkDeviceOptions;
  readonly #backlog = new Backlog((lines) => this.#send(lines));
  #link: AuditLink | undefined;
  #opening: Promise<AuditLink> | undefined;
  #rejection: { readonly error: unknown; readonly untilMs: number } | undefined;
  #isClosed = false;

  constructor(options: LinkDeviceOptions) {
    this.#options = options;
  }

  append(lines: Uint8Array, decided?: Promise<unknown>): Promise<void> {
    return this.#backlog.append(lines, decided);
  }

  reopen(): void {
    this.#link?.close();
    this.#link = undefined;
    this.#rejection = undefined;
  }

  close(): void {
    this.#isClosed = true;
    this.reopen();
  }

  /** If an existing connection turns out to be dead, the lines are sent again on a new one. */
  async #send(lines: Uint8Array): Promise<void> {
    if (this.#isClosed) throw new Error("the device is closed");
    const known = this.#link;
    const link = known?.isOpen ? known : await this.#connected();
    try {
      await this.#write(link, lines);
    } catch (error) {
      if (link !== known || this.#isClosed) throw error;
      await this.#write(await this.#connected(), lines);
    }
  }

  async #write(link: AuditLink, lines: Uint8Array): Promise<void> {
    if (lines.length === 0) return;
    try {
      await this.#inTime(link.write(lines), "the entries were not accepted", link);
    } catch (error) {
      link.close();
      if (this.#link === link) this.#link = undefined;
      throw error;
    }
  }

  /** All waiting writes share one attempt. */
  #connected(): Promise<AuditLink> {
    if (this.#link?.isOpen) return Promise.resolve(this.#link);
    const { monotonicMs } = this.#options;
    if (this.#rejection && monotonicMs() < this.#rejection.untilMs)
      return Promise.reject(this.#rejection.error);
    this.#opening ??= this.#connect().finally(() => {
      this.#opening = undefined;
    });
    return this.#opening;
  }

  async #connect(): Promise<AuditLink> {
    const { open, monotonicMs } = this.#options;
    this.#link?.close();
    this.#link = undefined;
    const opening = open();
    try {
      const link = await this.#inTime(opening, "no connection");
      if (this.#isClosed) link.close();
      else this.#link = link;
      this.#rejection = undefined;
      return link;
    } catch (error) {
      // A connection that opens after the timeout is closed.
      opening.then(
        (late) => late.close(),
        () => {},
      );
      this.#rejection = { error, untilMs: monotonicMs() + PAUSE_MS };
      throw error;
    }
  }

  #inTime<T>(work: Promise<T>, what: string, link?: AuditLink): Promise<T> {
    const { scheduler, timeoutMs } = this.#options;
    const stalled = (): Error => new Error(`${what} within ${timeoutMs} ms`);
    return unlessStalled(work, { scheduler, timeoutMs, progress: () => link?.sentBytes ?? 0, stalled });
  }
}

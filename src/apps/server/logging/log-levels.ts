// Log levels in memory that all threads share: a default, and per-logger overrides. Loggers register when
// they are created, on any thread. Monitors register the levels that they listen to.
import { utf8, utf8Text } from "#lib/base/bytes.ts";
import { LOG_LEVELS, type LogLevel } from "#lib/base/logger.ts";

/** Limit of loggers with an individual level. Further ones, such as those of mounts, use the common level. */
const MAX_LOGGERS = 512;
const NAME_BYTES = 64;

/** 32-bit cells before those of the loggers. */
const LOCK = 0;
const CONFIGURED = 1;
const CURRENT = 2;
const COUNT = 3;
/** One cell per level: the number of monitors that receive this level and above. */
const MONITORS = 4;
const OWN = MONITORS + LOG_LEVELS.length;
const CELLS = OWN + MAX_LOGGERS;
/** The logger uses the common level. */
const NO_OWN_LEVEL = -1;

export const LOG_LEVELS_BYTES = CELLS * Int32Array.BYTES_PER_ELEMENT + MAX_LOGGERS * NAME_BYTES;

/** The number of a registered logger; `undefined`: it uses the common level. */
export type LoggerSlot = number | undefined;

export class LogLevels {
  readonly #cells: Int32Array;
  readonly #names: Uint8Array;
  /** Numbers by name, as far as this thread has read them. Loggers are never removed. */
  readonly #slots = new Map<string, number>();

  constructor(memory: SharedArrayBuffer) {
    this.#cells = new Int32Array(memory, 0, CELLS);
    this.#names = new Uint8Array(memory, CELLS * Int32Array.BYTES_PER_ELEMENT);
  }

  /** Sets the configured level, which replaces all levels that were set since. */
  configure(level: LogLevel): void {
    this.#locked(() => {
      Atomics.store(this.#cells, CONFIGURED, LOG_LEVELS.indexOf(level));
      this.#setAll(LOG_LEVELS.indexOf(level));
    });
  }

  /** Registers a logger. The same name always gets the same number. */
  enter(name: string): LoggerSlot {
    return this.#slot(name) ?? this.#locked(() => this.#slot(name) ?? this.#add(name));
  }

  /** The lowest level that this logger writes, as an index into LOG_LEVELS. */
  threshold(slot: LoggerSlot): number {
    const own = slot === undefined ? NO_OWN_LEVEL : Atomics.load(this.#cells, OWN + slot);
    return own === NO_OWN_LEVEL ? Atomics.load(this.#cells, CURRENT) : own;
  }

  all(): Map<string, LogLevel> {
    this.#check();
    const levels = [...this.#slots].map(([name, slot]): [string, LogLevel] => [
      name,
      LOG_LEVELS[this.threshold(slot)] ?? "info",
    ]);
    return new Map(levels);
  }

  /** @param name `undefined` for all loggers. @returns false if there is no such logger */
  set(name: string | undefined, level: LogLevel): boolean {
    return this.#locked(() => this.#set(name, LOG_LEVELS.indexOf(level)));
  }

  /** Sets the configured level again. */
  reset(name: string | undefined): boolean {
    return this.#locked(() => this.#set(name, Atomics.load(this.#cells, CONFIGURED)));
  }

  /** The lowest level of any monitor, as an index into LOG_LEVELS; beyond its end if there is none. */
  get monitored(): number {
    for (let level = 0; level < LOG_LEVELS.length; level++) {
      if (Atomics.load(this.#cells, MONITORS + level) > 0) return level;
    }
    return LOG_LEVELS.length;
  }

  get monitors(): number {
    return LOG_LEVELS.reduce((sum, _, level) => sum + Atomics.load(this.#cells, MONITORS + level), 0);
  }

  /** Registers a monitor. @returns a function that removes it, to be called once */
  monitor(level: LogLevel): () => void {
    const cell = MONITORS + LOG_LEVELS.indexOf(level);
    Atomics.add(this.#cells, cell, 1);
    return () => Atomics.sub(this.#cells, cell, 1);
  }

  #set(name: string | undefined, level: number): boolean {
    if (name === undefined) {
      this.#setAll(level);
      return true;
    }
    const slot = this.#slot(name);
    if (slot === undefined) return false;
    Atomics.store(this.#cells, OWN + slot, level);
    return true;
  }

  #setAll(level: number): void {
    Atomics.store(this.#cells, CURRENT, level);
    for (let slot = 0; slot < MAX_LOGGERS; slot++) Atomics.store(this.#cells, OWN + slot, NO_OWN_LEVEL);
  }

  #add(name: string): LoggerSlot {
    const bytes = utf8(name);
    const slot = Atomics.load(this.#cells, COUNT);
    if (slot === MAX_LOGGERS || bytes.length === 0 || bytes.length > NAME_BYTES) return undefined;
    this.#names.set(bytes, slot * NAME_BYTES);
    Atomics.store(this.#cells, OWN + slot, NO_OWN_LEVEL);
    // Stored last: a thread that reads the count must find the name.
    Atomics.store(this.#cells, COUNT, slot + 1);
    return slot;
  }

  #slot(name: string): LoggerSlot {
    this.#check();
    return this.#slots.get(name);
  }

  /** Reads the names that were registered since the last call. */
  #check(): void {
    const count = Atomics.load(this.#cells, COUNT);
    while (this.#slots.size < count) this.#slots.set(this.#nameAt(this.#slots.size), this.#slots.size);
  }

  #nameAt(slot: number): string {
    const bytes = this.#names.slice(slot * NAME_BYTES, (slot + 1) * NAME_BYTES);
    const end = bytes.indexOf(0);
    return utf8Text(end < 0 ? bytes : bytes.subarray(0, end));
  }

  /** Held for microseconds when a logger registers or a level is set, and never while a line is written. */
  #locked<T>(work: () => T): T {
    while (Atomics.compareExchange(this.#cells, LOCK, 0, 1) !== 0) Atomics.pause();
    try {
      return work();
    } finally {
      Atomics.store(this.#cells, LOCK, 0);
    }
  }
}

// Limits of one rendering, so that no template runs forever or uses all memory. They are far above what
// configuration files need: 16 MiB of output can contain a hundred thousand secrets.
import { SafeError } from "../function-error.ts";
import { MAX_TEXT_BYTES } from "../text/size.ts";
import { Dict, List, type Value } from "../values/value.ts";

export interface Limits {
  outputBytes: number;
  /** Maximum length of a string that a function returns. */
  textBytes: number;
  /** Actions, loop iterations and function calls; long strings and lists count as several. */
  steps: number;
  /** Nested template calls. */
  depth: number;
}

export const DEFAULT_LIMITS: Limits = {
  outputBytes: 16 * 1024 * 1024,
  textBytes: MAX_TEXT_BYTES,
  steps: 10_000_000,
  depth: 500,
};

/** Characters or items that cost as much as one step. */
const SIZE_OF_STEP = 64;
const OPERANDS_PER_STEP = 8;

export class Budget {
  readonly #limits: Limits;
  #steps = 0;
  #depth = 0;
  #outputBytes = 0;

  constructor(limits: Limits) {
    this.#limits = limits;
  }

  /** @throws FunctionError if the limit is exceeded */
  step(count = 1): void {
    this.#steps += count;
    if (this.#steps > this.#limits.steps) {
      throw new SafeError(`the template takes more than ${this.#limits.steps} steps`);
    }
  }

  /** Each operand of a command may have to search all variables. */
  operands(count: number, variables: number): void {
    this.step((count * (1 + variables / SIZE_OF_STEP)) / OPERANDS_PER_STEP);
  }

  /** Counts the steps that creating a value took. */
  made(value: Value): void {
    if (typeof value === "string" && value.length > this.#limits.textBytes) {
      throw new SafeError(`a string is longer than ${this.#limits.textBytes} bytes`);
    }
    this.step(1 + Math.floor(sizeOf(value) / SIZE_OF_STEP));
  }

  wrote(bytes: number): void {
    this.#outputBytes += bytes;
    if (this.#outputBytes > this.#limits.outputBytes) {
      throw new SafeError(`the output is longer than ${this.#limits.outputBytes} bytes`);
    }
  }

  enter(): void {
    if (++this.#depth > this.#limits.depth) {
      throw new SafeError(`exceeded maximum template depth (${this.#limits.depth})`);
    }
  }

  leave(): void {
    this.#depth--;
  }
}

function sizeOf(value: Value): number {
  if (typeof value === "string") return value.length;
  if (value instanceof List) return value.items.length;
  return value instanceof Dict ? value.entries.size : 0;
}

// The syntax tree of HCL 1 and JSON. Every node has a position, so that later errors can name a line.

export interface HclPosition {
  /** The file, or the caller's name for the text; empty without one. */
  readonly source: string;
  /** Counted from 1; 0 for a value from an environment variable. */
  readonly line: number;
  /** Counted from 1, in UTF-16 units. */
  readonly column: number;
}

export interface HclString {
  readonly kind: "string";
  /** Escapes decoded; `${…}` stays as written, because it is not evaluated here. */
  readonly value: string;
  readonly position: HclPosition;
}

interface HclNumber {
  readonly kind: "number";
  /** Inexact beyond 2^53: use `text` then. */
  readonly value: number;
  readonly text: string;
  readonly position: HclPosition;
}

interface HclBoolean {
  readonly kind: "boolean";
  readonly value: boolean;
  readonly position: HclPosition;
}

/** Only in JSON; readers treat it as "not given". */
interface HclNull {
  readonly kind: "null";
  readonly position: HclPosition;
}

export interface HclList {
  readonly kind: "list";
  readonly values: readonly HclValue[];
  readonly position: HclPosition;
}

export interface HclObject {
  readonly kind: "object";
  /** In the order written. The same first key may come again: that is a repeated block. */
  readonly items: readonly HclItem[];
  readonly position: HclPosition;
}

export type HclValue = HclString | HclNumber | HclBoolean | HclNull | HclList | HclObject;

export interface HclKey {
  readonly name: string;
  readonly position: HclPosition;
}

/** `listener "tcp" { … }` has two keys; `ui = true` has one and is assigned. */
export interface HclItem {
  readonly keys: readonly [HclKey, ...HclKey[]];
  readonly value: HclValue;
  readonly assigned: boolean;
}

/**
 * `syntax`: not HCL. `duplicate`: an argument given twice. `limit`: larger, deeper or longer than the reader
 * allows. `value`: well-formed, but not of the expected kind.
 */
export type HclErrorKind = "syntax" | "duplicate" | "limit" | "value";

/** A parse or conversion error with its position. `reason` never repeats an input value. */
export class HclError extends Error {
  readonly kind: HclErrorKind;
  readonly position: HclPosition;
  readonly reason: string;

  constructor(kind: HclErrorKind, position: HclPosition, reason: string) {
    super(`line ${position.line}, column ${position.column}: ${reason}`);
    this.name = "HclError";
    this.kind = kind;
    this.position = position;
    this.reason = reason;
  }

  get line(): number {
    return this.position.line;
  }

  get column(): number {
    return this.position.column;
  }
}

// Limits on the parser's work, checked before memory is allocated ("HCL bomb").
export interface HclLimits {
  /** UTF-16 units of the text, so at most as many bytes. */
  readonly maxLength: number;
  /** Nesting depth of objects and lists. */
  readonly maxDepth: number;
  /** Total number of items of objects and values of lists. */
  readonly maxItems: number;
}

export const HCL_LIMITS: HclLimits = { maxLength: 1024 * 1024, maxDepth: 64, maxItems: 100_000 };

/** Counts the items of a string while it is parsed. @throws HclError of kind `limit` */
export class HclBudget {
  readonly #limits: HclLimits;
  #depth = 0;
  #items = 0;

  constructor(limits: HclLimits) {
    this.#limits = limits;
  }

  enter(position: HclPosition): void {
    this.#depth++;
    if (this.#depth > this.#limits.maxDepth) {
      throw new HclError("limit", position, `nested more than ${this.#limits.maxDepth} deep`);
    }
  }

  leave(): void {
    this.#depth--;
  }

  countItem(position: HclPosition): void {
    this.#items++;
    if (this.#items > this.#limits.maxItems) {
      throw new HclError("limit", position, `more than ${this.#limits.maxItems} items`);
    }
  }
}

// Rejects duplicate arguments (not blocks) like Vault 1.21: parsers could disagree on the value.
export class ArgumentNames {
  readonly #seen = new Set<string>();

  /** @throws HclError of kind `duplicate`, with Vault's message */
  add(key: HclKey): void {
    if (this.#seen.has(key.name)) {
      const { line, column } = key.position;
      throw new HclError(
        "duplicate",
        key.position,
        `The argument ${JSON.stringify(key.name)} at ${line}:${column} was already set. Each argument can only be defined once`,
      );
    }
    this.#seen.add(key.name);
  }
}

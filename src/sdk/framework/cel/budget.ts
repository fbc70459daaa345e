// Limits the time and memory of one CEL program. The library has no limits, so every function call, loop
// iteration and message field goes through this budget.
import {
  type CelEnv,
  type CelList,
  type CelValue,
  celError,
  celList,
  isCelList,
  isCelMap,
} from "@bufbuild/cel";
import { isReflectList, isReflectMap, isReflectMessage } from "@bufbuild/protobuf/reflect";
import { RE2JS } from "re2js";
import { compileRegex, RegexBudget, RegexLimitError } from "#lib/base/regex-limits.ts";
import { type Expression, kindsBelow } from "./syntax-tree.ts";

type Overloads = NonNullable<ReturnType<CelEnv["funcs"]["find"]>>;

/** Leaves room for one more call below the 250 ms that a request may block its thread. */
const MAX_CPU_MS = 150;
const MAX_VALUE_BYTES = 2 << 20;
const MAX_TOTAL_BYTES = 128 << 20;
/** A call cannot be interrupted, so its worst case is checked first. */
const MAX_CALL_STEPS = 2 ** 28;
const ELEMENT_BYTES = 8;
/** Returns its argument. Programs cannot spell this name. */
const CHECKPOINT = "@checkpoint";

export class Budget {
  /** Once set, it fails the program, even if an operator such as `||` discards the error. */
  exceeded: string | undefined;
  #bytes = 0;
  #usedMs = 0;
  #startedCpuMs = 0;
  #nextCheckMs = 0;

  /** Routes all function calls of the environment through this budget. */
  constructor({ funcs }: Pick<CelEnv, "funcs">) {
    const find = funcs.find.bind(funcs);
    funcs.find = (name) => {
      const overloads = find(name);
      if (!overloads && name !== CHECKPOINT) return undefined;
      const call: Overloads["call"] = (id, target, args) => {
        try {
          return this.#call(name, target === undefined ? args : [target, ...args], () =>
            overloads ? overloads.call(id, target, args) : args[0],
          );
        } catch (error) {
          return celError(error, id);
        }
      };
      return Object.create(overloads ?? null, { call: { value: call } });
    };
  }

  /** Counts CPU time rather than elapsed time, so that a busy machine does not fail a program. */
  run<T>(evaluate: () => T): T {
    this.#startedCpuMs = cpuMs() - this.#usedMs;
    try {
      return evaluate();
    } finally {
      this.#usedMs = cpuMs() - this.#startedCpuMs;
    }
  }

  /** Replaces the library's engine, which takes about 200 ms for the first use of each Unicode class. */
  matches(text: string, pattern: string): boolean {
    try {
      new RegexBudget().add(pattern).checkMatch(text.length);
    } catch (error) {
      if (error instanceof RegexLimitError) this.#stop(error.limit);
      throw error;
    }
    return compileRegex(RE2JS, pattern).matcher(text).find();
  }

  #call(name: string, operands: readonly CelValue[], call: Call): ReturnType<Call> {
    this.#checkTime();
    const [first, second] = operands;
    if (name === "_+_" && isCelList(first) && isCelList(second)) {
      this.#allocate((first.size + second.size) * ELEMENT_BYTES);
      // The library nests the operands instead, which makes iteration cost more than the size suggests.
      return concatenated(first, second);
    }
    if (name !== "size") for (const operand of operands) this.#checkSize(sizeOf(operand, MAX_VALUE_BYTES));
    const { steps = 0, bytes = 0 } = worstCaseOf(name, operands);
    this.#checkSize(bytes);
    if (steps > MAX_CALL_STEPS) this.#stop(`${MAX_CALL_STEPS} steps in one call of ${name}`);
    const result = call();
    this.#allocate(sizeOf(result, MAX_VALUE_BYTES));
    return result;
  }

  #checkTime(): void {
    if (this.exceeded !== undefined) throw new Error(this.exceeded);
    const nowMs = performance.now();
    if (nowMs < this.#nextCheckMs) return;
    // Reading the CPU time is a system call.
    this.#nextCheckMs = nowMs + 5;
    if (cpuMs() - this.#startedCpuMs > MAX_CPU_MS) this.#stop(`${MAX_CPU_MS} ms of CPU time`);
  }

  #checkSize(bytes: number): void {
    if (bytes > MAX_VALUE_BYTES) this.#stop(`${MAX_VALUE_BYTES >> 20} MiB for one value`);
  }

  #allocate(bytes: number): void {
    this.#checkSize(bytes);
    this.#bytes += bytes;
    if (this.#bytes > MAX_TOTAL_BYTES) this.#stop(`${MAX_TOTAL_BYTES >> 20} MiB for all values`);
  }

  #stop(limit: string): never {
    this.exceeded = `exceeds the limit of ${limit}`;
    throw new Error(this.exceeded);
  }
}

type Call = () => ReturnType<Overloads["call"]>;

/** `map` and `filter` append on every iteration; copying an array is much faster than iterating a list. */
const elements = new WeakMap<CelList, readonly CelValue[]>();

function concatenated(first: CelList, second: CelList): CelList {
  const all = (elements.get(first) ?? [...first]).concat(elements.get(second) ?? [...second]);
  const list = celList(all);
  elements.set(list, all);
  return list;
}

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1000;
}

/** Counts shared parts each time that they occur, and stops counting above `limit`. */
function sizeOf(value: unknown, limit: number): number {
  if (typeof value === "string" || value instanceof Uint8Array) return value.length;
  if (typeof value !== "object") return 0;
  let size = 0;
  for (const part of partsOf(value)) {
    size += ELEMENT_BYTES + sizeOf(part, limit - size - ELEMENT_BYTES);
    if (size > limit) break;
  }
  return size;
}

function partsOf(value: unknown): Iterable<unknown> {
  if (Array.isArray(value) || isCelList(value) || isCelMap(value)) return value;
  if (isReflectList(value) || isReflectMap(value)) return value;
  if (!isReflectMessage(value)) return [];
  return value.fields.filter((field) => value.isSet(field)).map((field) => value.get(field));
}

/** For the functions whose cost is a product of their operands. A step is about one character comparison. */
function worstCaseOf(name: string, operands: readonly CelValue[]): { steps?: number; bytes?: number } {
  const [text, part, replacement, count] = operands;
  if (name === "join" && isCelList(text) && typeof part === "string")
    return { bytes: text.size * part.length };
  if (typeof text !== "string") return {};
  if (name === "format") return { steps: text.split("%").length * 2 ** 16 };
  if (typeof part !== "string") return {};
  if (!["contains", "indexOf", "lastIndexOf", "split", "replace"].includes(name)) return {};
  const steps = Math.max(text.length - part.length, 0) * part.length;
  // Searching backward is several times slower per character.
  if (name === "lastIndexOf") return { steps: steps * 4 };
  if (name !== "replace" || typeof replacement !== "string" || steps > MAX_CALL_STEPS) return { steps };
  // The library copies the text for each replacement, and finds "" as often as it is asked to.
  const found = part === "" ? Number.POSITIVE_INFINITY : text.split(part).length - 1;
  const times = Math.min(found, typeof count === "bigint" && count >= 0n ? Number(count) : text.length);
  const bytes = text.length + times * Math.max(replacement.length - part.length, 0);
  return { steps: times * (bytes / 4 + 64), bytes };
}

/** Loops and message fields can do work without calling a function. */
export function addCheckpoints(root: Expression | undefined): void {
  for (const kind of kindsBelow(root)) {
    if (kind?.case === "comprehensionExpr" && kind.value.loopCondition)
      kind.value.loopCondition = checkpoint(kind.value.loopCondition);
    if (kind?.case !== "structExpr") continue;
    for (const entry of kind.value.entries) entry.value &&= checkpoint(entry.value);
  }
}

function checkpoint(inner: Expression): Expression {
  const value = { $typeName: "cel.expr.Expr.Call" as const, function: CHECKPOINT, args: [inner] };
  return { ...inner, exprKind: { case: "callExpr", value } };
}

// Evaluates expressions of CEL. Loaded with the first program, since the library is large.
import {
  type CelFunc,
  type CelInput,
  CelScalar,
  type CelValue,
  celEnv,
  celFunc,
  isCelError,
  isCelList,
  isCelMap,
  isCelUint,
  parse,
  plan,
} from "@bufbuild/cel";
import type { Registry } from "@bufbuild/protobuf";
import {
  isReflectList,
  isReflectMap,
  isReflectMessage,
  type ReflectMessage,
} from "@bufbuild/protobuf/reflect";
import { timestampDate, timestampFromDate } from "@bufbuild/protobuf/wkt";
import { decodeBase64, encodeBase64 } from "#lib/base/bytes.ts";
import type { Pause } from "../time-slices.ts";
import { addCheckpoints, Budget } from "./budget.ts";
import { type MessageTypes, registryOf } from "./message-types.ts";
import { MIXED_ARITHMETIC, STANDARD_FUNCTIONS } from "./standard-functions.ts";
import { childrenOf, type Expression, kindsBelow } from "./syntax-tree.ts";

/** A value without the library's classes: numbers are plain, times are `Date`. */
export type PlainValue =
  string | number | boolean | null | Date | Uint8Array | Message | readonly PlainValue[];
/** Fields that the program has set, by name. */
export interface Message {
  readonly [field: string]: PlainValue;
}

export interface CelEnvironment {
  readonly types: MessageTypes;
  /** JSON values, and times as `Date`. Only numbers from `parseKeepingNumbers` can become ints. */
  readonly variables: Readonly<Record<string, unknown>>;
  /** Allows arithmetic between an int and a double. */
  readonly mixesNumbers?: boolean;
  /** The value of a template's expression, for the function `identity`. */
  identity?(expression: string): string | undefined;
}

/** `undefined`: the syntax is valid. */
export function faultInSyntax(expression: string): string | undefined {
  try {
    parse(expression);
    return undefined;
  } catch (error) {
    return (error as Error).message.replace(/^<input>:/, "");
  }
}

/** Cached by message table. */
const registries = new WeakMap<MessageTypes, Registry>();
type Tree = ReturnType<typeof parse>;
const trees = new WeakMap<object, Map<string, Tree>>();

function treeOf(expression: string): Tree {
  const parsed = parse(expression);
  requireOperandsOfHas(parsed.expr);
  addCheckpoints(parsed.expr);
  return parsed;
}

export class Evaluator {
  readonly #environment;
  readonly #budget: Budget;
  readonly #resultType: string;
  readonly #variables: Record<string, CelInput> = Object.create(null);

  constructor({ types, variables, mixesNumbers, identity }: CelEnvironment) {
    const registry = registries.get(types) ?? registryOf(types);
    registries.set(types, registry);
    const re2 = {
      compile: (pattern: string) => ({
        test: (text: string): boolean => this.#budget.matches(text, pattern),
      }),
    };
    const funcs = [
      ...functionsFor(identity),
      ...(mixesNumbers ? MIXED_ARITHMETIC : []),
      celFunc("matches", [STRING, STRING], BOOL, (text, pattern) => this.#budget.matches(text, pattern)),
    ];
    this.#environment = celEnv({ namespace: types.package, registry, re2, funcs });
    this.#resultType = types.package === "" ? types.result : `${types.package}.${types.result}`;
    this.#budget = new Budget(this.#environment);
    for (const [name, value] of Object.entries(variables)) this.#variables[name] = inputOf(value);
  }

  /**
   * @param pause awaited between parsing and running, which can each take a while
   * @param owner keeps the parsed expression for as long as it lives
   */
  async evaluate(
    expression: string,
    pause: Pause,
    owner: object,
  ): Promise<{ readonly value: unknown } | { readonly fault: string }> {
    try {
      const parsed = trees
        .getOrInsertComputed(owner, () => new Map())
        .getOrInsertComputed(expression, treeOf);
      const program = plan(this.#environment, parsed);
      await pause();
      const value = this.#budget.run(() => program(this.#variables));
      if (this.#budget.exceeded !== undefined) return { fault: this.#budget.exceeded };
      return isCelError(value) ? { fault: value.message } : { value };
    } catch (error) {
      // The library recurses once for each operator of a chain.
      if (error instanceof RangeError) return { fault: "is nested too deeply" };
      throw error;
    }
  }

  define(name: string, value: unknown): void {
    this.#variables[name] = value as CelInput;
  }

  /** `undefined`: the value is not a message of the result type. */
  messageOf(value: unknown): Message | undefined {
    return isReflectMessage(value) && value.desc.typeName === this.#resultType
      ? plainMessage(value)
      : undefined;
  }
}

/** The library's `has(a.b)` is false if there is no variable `a`. `has([a][0].b)` fails, as in OpenBao. */
function requireOperandsOfHas(root: Expression | undefined): void {
  for (const kind of kindsBelow(root)) {
    if (kind?.case !== "selectExpr" || !kind.value.testOnly || !kind.value.operand) continue;
    const first = parse("[][0]").expr;
    const list = childrenOf(first?.exprKind).find((one) => one?.exprKind.case === "listExpr")?.exprKind;
    if (list?.case === "listExpr") list.value.elements.push(kind.value.operand);
    if (first) kind.value.operand = first;
  }
}

/** As in OpenBao, a number in a request is an int if it is written as one and fits. */
function numberOf(text: string): bigint | number {
  const integer = /^-?\d{1,19}$/.test(text) ? BigInt(text) : undefined;
  return integer !== undefined && BigInt.asIntN(64, integer) === integer ? integer : Number(text);
}

const { isRawJSON } = JSON as unknown as { isRawJSON(value: object): value is { rawJSON: string } };

/** The library would read an object with a `$typeName` key as a message, such as a wrapped string. */
function inputOf(value: unknown): CelInput {
  if (typeof value !== "object" || value === null || value instanceof Uint8Array) return value as CelInput;
  if (value instanceof Date) return timestampFromDate(value);
  if (Array.isArray(value)) return value.map(inputOf);
  if (isRawJSON(value)) return numberOf(value.rawJSON);
  const entries = new Map<string, CelInput>();
  for (const [key, one] of Object.entries(value)) entries.set(key, inputOf(one));
  return entries;
}

function plainMessage(message: ReflectMessage): Message {
  const set = message.fields.filter((field) => message.isSet(field));
  return Object.fromEntries(set.map((field) => [field.name, plainOf(message.get(field))]));
}

function plainOf(value: unknown): PlainValue {
  if (typeof value === "bigint") return Number(value);
  if (isReflectMessage(value)) {
    return value.desc.typeName === "google.protobuf.Timestamp"
      ? timestampDate(value.message as Parameters<typeof timestampDate>[0])
      : plainMessage(value);
  }
  if (isReflectMap(value))
    return Object.fromEntries([...value].map(([key, one]) => [String(key), plainOf(one)]));
  if (isReflectList(value)) return [...value].map(plainOf);
  return value as PlainValue;
}

const { STRING, BOOL, BYTES, DYN } = CelScalar;
const EMAIL = /^[^\s@<>()[\]\\,;:"]{1,64}@[^\s@<>()[\]\\,;:"]{1,253}$/;
const NOT_IN_EMAIL = /(?:^|[.@])\.|\.(?:@|$)|\p{Cc}/u;

const FIXED: readonly CelFunc[] = [
  ...STANDARD_FUNCTIONS,
  celFunc("check_valid_email", [STRING], BOOL, (text) => EMAIL.test(text) && !NOT_IN_EMAIL.test(text)),
  celFunc("decode_json", [STRING], DYN, (text) => {
    try {
      return inputOf(JSON.parse(text));
    } catch {
      return false;
    }
  }),
  celFunc("encode_json", [DYN], STRING, (value) => JSON.stringify(jsonOf(value))),
  celFunc("base64.encode", [BYTES], STRING, encodeBase64),
  celFunc("base64.decode", [STRING], BYTES, (text) => {
    const bytes = decodeBase64(text);
    if (!bytes) throw new Error("base64.decode: the text is not in base64");
    return bytes;
  }),
];

/** `identity("identity.entity.name")`, as in templates of policies; "": the caller has no such value. */
function functionsFor(identity: ((expression: string) => string | undefined) | undefined): CelFunc[] {
  if (!identity) return [...FIXED];
  return [...FIXED, celFunc("identity", [STRING], STRING, (expression) => identity(expression) ?? "")];
}

function jsonOf(value: CelValue): unknown {
  if (typeof value === "bigint") return Number(value);
  if (isCelUint(value)) return Number(value.value);
  if (isCelList(value)) return [...value].map(jsonOf);
  if (isCelMap(value)) return Object.fromEntries([...value].map(([key, one]) => [String(key), jsonOf(one)]));
  return value;
}

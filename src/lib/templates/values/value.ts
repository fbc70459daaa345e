// The values of a template with the types that Go would give them: printed types, argument checks and
// comparisons depend on them. Text is a byte text (see text/byte-text.ts), `bigint` is Go's int, `number` its
// float64.
//
// `undefined` is no value; `null` is a nil interface, which is the value of a missing map key.

export type Value =
  undefined | null | string | boolean | number | bigint | Integer | JsonNumber | List | Dict | Struct | Count;

export type IntegerType =
  | "int8"
  | "int16"
  | "int32"
  | "int64"
  | "uint"
  | "uint8"
  | "uint16"
  | "uint32"
  | "uint64"
  | "time.Duration"
  | "time.Month"
  | "time.Weekday";

/** An integer with a type other than int. */
export class Integer {
  readonly type: IntegerType;
  readonly value: bigint;

  /** Wraps around as Go's arithmetic does. */
  constructor(type: IntegerType, value: bigint) {
    const bits = Number(/\d+/.exec(type)?.[0] ?? 64);
    this.type = type;
    this.value = type.startsWith("u") ? BigInt.asUintN(bits, value) : BigInt.asIntN(bits, value);
  }

  get isUnsigned(): boolean {
    return this.type.startsWith("u");
  }
}

/** An integer that prints as a name unless the format asks for a number, such as a month. */
export class NamedInteger extends Integer {
  readonly name: string;

  constructor(type: IntegerType, value: bigint, name: string) {
    super(type, value);
    this.name = name;
  }
}

/** A number in a response of Vault, with the server's notation. */
export class JsonNumber {
  readonly text: string;

  constructor(text: string) {
    this.text = text;
  }
}

/** A slice. */
export class List {
  /** Go's name of the elements' type. */
  readonly itemType: string;
  readonly items: Value[];
  /** A nil slice, which is null in JSON. */
  readonly isNil: boolean;

  constructor(itemType: string, items: Value[], isNil = false) {
    this.itemType = itemType;
    this.items = items;
    this.isNil = isNil;
  }
}

export type Key = string | boolean | number | bigint | null;

/** A map, which functions may change. */
export class Dict {
  readonly keyType: string;
  readonly valueType: string;
  readonly entries: Map<Key, Value>;
  readonly isNil: boolean;

  constructor(types: { key: string; value: string }, entries: Map<Key, Value> = new Map(), isNil = false) {
    this.keyType = types.key;
    this.valueType = types.value;
    this.entries = entries;
    this.isNil = isNil;
  }
}

/** A struct, or with `isPointer` a pointer to a struct. */
export class Struct {
  /** The type with its package, such as `dependency.Secret`. */
  readonly typeName: string;
  readonly fields: ReadonlyMap<string, Value>;
  readonly methods: ReadonlyMap<string, TemplateFunction>;
  readonly isPointer: boolean;
  readonly isNil: boolean;

  constructor(
    typeName: string,
    fields: Readonly<Record<string, Value>>,
    options: {
      methods?: Readonly<Record<string, TemplateFunction>>;
      isPointer?: boolean;
      isNil?: boolean;
    } = {},
  ) {
    this.typeName = typeName;
    this.fields = new Map(Object.entries(fields));
    this.methods = new Map(Object.entries(options.methods ?? {}));
    this.isPointer = options.isPointer ?? false;
    this.isNil = options.isNil ?? false;
  }

  /** The result of its String method, if it has one. */
  get text(): string | undefined {
    return undefined;
  }
}

/** The result of `loop`: a range of numbers that are not stored in a list. */
export class Count {
  readonly start: bigint;
  readonly end: bigint;

  constructor(start: bigint, end: bigint) {
    this.start = start;
    this.end = end;
  }
}

/** Type of a parameter. `any` turns a missing value into nil; `value` receives it as it is. */
export type ParameterType =
  | "string"
  | "int"
  | "uint32"
  | "bool"
  | "float64"
  | "any"
  | "value"
  | "strings"
  | "anys"
  | "map"
  | "time"
  | "duration"
  | "location"
  | "version"
  | "certificate";

export interface TemplateFunction {
  readonly parameters: readonly ParameterType[];
  /** The type of any further arguments. */
  readonly rest?: ParameterType;
  call(...values: Value[]): Value;
}

export const ANY = "interface {}";

export const anyList = (items: Value[]): List => new List(ANY, items);
export const textList = (items: string[]): List => new List("string", items);
export const byteList = (bytes: string): List =>
  new List(
    "uint8",
    Array.from(bytes, (byte) => new Integer("uint8", BigInt(byte.charCodeAt(0)))),
  );
export const anyDict = (entries: Iterable<readonly [string, Value]> = []): Dict =>
  new Dict({ key: "string", value: ANY }, new Map(entries));
export const textDict = (entries: Iterable<readonly [string, string]>): Dict =>
  new Dict({ key: "string", value: "string" }, new Map(entries));

export const int64 = (value: bigint): Integer => new Integer("int64", value);

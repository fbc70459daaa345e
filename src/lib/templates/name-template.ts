// Templates for the accounts that engines create, such as their names: Go's template language with Vault's
// functions for them (https://developer.hashicorp.com/vault/docs/concepts/username-templating).
import { digestOf } from "#lib/crypto/hash-function.ts";
import { randomBase62, randomUuid } from "#lib/crypto/random-text.ts";
import { FunctionError } from "./function-error.ts";
import { BUILTINS } from "./functions/builtins.ts";
import { define, type Functions } from "./functions/define.ts";
import { decodeBase64, encodeBase64, replaceText } from "./functions/texts.ts";
import { Budget } from "./language/budget.ts";
import { execute } from "./language/execution.ts";
import { parseTemplate, type Templates } from "./language/parser.ts";
import { TemplateError } from "./language/template-error.ts";
import { fromBytes, ofBuffer, toBuffer, toBytes } from "./text/byte-text.ts";
import { toLower, toUpper } from "./text/letters.ts";
import { formatMs } from "./values/instant.ts";
import { integerOf } from "./values/kinds.ts";
import { Struct, type Value } from "./values/value.ts";

const LIMITS = { textBytes: 64 * 1024, steps: 10_000, depth: 10 };
const MAX_SOURCE_BYTES = 64 * 1024;
/** Total of one rendering. Steps count only results, and a function may do much work for a short one. */
const MAX_ARGUMENT_BYTES = 256 * 1024;
const MAX_NAME_BYTES = 4096;
const MAX_RANDOM = 1024;
const HASH_LENGTH = 8;

/** The values that a template can use, by names such as `DisplayName` and `RoleName`. */
export type NameFacts = Readonly<Record<string, string>>;

export class NameTemplate {
  #nowMs = 0;
  #argumentBytes = 0;
  /** Replaces every random character. */
  #filler: string | undefined;
  readonly #functions: ReadonlyMap<string, Functions[string]>;
  readonly #templates: Templates;

  /** @throws TemplateError */
  constructor(text: string) {
    if (Buffer.byteLength(text) > MAX_SOURCE_BYTES)
      throw new TemplateError(`the template is longer than ${MAX_SOURCE_BYTES} bytes`, { line: 1 });
    const varying = { ...times(() => this.#nowMs), ...randoms(() => this.#filler) };
    const functions = Object.entries({ ...BUILTINS, ...NAMES, ...varying });
    this.#functions = new Map(functions.map(([name, called]) => [name, this.#metered(name, called)]));
    this.#templates = parseTemplate(toBytes(text), {
      name: "template",
      delimiters: { left: "{{", right: "}}" },
      isFunction: (name) => this.#functions.has(name),
    });
  }

  /** @param nowMs the current time. @throws TemplateError */
  render(facts: NameFacts, nowMs: number, maxBytes = MAX_NAME_BYTES): string {
    this.#nowMs = nowMs;
    this.#argumentBytes = 0;
    const fields = Object.fromEntries(Object.entries(facts).map(([name, fact]) => [name, toBytes(fact)]));
    const rendered = execute(
      {
        templates: this.#templates,
        functions: this.#functions,
        budget: new Budget({ ...LIMITS, outputBytes: maxBytes }),
        failsOnMissingKey: false,
        hasReadSecret: () => false,
      },
      "template",
      new Struct("dbplugin.UsernameMetadata", fields),
    );
    return fromBytes(rendered);
  }

  /** Whether a random value reaches the output. A template may skip its call, or truncate all of it. */
  hasRandomPart(facts: NameFacts, nowMs: number): boolean {
    try {
      const [one, other] = ["a", "b"].map((filler) => {
        this.#filler = filler;
        return this.render(facts, nowMs);
      });
      return one !== other;
    } finally {
      this.#filler = undefined;
    }
  }

  #metered(name: string, called: Functions[string]): Functions[string] {
    const call = (...values: Value[]): Value => {
      this.#argumentBytes += bytesRead(name, values);
      if (this.#argumentBytes <= MAX_ARGUMENT_BYTES) return called.call(...values);
      throw new FunctionError(`the template passes more than ${MAX_ARGUMENT_BYTES} bytes to functions`);
    };
    return { ...called, call };
  }
}

function bytesRead(name: string, values: readonly Value[]): number {
  const bytes = values.reduce<number>(
    (sum, value) => sum + (typeof value === "string" ? value.length : 0),
    0,
  );
  if (name !== "printf") return bytes;
  const format = String(values[0]);
  // With `%[1]s`, every directive can read the same argument again.
  return bytes * format.split("[").length + paddingOf(format, values);
}

/** An upper bound of the widths and precisions in a format. */
function paddingOf(format: string, values: readonly Value[]): number {
  const largest = values.reduce<number>(
    (max, one) => Math.max(max, Math.abs(Number(integerOf(one) ?? 0))),
    0,
  );
  const directives = (format.match(/%[-+# .*\d[\]]*/g) ?? []).join("");
  const widths = directives.match(/\d+|\*/g) ?? [];
  return widths.reduce((sum, width) => sum + (width === "*" ? largest : Number(width)), 0);
}

const hex = (text: string): string => toBuffer(text).toString("hex");
const sha256 = (text: string): string => Buffer.from(digestOf("sha2-256", toBuffer(text))).toString("hex");

function longerThan(least: number, length: bigint): number {
  if (length > least) return Number(length);
  throw new FunctionError(`max length must be > ${least} but was ${length}`);
}

const NAMES: Functions = {
  truncate: define(["int", "string"], (length, text) => text.slice(0, longerThan(0, length))),
  truncate_sha256: define(["int", "string"], (length, text) => {
    const kept = longerThan(HASH_LENGTH, length) - HASH_LENGTH;
    if (text.length <= length) return text;
    return text.slice(0, kept) + sha256(text.slice(kept)).slice(0, HASH_LENGTH);
  }),
  uppercase: define(["string"], toUpper),
  lowercase: define(["string"], toLower),
  replace: define(["string", "string", "string"], (from, to, text) => replaceText(text, from, to)),
  sha256: define(["string"], sha256),
  base64: define(["string"], (text) => encodeBase64(text)),
  decode_base64: define(["string"], (text) => decodeBase64(text)),
  hex: define(["string"], hex),
  decode_hex: define(["string"], (text) => {
    if (/^(?:[\da-fA-F]{2})*$/.test(text)) return ofBuffer(Buffer.from(text, "hex"));
    throw new FunctionError("encoding/hex: invalid byte or odd length hex string");
  }),
  /** Active Directory wants passwords in this encoding. */
  utf16le: define(["string"], (text) => ofBuffer(Buffer.from(fromBytes(text), "utf16le"))),
};

function randoms(filler: () => string | undefined): Functions {
  const filled = (text: string): string => {
    const character = filler();
    return character === undefined ? text : text.replace(/\w/g, character);
  };
  return {
    random: define(["int"], (length) => {
      if (length > 0n && length <= MAX_RANDOM) return filled(randomBase62(Number(length)));
      throw new FunctionError(`random takes a length from 1 to ${MAX_RANDOM}`);
    }),
    uuid: define([], () => filled(randomUuid())),
  };
}

function times(nowMs: () => number): Functions {
  return {
    unix_time: define([], () => String(Math.floor(nowMs() / 1000))),
    unix_time_millis: define([], () => String(Math.floor(nowMs()))),
    timestamp: define(["string"], (layout) => formatMs(layout, nowMs())),
  };
}

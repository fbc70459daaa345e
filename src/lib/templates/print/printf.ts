// Go's `fmt.Sprintf`: flags, widths, `*`, numbered arguments, and error texts for arguments that do not fit.
import { runeAt } from "../text/byte-text.ts";
import { checkSize } from "../text/size.ts";
import { integerOf, typeName } from "../values/kinds.ts";
import type { Value } from "../values/value.ts";
import { type Flags, PLAIN } from "./flags.ts";
import { printValue } from "./values.ts";

const FLAGS: Readonly<Record<string, keyof Flags>> = {
  "#": "sharp",
  "0": "zero",
  "+": "plus",
  "-": "minus",
  " ": "space",
};
/** Maximum width and precision, as in Go. */
const MAX_WIDTH = 1_000_000;

export function printf(format: string, values: readonly Value[]): string {
  return new Formatter(format, values).text();
}

class Formatter {
  readonly #format: string;
  readonly #values: readonly Value[];
  #at = 0;
  #next = 0;
  #isReordered = false;
  /** Whether the argument index of the current directive is valid. */
  #isGoodIndex = true;
  #isAfterIndex = false;

  constructor(format: string, values: readonly Value[]) {
    this.#format = format;
    this.#values = values;
  }

  text(): string {
    let text = "";
    while (this.#at < this.#format.length) {
      const percent = this.#format.indexOf("%", this.#at);
      if (percent < 0) {
        text += this.#format.slice(this.#at);
        break;
      }
      text += this.#format.slice(this.#at, percent);
      this.#at = percent + 1;
      text += this.#directive();
      checkSize(text.length);
    }
    return text + this.#extra();
  }

  #directive(): string {
    this.#isGoodIndex = true;
    this.#isAfterIndex = false;
    const flags = this.#flags();
    this.#argumentIndex();
    const errors = this.#width(flags) + this.#precision(flags);
    if (!this.#isAfterIndex) this.#argumentIndex();
    if (this.#at >= this.#format.length) return `${errors}%!(NOVERB)`;
    const { bytes } = runeAt(this.#format, this.#at);
    const verb = this.#format.slice(this.#at, this.#at + bytes);
    this.#at += bytes;
    return errors + this.#formatted(verb, flags);
  }

  #formatted(verb: string, flags: Flags): string {
    if (verb === "%") return "%";
    if (!this.#isGoodIndex) return `%!${verb}(BADINDEX)`;
    if (this.#next >= this.#values.length) return `%!${verb}(MISSING)`;
    const value = this.#values[this.#next++];
    return printValue(value, verb, verb === "v" || verb === "w" ? asGoSyntax(flags) : flags);
  }

  #flags(): Flags {
    const flags: Flags = {};
    for (;;) {
      const flag = FLAGS[this.#format.charAt(this.#at)];
      if (flag === undefined) return flags;
      Object.assign(flags, { [flag]: true });
      this.#at++;
    }
  }

  /** `[3]`: selects the next value. */
  #argumentIndex(): void {
    if (this.#format.charAt(this.#at) !== "[") return;
    this.#isReordered = true;
    const end = this.#format.indexOf("]", this.#at);
    const digits = this.#format.slice(this.#at + 1, end);
    this.#at = end < 0 ? this.#at + 1 : end + 1;
    const isNumber = end >= 0 && /^\d{1,7}$/.test(digits);
    const index = Number(digits) - 1;
    if (isNumber && index >= 0 && index < this.#values.length) this.#next = index;
    else this.#isGoodIndex = false;
    this.#isAfterIndex = isNumber;
  }

  #width(flags: Flags): string {
    if (this.#format.charAt(this.#at) !== "*") {
      flags.width = this.#number();
      if (this.#isAfterIndex && flags.width !== undefined) this.#isGoodIndex = false;
      return "";
    }
    const width = this.#argumentWidth();
    if (width === undefined) return "%!(BADWIDTH)";
    flags.width = Math.abs(width);
    if (width < 0) Object.assign(flags, { minus: true, zero: false });
    return "";
  }

  #precision(flags: Flags): string {
    if (this.#format.charAt(this.#at) !== "." || this.#at + 1 >= this.#format.length) return "";
    this.#at++;
    if (this.#isAfterIndex) this.#isGoodIndex = false;
    this.#isAfterIndex = false;
    this.#argumentIndex();
    if (this.#format.charAt(this.#at) !== "*") {
      flags.precision = this.#number() ?? 0;
      return "";
    }
    const precision = this.#argumentWidth();
    if (precision === undefined || precision < 0) return "%!(BADPREC)";
    flags.precision = precision;
    return "";
  }

  #number(): number | undefined {
    const digits = /^\d+/.exec(this.#format.slice(this.#at, this.#at + 20))?.[0];
    if (digits === undefined) return undefined;
    this.#at += digits.length;
    return Number(digits) <= MAX_WIDTH ? Number(digits) : undefined;
  }

  #argumentWidth(): number | undefined {
    this.#at++;
    this.#isAfterIndex = false;
    if (this.#next >= this.#values.length) return undefined;
    const value = Number(integerOf(this.#values[this.#next++]) ?? Number.NaN);
    return Math.abs(value) <= MAX_WIDTH ? value : undefined;
  }

  #extra(): string {
    if (this.#isReordered || this.#next >= this.#values.length) return "";
    const described = this.#values
      .slice(this.#next)
      .map((value) =>
        value === undefined || value === null
          ? "<nil>"
          : `${typeName(value)}=${printValue(value, "v", PLAIN)}`,
      );
    return `%!(EXTRA ${described.join(", ")})`;
  }
}

function asGoSyntax({ sharp, plus, ...flags }: Flags): Flags {
  return { ...flags, sharpV: sharp, plusV: plus };
}

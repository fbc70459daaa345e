// A pod's injector annotations, with defaults from the injector's settings.
import { parseBoolean } from "#lib/base/boolean-text.ts";
import { describeDurationFault, parseDurationMs } from "#lib/base/duration.ts";
import { canonicalQuantity } from "./quantity.ts";
import { Rejection, type Stage } from "./rejection.ts";

export const PREFIX = "vault.hashicorp.com/";

/** Truncates values in messages, since content may have landed in the wrong annotation. */
const SHOWN_CHARACTERS = 40;

export class Annotations {
  readonly #texts: ReadonlyMap<string, string>;

  /** @param texts keyed by the name after the prefix */
  constructor(texts: ReadonlyMap<string, string>) {
    this.#texts = texts;
  }

  static of(texts: ReadonlyMap<string, string>): Annotations {
    const own = [...texts].filter(([name]) => name.startsWith(PREFIX));
    return new Annotations(new Map(own.map(([name, text]) => [name.slice(PREFIX.length), text])));
  }

  /** Returns a copy with `defaults` for missing annotations. */
  withDefaults(defaults: Readonly<Record<string, string>>): Annotations {
    return new Annotations(new Map([...Object.entries(defaults), ...this.#texts]));
  }

  has(name: string): boolean {
    return this.#texts.has(name);
  }

  /** Empty if it is absent. */
  text(name: string): string {
    return this.#texts.get(name) ?? "";
  }

  /** The values whose names start with `beginning`, keyed by the rest of the name. */
  below(beginning: string): [rest: string, text: string][] {
    return [...this.#texts].flatMap(([name, text]) =>
      name.startsWith(beginning) ? [[name.slice(beginning.length), text]] : [],
    );
  }

  /** Separated by commas. */
  list(name: string): readonly string[] {
    const text = this.text(name);
    return text === "" ? [] : text.split(",");
  }

  /** False if it is absent or empty. @throws Rejection */
  flag(name: string, stage: Stage = "agent"): boolean {
    const text = this.text(name);
    const value = text === "" ? false : parseBoolean(text);
    if (value !== undefined) return value;
    throw this.#unfit(name, 'write "true" or "false"', stage);
  }

  /** 0 if it is absent or empty. @throws Rejection */
  wholeNumber(name: string): number {
    const text = this.text(name);
    const value = Number(text);
    if (/^\d*$/.test(text) && Number.isSafeInteger(value)) return value;
    throw this.#unfit(name, "write a whole number, such as 1000");
  }

  /** 0 if it is absent or empty. @throws Rejection */
  share(name: string): number {
    const text = this.text(name);
    if (/^(\d+\.?\d*|\.\d+)?$/.test(text)) return Number(text);
    throw this.#unfit(name, "write a number, such as 0.9");
  }

  /** @returns the value unchanged. @throws Rejection */
  duration(name: string): string {
    const fault = parseDurationMs(this.text(name));
    if (typeof fault === "number") return this.text(name);
    const reason = `annotation ${PREFIX}${name} ${describeDurationFault(fault)}`;
    const which = name === "auth-max-backoff" ? "max" : "min";
    throw new Rejection("defaults", `error parsing ${which} backoff as duration: ${reason}`);
  }

  /** In canonical form; `undefined` if empty. @throws Rejection */
  quantity(name: string): string | undefined {
    const text = this.text(name);
    if (text === "") return undefined;
    const quantity = canonicalQuantity(text);
    if (quantity !== undefined) return quantity;
    throw this.#unfit(name, "write a quantity, such as 250m, 0.5 or 128Mi", "patch");
  }

  #unfit(name: string, advice: string, stage: Stage = "agent"): Rejection {
    const text = this.text(name);
    const shown = text.length > SHOWN_CHARACTERS ? `${text.slice(0, SHOWN_CHARACTERS)}…` : text;
    return new Rejection(stage, `annotation ${PREFIX}${name} is ${JSON.stringify(shown)}: ${advice}`);
  }
}

/** Omits empty fields, such as those of absent annotations. */
export function nonEmpty(members: Readonly<Record<string, string>>): Readonly<Record<string, string>> {
  return Object.fromEntries(Object.entries(members).filter(([, text]) => text !== ""));
}

// What a form needs to know about a field. OpenAPI carries it to the web UI. None of it validates a request.
import type { Field, FormCase, FormHints } from "./field.ts";
import { text } from "./scalars.ts";

function hinted<F extends Field<unknown>>(field: F, hints: FormHints, help = ""): F {
  return { ...field, description: field.description + help, form: { ...field.form, ...hints } };
}

/** A string with a fixed set of values. The handler checks it, and may also accept other spellings. */
export function choice(choices: readonly string[], description = listed(choices)): Field<string> {
  return withChoices(choices, text(description));
}

function listed(choices: readonly string[]): string {
  return `"${choices.slice(0, -1).join('", "')}" or "${choices.at(-1)}".`;
}

export function withChoices<T>(choices: readonly string[], field: Field<T>): Field<T> {
  return hinted(field, { choices });
}

/** @param value a number or duration, which the handler still has to apply */
export function withDefault<T>(value: number | string, field: Field<T>): Field<T> {
  return hinted(field, { default: String(value) }, ` Default: ${value}.`);
}

export function defaultFrom<T>(name: string, field: Field<T>): Field<T> {
  return hinted(field, { defaultFrom: name }, ` Default: ${name}.`);
}

export function irreversible(field: Field<boolean>): Field<boolean> {
  return hinted(field, { irreversible: true }, " Cannot be disabled again.");
}

export function multiline<F extends Field<unknown>>(field: F, isMultiline = true): F {
  return hinted(field, { multiline: isMultiline });
}

export function longText(description: string): Field<string> {
  return multiline(text(description));
}

export function pemBlocks<F extends Field<unknown>>(field: F): F {
  return hinted(field, { multiline: "pem" });
}

/** Generates the field's description from the cases. */
export function byCase<F extends Field<unknown>>(field: F, cases: readonly FormCase[], prefix = ""): F {
  const help = cases.map(({ when, description }) => `${prefix}${when.join(", ")}: ${description}`);
  return hinted({ ...field, description: help.join(" ") }, { cases });
}

export function onlyFor<F extends Field<unknown>>(when: readonly string[], field: F, prefix = ""): F {
  return byCase(field, [{ when, description: field.description }], prefix);
}

export function onlyWith<F extends Field<unknown>>(when: string, field: F): F {
  return onlyFor([when], field, "With ");
}

export function onlyForType<F extends Field<unknown>>(type: string, field: F): F {
  return onlyFor([type], field, "Type ");
}

/** For a parameter that is deprecated, has no effect, or belongs to another operation than the write. */
export function apiOnly<T>(field: Field<T>): Field<T> {
  return hinted(field, { hidden: true });
}

// What a form needs to know about a field. OpenAPI carries it to the web UI. None of it validates a request.
import type { Field, FormHints } from "./field.ts";
import { text } from "./scalars.ts";

function hinted<T>(field: Field<T>, hints: FormHints, help = ""): Field<T> {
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

/** For a parameter that is deprecated, has no effect, or belongs to another operation than the write. */
export function apiOnly<T>(field: Field<T>): Field<T> {
  return hinted(field, { hidden: true });
}

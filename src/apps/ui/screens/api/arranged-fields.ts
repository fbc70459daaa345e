// Arranges the fields that apply to a form's current choices: essential ones first, then those with good
// defaults.
import type { Description, FormDescription } from "#sdk/logical/description.ts";
import type { FormCase } from "#sdk/logical/fields/field.ts";
import { textOf } from "../../api/json.ts";
import { databaseKind } from "./database-kinds.ts";
import type { Typed } from "./field-values.ts";
import type { ApiField } from "./open-api.ts";

export interface FieldGroup {
  readonly title: string;
  readonly fields: readonly ApiField[];
  /** Other groups are collapsed at first. */
  readonly isOpen: boolean;
}

/** Matches the last or first segment of the path. */
export function formFor(template: string, forms: Description["forms"]): FormDescription | undefined {
  const words = template.split("/");
  return forms?.[words.at(-1) ?? ""] ?? forms?.[words[0] ?? ""];
}

/** Number of visible fields in a form without a description. */
const FIRST = 8;

export function arrangedFields(form: FormDescription | undefined, all: readonly ApiField[], typed: Typed) {
  const fields = fittingFields(all, typed);
  const place = databaseKind(typed.plugin_name ?? "")?.fields ?? "connection_url";
  const taken = new Set<ApiField>();
  const take = (some: readonly ApiField[]): readonly ApiField[] => {
    for (const field of some) taken.add(field);
    return some;
  };
  const isOfTokens = ({ name }: ApiField): boolean => /^token_(?!label)/.test(name);
  const groups: readonly FieldGroup[] = form
    ? form.groups.map(([title, names, how]) => {
        const asked = names.replace("connection_url", place).split(" ");
        const named = asked.flatMap((name) => fields.find((field) => field.name === name) ?? []);
        return { title, fields: take(named), isOpen: how !== "folded" };
      })
    : [
        {
          title: "",
          fields: take(fields.filter((field) => !isOfTokens(field)).slice(0, FIRST)),
          isOpen: true,
        },
      ];
  return {
    groups,
    ofTokens: take(fields.filter((field) => isOfTokens(field) && !taken.has(field))),
    others: fields.filter((field) => !taken.has(field)),
  };
}

/** The form's choices, keyed by the words that cases use, and whether each is selected. */
function choicesOf(fields: readonly ApiField[], typed: Typed): ReadonlyMap<string, boolean> {
  const choices = new Map<string, boolean>();
  for (const { name, options } of fields) {
    const value = typed[name] ?? "";
    choices.set(name, value !== "" && value !== "false");
    // It is unknown which fields an unlisted value needs.
    if (!options.includes(value)) continue;
    for (const option of options) {
      const kind = databaseKind(option);
      const word = kind?.described ?? kind?.name ?? option;
      choices.set(word, choices.get(word) === true || option === value);
    }
  }
  return choices;
}

/** @returns the field as it appears with these choices; `undefined` if it applies only to others */
function fieldFor(field: ApiField, choices: ReadonlyMap<string, boolean>): ApiField | undefined {
  const isKnown = ({ when }: FormCase): boolean => when.length > 0 && when.every((word) => choices.has(word));
  if (!field.form?.cases?.some(isKnown)) return field;
  const cases = field.form.cases.filter((one) => !isKnown(one) || one.when.some((word) => choices.get(word)));
  if (cases.every(({ hidden }) => hidden)) return undefined;
  const sentences = cases.map((one) =>
    isKnown(one) || one.when.length === 0
      ? one.description.replace(/^./, (first) => first.toUpperCase())
      : `${one.when.join(", ")}: ${one.description}`,
  );
  const multiline = cases.map((one) => one.multiline ?? field.form?.multiline).find(Boolean) ?? false;
  return {
    ...field,
    description: sentences.join(" ").replaceAll("`", ""),
    form: { ...field.form, multiline },
  };
}

/** Fields that have a value stay, whatever is selected. */
function fittingFields(fields: readonly ApiField[], typed: Typed): readonly ApiField[] {
  const choices = choicesOf(fields, typed);
  return fields.flatMap((field) => {
    const fitting = fieldFor(field, choices);
    if (fitting) return [fitting];
    const value = typed[field.name] ?? "";
    return value === "" || value === textOf(field.byDefault) ? [] : [field];
  });
}

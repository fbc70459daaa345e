// Arranges the fields that apply to a form's current choices: essential ones first, then those with good
// defaults. A description names the choice that its field belongs to: "MySQL, MongoDB: PEM of a client
// certificate", "otp: port of sshd", "With auto_rebuild: …".
import type { Description, FormDescription } from "#sdk/logical/description.ts";
import { textOf } from "../../api/json.ts";
import { databaseKind } from "./database-kinds.ts";
import type { Typed } from "./field-values.ts";
import { IDLE } from "./guessed-forms.ts";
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

const CONDITION = /^(?:With |Type )?([\w -]+(?:, [\w -]+)*): (.)/;
/** Several choices may each have a sentence. */
const SENTENCES = /(?<=\. )(?!Default: )(?=[A-Z][\w ]+: )/;

/** The form's choices, keyed by the words that descriptions use, and whether each is selected. */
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

/** @returns what the description says about these choices; `undefined` if it is only about others */
function descriptionFor(description: string, choices: ReadonlyMap<string, boolean>): string | undefined {
  const sentences = description.split(SENTENCES).flatMap((sentence) => {
    const words = CONDITION.exec(sentence)?.[1]?.split(", ") ?? [];
    if (words.length === 0 || !words.every((word) => choices.has(word))) return [sentence];
    const isMeant = words.some((word) => choices.get(word));
    return isMeant ? [sentence.replace(CONDITION, (_, __, first: string) => first.toUpperCase())] : [];
  });
  const text = sentences.join("").trim();
  return text === "" || IDLE.test(text) ? undefined : text;
}

/** Fields that have a value stay, whatever is selected. */
function fittingFields(fields: readonly ApiField[], typed: Typed): readonly ApiField[] {
  const choices = choicesOf(fields, typed);
  return fields.flatMap((field) => {
    if (field.description === "") return [field];
    const description = descriptionFor(field.description, choices);
    if (description !== undefined) return [{ ...field, description }];
    const value = typed[field.name] ?? "";
    return value === "" || value === textOf(field.byDefault) ? [] : [field];
  });
}

// Translates the catalog's English descriptions of engines and auth methods.
import { CATALOG as ENGLISH } from "#config/builtins/catalog.ts";
import type { Description, FieldGroupDescription, LoginDescription } from "#sdk/logical/description.ts";
import { english, t } from "./texts.ts";

const KEYS = new Map(Object.entries(english).map(([key, text]) => [text, key]));

/** The files in `catalog/` are keyed by the English text, and omit texts that the UI already has. */
function translated(text: string): string {
  const texts: Readonly<Record<string, string>> = t;
  return texts[text] ?? texts[KEYS.get(text) ?? ""] ?? text;
}

function loginOf(login: LoginDescription): LoginDescription {
  const fields = login.fields.map((field) => ({ ...field, label: translated(field.label) }));
  return { ...login, name: translated(login.name), fields };
}

function listsOf({ lists }: Description) {
  return lists?.map(({ newText, ...list }) => ({
    ...list,
    title: translated(list.title),
    empty: translated(list.empty),
    ...(newText && { newText: translated(newText) }),
  }));
}

function formsOf({ forms = {} }: Description) {
  const groupOf = ([title, ...rest]: FieldGroupDescription) => [translated(title), ...rest] as const;
  return Object.fromEntries(
    Object.entries(forms).map(([name, form]) => [name, { ...form, groups: form.groups.map(groupOf) }]),
  );
}

export const CATALOG: readonly Description[] = ENGLISH.map((one) => {
  const { about, login, setup } = one;
  const lists = listsOf(one);
  return {
    ...one,
    about: translated(about),
    forms: formsOf(one),
    ...(login && { login: loginOf(login) }),
    ...(lists && { lists }),
    ...(setup && { setup: { ...setup, text: translated(setup.text) } }),
  };
});

export function descriptionOf(type: string, kind: Description["kind"]): Description | undefined {
  return CATALOG.find((one) => one.type === type && one.kind === kind);
}

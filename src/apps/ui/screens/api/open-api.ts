// Reads the paths of a mount, with their parameters and operations, from its OpenAPI description.

import type { FormHints } from "#sdk/logical/fields/field.ts";
import type { WriteEffect } from "#sdk/logical/operation.ts";
import { isObject, type JsonObject, listOf, objectOf, textOf } from "../../api/json.ts";
import { guessedEffect, guessedHints, guessedUnsupported } from "./guessed-forms.ts";

/** Every write that declares its form has it. */
const EFFECT = "x-coffer-writeEffect";

export interface ApiPath {
  /** Below the mount, such as `keys/{name}/rotate`. */
  readonly template: string;
  readonly summary: string;
  /** Summary of each operation; `undefined` if the path does not support it. */
  readonly read: string | undefined;
  readonly list: string | undefined;
  readonly write: string | undefined;
  readonly delete: string | undefined;
  readonly effect?: WriteEffect;
  readonly isUnsupported?: boolean;
  readonly fields: readonly ApiField[];
  /** Descriptions of the path parameters. */
  readonly parameters: Readonly<Record<string, string>>;
}

export function pathsIn(document: JsonObject): readonly ApiPath[] {
  const schemas = objectOf(objectOf(document.components).schemas);
  const paths = objectOf(document.paths);
  // The list paths of external plugins end with a slash.
  const plain = (template: string): string =>
    template.slice(0, -1) in paths ? template : template.replace(/\/$/, "");
  return Object.entries(paths).map(([template, item]) =>
    pathOf(plain(template).slice(1), objectOf(item), schemas),
  );
}

function pathOf(template: string, item: JsonObject, schemas: JsonObject): ApiPath {
  const [get, post, patch] = [item.get, item.post, item.patch].map((one) =>
    isObject(one) ? one : undefined,
  );
  const flag = listOf(get?.parameters).find((one) => objectOf(one).name === "list");
  const onlyLists = flag !== undefined && objectOf(flag).required === true;
  const read = get && !onlyLists ? textOf(get.summary) : undefined;
  const write = post ?? patch;
  const parameters = listOf(item.parameters).map((one) => {
    const { name, description } = objectOf(one);
    return [textOf(name), textOf(description)];
  });
  return {
    template,
    summary: textOf(item.description).replaceAll("`", ""),
    read,
    list: flag ? textOf(get?.summary) : undefined,
    write: write && textOf(write.summary),
    delete: isObject(item.delete) ? textOf(item.delete.summary) : undefined,
    effect:
      (write?.[EFFECT] as WriteEffect | undefined) ??
      guessedEffect(template, textOf(write?.summary), read !== undefined),
    isUnsupported: (item["x-coffer-unsupported"] ?? guessedUnsupported(textOf(item.description))) === true,
    fields: fieldsOf(write ?? {}, schemas),
    parameters: Object.fromEntries(parameters),
  };
}

function fieldsOf(operation: JsonObject, schemas: JsonObject): readonly ApiField[] {
  const [content] = Object.values(objectOf(objectOf(operation.requestBody).content));
  const schema = objectOf(objectOf(content).schema);
  // External plugins refer to their schemas by name.
  const { properties } = objectOf(schemas[textOf(schema.$ref).replace(/.*\//, "")] ?? schema);
  const all = objectOf(properties);
  const { except } = objectOf(operation["x-coffer-keepsOmitted"]);
  const fields = Object.entries(all).map(([name, value]): ApiField => {
    const field = objectOf(value);
    const described = {
      type: textOf(field.type),
      description: textOf(field.description).replaceAll("`", ""),
      isDuration: field.format === "seconds",
    };
    const form: FormHints = EFFECT in operation ? objectOf(field["x-coffer-form"]) : guessedHints(described);
    return {
      name,
      ...described,
      form,
      isSensitive: objectOf(field["x-vault-displayAttrs"]).sensitive === true,
      options: form.choices ?? [],
      byDefault: field.default,
      hasKeepFlag: `${name}_set` in all,
      isKept: Array.isArray(except) && !except.includes(name),
      isExternal: schema.$ref !== undefined,
      splitsItems: field["x-coffer-splitsItems"] === true,
    };
  });
  const flags = fields.filter(({ hasKeepFlag }) => hasKeepFlag).map(({ name }) => `${name}_set`);
  return fields
    .filter(({ name, form }) => !form?.hidden && !flags.includes(name))
    .map((field) => {
      const old = fields.find(
        ({ name, form }) => form?.aliasOf === field.name && field.name === `token_${name}`,
      );
      return old ? { ...field, oldName: old.name } : field;
    });
}

export interface ApiField {
  readonly name: string;
  readonly type: string;
  readonly description: string;
  readonly isDuration: boolean;
  readonly isSensitive: boolean;
  readonly form?: FormHints;
  readonly options: readonly string[];
  readonly byDefault: unknown;
  /** A write that omits this secret deletes it, unless it sends `NAME_set`. */
  readonly hasKeepFlag: boolean;
  /** A write that omits this field keeps its stored value. */
  readonly isKept?: boolean;
  /** Declared by an external plugin, which does not say what a write keeps. */
  readonly isExternal?: boolean;
  /** The server splits the items of this list at commas. In other lists, a comma is data. */
  readonly splitsItems?: boolean;
  /** The deprecated alias of a `token_*` field. */
  readonly oldName?: string;
}

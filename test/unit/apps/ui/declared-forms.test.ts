// Forms follow declarations. Help text counts only for external plugins.
import assert from "node:assert/strict";
import { test } from "node:test";
import { arrangedFields } from "#apps/ui/screens/api/arranged-fields.ts";
import { type ApiPath, pathsIn } from "#apps/ui/screens/api/open-api.ts";
import { openApiOf } from "#core/help/open-api.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { declaredMounts } from "#test/declared-paths.ts";

const DOCUMENTS = JSON.stringify(
  declaredMounts().map(({ paths }) =>
    openApiOf([{ base: "/", parameters: [], paths: paths as AnyPath<unknown>[] }]),
  ),
);

function formsWithout(...keys: string[]): readonly ApiPath[] {
  const omit = (key: string, value: unknown) =>
    keys.includes(key) && typeof value !== "object" ? undefined : value;
  return JSON.parse(DOCUMENTS, omit).flatMap(pathsIn);
}

/** One line for each field that a form shows. A single value is no choice, and lists only suggest values. */
function fieldsIn(forms: readonly ApiPath[]): Set<string> {
  return new Set(
    forms.flatMap(({ template, fields }) =>
      fields.map(({ name, type, options, oldName, form }) => {
        const choices = type === "string" && options.length > 1 ? [...new Set(options)] : [];
        return [template, name, choices, oldName, form?.default, form?.defaultFrom, form?.irreversible].join(
          " ",
        );
      }),
    ),
  );
}

const DECLARED = formsWithout();

test("the fields, choices, defaults and questions of forms do not depend on help text", () => {
  const bare = formsWithout("description", "summary");
  assert.deepEqual([...fieldsIn(bare).symmetricDifference(fieldsIn(DECLARED))], []);
  assert.deepEqual(
    bare.map(({ effect }) => effect),
    DECLARED.map(({ effect }) => effect),
  );
});

test("a field declares what its help text says (sdk/logical/fields/form.ts)", () => {
  const guessed = fieldsIn(formsWithout("x-coffer-writeEffect"));
  assert.deepEqual([...guessed.symmetricDifference(fieldsIn(DECLARED))], []);
});

/** The visible fields for each choice, and which of them are text areas. */
function layoutsIn(forms: readonly ApiPath[]): Set<string> {
  const lines = forms.flatMap(({ template, fields, isUnsupported }, at) => {
    if (isUnsupported) return [template];
    const choices = (DECLARED[at]?.fields ?? []).flatMap(({ name, type, options }) =>
      type === "string" ? options.map((one) => ({ [name]: one })) : [],
    );
    return [{}, ...choices].flatMap((typed) =>
      arrangedFields({ groups: [] }, fields, typed).others.map(({ name, type, options, form }) => {
        const isText = type === "array" || (type === "string" && options.length < 2);
        return [template, Object.entries(typed), name, isText && !!form?.multiline].join(" ");
      }),
    );
  });
  return new Set(lines);
}

test("conditions, text areas and unsupported paths are declared, and agree with the help text", () => {
  const bare = DECLARED.map((path) => ({
    ...path,
    fields: path.fields.map((one) => ({ ...one, description: "" })),
  }));
  const guessed = formsWithout("x-coffer-writeEffect", "x-coffer-unsupported");
  assert.deepEqual([...layoutsIn(bare).symmetricDifference(layoutsIn(guessed))], []);
});

test("a path that sounds destructive declares its writeEffect, unless it is known to be harmless", () => {
  const undeclared = formsWithout("x-coffer-writeEffect").filter(
    ({ write, effect }, at) =>
      write !== undefined && effect !== "ordinary" && DECLARED[at]?.effect === "ordinary",
  );
  assert.deepEqual(
    undeclared.map(({ template }) => template),
    ["tidy-cancel", "keys/{name}/soft-delete-restore", "undelete/{path}"],
  );
});

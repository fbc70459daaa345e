import assert from "node:assert/strict";
import { test } from "node:test";
import { typedOf } from "#apps/ui/screens/api/field-values.ts";
import { pathsIn } from "#apps/ui/screens/api/open-api.ts";
import { openApiOf } from "#core/help/open-api.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { ENGINES } from "#test/all-engines.ts";
import { ownPaths } from "#test/security/written-fields.ts";

test("a checkbox whose hint says that it is on by default starts checked", async () => {
  const paths = [...ENGINES.flatMap((engine) => engine.paths), ...Object.values(await ownPaths()).flat()];
  const forms = paths.flatMap((path) =>
    pathsIn(openApiOf([{ base: "/", parameters: [], paths: [path as AnyPath<unknown>] }])),
  );
  const boxes = forms.flatMap(({ template, fields }) =>
    fields
      .filter(({ type, description }) => type === "boolean" && /default:? true\./i.test(description))
      .map(({ name }) => ({ template, name, shown: typedOf(fields, undefined)[name] })),
  );
  assert.ok(boxes.some(({ name }) => name === "renewable"));
  assert.deepEqual(
    boxes.filter(({ shown }) => shown !== "true"),
    [],
  );
});

// What a description says of an engine is what the engine declares.
import assert from "node:assert/strict";
import { test } from "node:test";
import { CATALOG } from "#config/builtins/catalog.ts";
import type { AnyPath } from "#sdk/logical/path.ts";
import { ENGINES } from "#test/all-engines.ts";

const engineOf = (kind: string, type: string) =>
  ENGINES.find((engine) => engine.kind === kind && (engine.type === type || engine.formerType === type)) ??
  assert.fail(`no engine serves ${type}`);

const words = (pattern: string) => pattern.split("/");

test("each engine has a description", () => {
  const described = CATALOG.map(({ kind, type }) => `${kind} ${type}`);
  assert.deepEqual(
    ENGINES.filter(({ kind, type }) => !described.includes(`${kind} ${type}`)),
    [],
  );
});

for (const { kind, type, login, hasLockout = false, lists = [], setup, forms = {} } of CATALOG) {
  test(`${kind} ${type}: its login, lists and forms are there`, () => {
    const paths: readonly AnyPath<never>[] = engineOf(kind, type).paths;
    const declared = (pattern: string) => paths.find((path) => path.pattern === pattern);
    assert.equal(
      paths.some(({ lockoutName }) => lockoutName !== undefined),
      hasLockout,
    );
    for (const { folder } of lists) {
      // Names with slashes are listed by the path that reads them.
      const path = declared(folder) ?? declared(`${folder}/:name*`);
      assert.ok(path?.operations.list, folder);
    }
    if (setup) assert.ok(declared(setup.path)?.operations.update, setup.path);
    if (login && type !== "oidc") {
      const path = paths.find(({ pattern }) => words(pattern)[0] === "login");
      for (const { name } of login.fields) assert.ok(path && name in path.fields, name);
    }
    for (const [word, { groups, first = {} }] of Object.entries(forms)) {
      const taking = paths.filter(
        ({ pattern, operations }) => operations.update && words(pattern).includes(word),
      );
      const names = [...groups.flatMap(([, fields]) => fields.split(" ")), ...Object.keys(first)];
      for (const name of names)
        assert.ok(
          taking.some(({ fields }) => name in fields),
          `${word}: ${name}`,
        );
    }
  });
}

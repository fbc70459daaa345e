import assert from "node:assert/strict";
import { test } from "node:test";
import { fillEach, fillStatement } from "#engines/database/statements/fill-statement.ts";
import { piecesOf } from "#engines/database/statements/sql-text.ts";
import { statementsOf } from "#engines/database/statements/statement-list.ts";
import { seededRandom } from "#test/seeded-random.ts";

const POSTGRESQL = { hasBackslashes: false, isPostgresql: true };
const MYSQL = { hasBackslashes: true, isPostgresql: false };

const CASES: readonly [string, string, string][] = [
  [
    `CREATE ROLE "{{name}}" PASSWORD '{{password}}'`,
    `CREATE ROLE "a""b" PASSWORD 'c''d\\'`,
    "quotes are doubled",
  ],
  [`DROP ROLE {{name}}`, `DROP ROLE "a""b"`, "a bare name becomes an identifier"],
  [`PASSWORD {{password}}`, `PASSWORD 'c''d\\'`, "any other bare value becomes a text"],
  [`PASSWORD E'{{password}}'`, `PASSWORD E'c''d\\\\'`, "backslashes are doubled where they escape"],
  [`PASSWORD $x$\{{password}}$x$`, `PASSWORD $$c'd\\$$`, "between dollars nothing is escaped"],
  [
    `DO $do$ BEGIN CREATE ROLE "{{name}}"; END $do$`,
    `DO $$ BEGIN CREATE ROLE "a""b"; END $$`,
    "a block of code is code",
  ],
  [`-- of "{{name}}\nSELECT 1`, `-- of "{{name}}\nSELECT 1`, "comments stay as they are"],
  [
    `/* a /* {{name}} ' */ */ SELECT '{{name}}'`,
    `/* a /* {{name}} ' */ */ SELECT 'a"b'`,
    "also in each other",
  ],
];
for (const [statement, expected, what] of CASES) {
  test(what, () =>
    assert.equal(fillStatement(statement, { name: 'a"b', password: "c'd\\" }, POSTGRESQL), expected),
  );
}

test("a value that could change code in a text is refused; a harmless one is not", () => {
  const statement = `EXECUTE 'DROP ROLE "{{name}}"'`;
  assert.throws(() => fillStatement(statement, { name: 'a"b' }, POSTGRESQL), /\{\{name\}\} must stand alone/);
  assert.equal(fillStatement(statement, { name: "v-ann-1" }, POSTGRESQL), `EXECUTE 'DROP ROLE "v-ann-1"'`);
  assert.equal(fillStatement("SET x_{{name}}", { name: "ann" }, POSTGRESQL), "SET x_ann");
  assert.throws(
    () => fillStatement("SET x_{{name}}", { name: "a b" }, POSTGRESQL),
    /\{\{name\}\} must stand/,
  );
});

test("where there is no password, its placeholder does not become one", () => {
  const statement = `CREATE ROLE "{{name}}" PASSWORD '{{password}}' -- {{later}}`;
  const values = { name: "ann", public_key: "x" };
  assert.throws(() => fillStatement(statement, values, POSTGRESQL), /\{\{password\}\} has no value here/);
  assert.equal(
    fillStatement("DROP ROLE {{name}} {{later}}", values, POSTGRESQL),
    'DROP ROLE "ann" {{later}}',
  );
});

test("statements are divided at semicolons of code only", () => {
  const text = "CREATE USER '{{name}}'@'%' IDENTIFIED BY 'a;b'; /* ; */ GRANT SELECT ON *.* TO {{name}}@'%';";
  assert.deepEqual(fillEach(text, { name: "it's" }, MYSQL), [
    "CREATE USER 'it''s'@'%' IDENTIFIED BY 'a;b'",
    "/* ; */ GRANT SELECT ON *.* TO 'it''s'@'%'",
  ]);
});

test("whatever a value is, the statement around it stays the same", () => {
  const random = seededRandom(7);
  const signs = `'"\`\\$;-/*# {}ab\n`;
  const templates = [
    `CREATE ROLE "{{name}}" PASSWORD '{{name}}'; GRANT x TO {{name}}`,
    `DO $a$ BEGIN PERFORM '{{name}}'; END $a$; SELECT E'{{name}}', '1'`,
    "SELECT $${{name}}$$, '{{name}}' -- '{{name}}",
  ];
  for (let turn = 0; turn < 5_000; turn++) {
    const syntax = turn % 2 === 0 ? POSTGRESQL : MYSQL;
    const template = templates[turn % (syntax.isPostgresql ? 3 : 1)] ?? "";
    const value = Array.from({ length: 1 + (turn % 9) }, () => signs[random.below(signs.length)]).join("");
    const shape = (text: string) =>
      piecesOf(text, syntax).map((piece) => [piece.kind, piece.kind === "code" && piece.text]);
    const filled = fillStatement(template, { name: value }, syntax);
    const plain = fillStatement(template, { name: "plain" }, syntax);
    assert.deepEqual(
      shape(filled),
      shape(plain),
      `${template} with ${JSON.stringify(value)} gives ${filled}`,
    );
  }
});

test("statements come as SQL, as JSON, or as base64 of either", () => {
  const statements = ["CREATE USER a, b", "GRANT x"];
  const json = JSON.stringify(statements);
  for (const sent of [
    statements,
    [json],
    [btoa(json)],
    statements.map((one) => btoa(one)),
    [...statements, " "],
  ]) {
    assert.deepEqual(statementsOf(sent), statements);
  }
});

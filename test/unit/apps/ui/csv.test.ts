import assert from "node:assert/strict";
import { test } from "node:test";
import { csvOf } from "#apps/ui/parts/csv.ts";

const cellOf = (text: string): string => csvOf([[text]]).slice(1, -2);

test("a cell that begins like a formula stays text", () => {
  for (const formula of ["=1+1", "+1", "-1", "@SUM(A1)", " =1", "＝1"])
    assert.equal(cellOf(formula), `"'${formula}"`);
});

test("a formula after a separator of another locale stays text", () => {
  assert.equal(cellOf("kv/a;=1\t@b\n+c"), `"kv/a;'=1\t'@b\n'+c"`);
});

test("other cells are only quoted", () => {
  assert.equal(csvOf([['a-b="c"', "d,e"], [""]]), '\uFEFF"a-b=""c""","d,e"\r\n""\r\n');
});

import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { CORE_FOLDERS } from "#test/mutants/generated/core-folders.ts";
import { instrument, mutantsOf } from "#test/mutants/generated/mutant.ts";
import { sampleOf, scoreTable, type Verdict } from "#test/mutants/generated/score.ts";
import { mutantSwitch } from "#test/mutants/generated/switch.ts";

const mutants = mutantsOf("f.ts", "function f(n) { if (n < 5) n = n + 1; logger.info(n > 0); return n; }");

function run(call: string, $mutant: object): unknown {
  assert.ok(mutants[0]);
  return runInNewContext(instrument(mutants[0].node.getSourceFile(), mutants) + call, {
    $mutant,
    logger: { info() {} },
  });
}

test("each mutant changes one expression, and only when it is enabled", () => {
  const results = (enabled: number): unknown => run("[4, 5, 6].map(f).join()", mutantSwitch(enabled));
  assert.equal(results(-1), "5,5,6");
  assert.deepEqual(Object.fromEntries(mutants.map(({ id }, number) => [id, results(number)])), {
    "f.ts:1:21: n < 5 → true": "5,6,7",
    "f.ts:1:21: n < 5 → false": "4,5,6",
    "f.ts:1:21: n < 5 → <=": "5,6,6",
    "f.ts:1:28: n = n + 1 → remove": "4,5,6",
    "f.ts:1:32: n + 1 → -": "3,5,6",
  });
});

test("a mutant is reached if its code runs, and hit only if it would change a value", () => {
  const runs = new Map<number, boolean>();
  run(
    "f(6)",
    mutantSwitch(-1, (mutant, changes) => runs.set(mutant, changes)),
  );
  assert.deepEqual(Object.fromEntries(runs), { 0: true, 1: false, 2: false });
});

test("an object literal is not treated as a condition", () => {
  const ids = mutantsOf("f.ts", "let f = (a) => ({ ...(a && { a }) })").map(({ id }) => id);
  assert.deepEqual(ids, ["f.ts:1:23: a → true"]);
});

const idsIn = (folder: string, length: number) =>
  Array.from({ length }, (_, at) => ({ id: `${folder}${at}` }));
const population = [...idsIn("src/storage/", 1000), ...idsIn("src/seals/", 10)];

test("small folders are filled up to the minimum, after the even draw", () => {
  const even = sampleOf(population, { seed: 1, count: 20, minimum: 0 });
  const filled = sampleOf(population, { seed: 1, count: 20, minimum: 5 });
  assert.deepEqual([even.length, filled.slice(0, 20)], [20, even]);
  assert.equal(filled.filter(({ id }) => id.startsWith("src/seals/")).length, 5);
});

test("the table has each folder's sample size, and counts unreached code apart from survivors", () => {
  const outcomes = ["killed", "killed", "survived", "not reached"] as const;
  const verdicts = outcomes.map((outcome, at): Verdict => ({ id: `src/seals/${at}`, outcome }));
  assert.deepEqual(
    scoreTable(population, verdicts, verdicts.slice(0, 3)).replaceAll(/ +/g, " ").split("\n"),
    [
      "folder mutants sample killed survived not reached score",
      "src/storage/ 1000 0 0 0 0 -",
      "src/seals/ 10 4 2 1 1 50%",
      "overall 1010 3 2 1 0 66%",
    ],
  );
});

test("every directory of the core in ARCHITECTURE.md is mutated", () => {
  const section = /^## The core$(.*?)^## /ms.exec(readFileSync("ARCHITECTURE.md", "utf8"))?.[1] ?? "";
  const named = [...section.matchAll(/`([\w/-]+\/)`/g)].flatMap(([, name]) =>
    name === "core/" ? [] : [name],
  );
  const files = globSync(named.map((name) => `src/{,core/}${name}**/*.ts`));
  assert.ok(files.length > 300, String(files.length));
  const folders = Object.keys(CORE_FOLDERS);
  assert.deepEqual(
    files.filter((file) => !folders.some((folder) => file.startsWith(folder))),
    [],
  );
});

test("every filter of a core folder selects a test file", () => {
  const tests = globSync("test/**/*.test.ts");
  const filters = Object.values(CORE_FOLDERS).flat();
  assert.deepEqual(
    filters.filter((filter) => !tests.some((file) => file.includes(filter))),
    [],
  );
});

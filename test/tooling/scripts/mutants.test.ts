import assert from "node:assert/strict";
import { globSync, mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { runInNewContext } from "node:vm";
import { CORE_FOLDERS, SLOW_TESTS } from "#test/mutants/generated/core-folders.ts";
import { detection } from "#test/mutants/generated/detection.ts";
import { clearDrops, PUBLISHED_SCORES, scoresIn } from "#test/mutants/generated/floor.ts";
import { instrument, mutantsOf } from "#test/mutants/generated/mutant.ts";
import { ENDLESS, ReusedProcess } from "#test/mutants/generated/reused-process.ts";
import { sampleOf, scoresOf, scoreTable, type Verdict } from "#test/mutants/generated/score.ts";
import { mutantSwitch } from "#test/mutants/generated/switch.ts";
import { seededRandom } from "#test/seeded-random.ts";

const mutants = mutantsOf("f.ts", "function f(n) { if (n < 5) n = n + 1; logger.info(n > 0); return n; }");

function run(call: string, $mutant: object): unknown {
  assert.ok(mutants[0]);
  return runInNewContext(instrument(mutants[0].node.getSourceFile(), mutants) + call, {
    $mutant,
    logger: { info() {} },
  });
}

test("each mutant changes one expression, and only when it is enabled", () => {
  const results = (enabled: number): unknown =>
    run(
      "[4, 5, 6].map(f).join()",
      mutantSwitch(() => enabled),
    );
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
    mutantSwitch(
      () => -1,
      (mutant, changes) => runs.set(mutant, changes),
    ),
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
    scoreTable(scoresOf(population, verdicts, verdicts.slice(0, 3)))
      .replaceAll(/ +/g, " ")
      .split("\n"),
    [
      "folder mutants sample killed survived not reached score",
      "storage 1000 0 0 0 0 -",
      "seals 10 4 2 1 1 50%",
      "overall 1010 3 2 1 0 66%",
    ],
  );
});

test("a failure counts only if its test passes without the mutant, and a timeout only if it repeats", async () => {
  /** @param messages of the failures in successive runs */
  const after = (...messages: (string | undefined)[]) =>
    detection(
      async () => {
        const message = messages.shift();
        return message === undefined ? undefined : { name: "adds", index: 0, message };
      },
      { file: "a.test.ts", mutant: 1 },
    );
  const [wrong, timeout] = ["1 !== 2", "a leader: not within 500 ms"];
  for (const runs of [[], [wrong, wrong, wrong], [timeout], ["the process crashed"]])
    assert.equal(await after(...runs), undefined);
  for (const runs of [[wrong], [wrong, wrong], [timeout, undefined, timeout], [ENDLESS, ENDLESS, ENDLESS]])
    assert.equal(await after(...runs), "adds");
});

test("a reused process stops at a file's first failure, and runs the next job without that mutant", async (t) => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-reused-"));
  const file = join(folder.path, "a.test.ts");
  writeFileSync(
    file,
    `import { test } from "node:test";
    const is = (mutant: number) => process.env.COFFER_MUTANT === String(mutant);
    test("waits", () => is(1) && new Promise(() => {}));
    test("throws", () => { if (is(1) || is(2)) throw new Error(); });
    test("exits", () => is(3) && process.exit());`,
  );
  const worker = new ReusedProcess(process.cwd());
  t.after(() => worker.close());
  const failed = [];
  for (const job of [
    { mutant: 1 },
    { mutant: 1, only: 1 },
    { mutant: 2 },
    { mutant: undefined },
    { mutant: 3 },
  ])
    failed.push((await worker.run({ file, ...job }, 10))?.name);
  assert.deepEqual(failed, ["waits", "throws", "throws", undefined, "exits"]);
});

const published = scoresIn(readFileSync(PUBLISHED_SCORES, "utf8"));

test("every folder has a published score from at least 50 mutants", () => {
  assert.deepEqual(
    published
      .filter(({ sample }) => sample >= 50)
      .map(({ name }) => name)
      .sort(),
    [...Object.keys(CORE_FOLDERS).map((folder) => folder.slice(4, -1)), "overall"].sort(),
  );
});

test("a clear drop is reported, and so is a folder without a published score", () => {
  const before = scoresIn("| `seals` | 50 | 47 | 3 | 0 | 94% |\n| overall | 400 | 320 | 50 | 30 | 80% |");
  const now = [
    { name: "seals", sample: 50, killed: 30 },
    { name: "overall", sample: 400, killed: 270 },
    { name: "cluster", sample: 50, killed: 50 },
  ];
  assert.deepEqual(clearDrops(before, now), [
    "seals dropped from 47 of 50 to 30 of 50",
    "overall dropped from 320 of 400 to 270 of 400",
    "cluster has no published score",
  ]);
  assert.deepEqual(clearDrops(now.slice(0, 2), before), []);
});

test("sampling noise fails fewer than 1 of 100 runs", () => {
  const random = seededRandom(1);
  const draw = () =>
    published.map(({ name, sample, killed }) => {
      let drawn = 0;
      for (let mutant = 0; mutant < sample; mutant++) if (random.below(sample) < killed) drawn++;
      return { name, sample, killed: drawn };
    });
  const failed = Array.from({ length: 500 }, () => clearDrops(draw(), draw())).filter(
    (drops) => drops.length > 0,
  );
  assert.ok(failed.length < 5, failed.join());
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
  const filters = [...Object.values(CORE_FOLDERS).flat(), ...SLOW_TESTS];
  assert.deepEqual(
    filters.filter((filter) => !tests.some((file) => file.includes(filter))),
    [],
  );
});

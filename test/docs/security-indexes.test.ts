// advisories.md and bad-inputs.md in test/security are indexes of tests, made from the tests themselves.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { checkPage, DOCS, madeTable } from "#test/security/made-tables.ts";
import { advisoriesInTests, badInputsInTests, type Mention } from "#test/security/test-index.ts";

const ADVISORIES = "../test/security/advisories.md";

const advisories = advisoriesInTests();
const badInputs = badInputsInTests();

/** Ids of a letter have numbers: as numbers they are in order. */
const byId = new Intl.Collator("en", { numeric: true }).compare;
const idOf = ({ ids }: Mention): string => ids[0] ?? "";

function table(mentions: readonly Mention[]): string {
  const rows = mentions.map(({ ids, says, file }) => [ids.join(", "), says, file]);
  return madeTable(["Ids", "What the test says", "Test"], rows);
}

/** One row for each id, or for ids that are spoken of together, and file. */
function rowsOf(mentions: readonly Mention[], letter: string): Mention[] {
  const rows = new Map<string, Mention>();
  for (const { ids, says, file } of mentions) {
    const own = ids.filter((id) => id.startsWith(letter));
    if (own.length === 0) continue;
    const key = `${own.join()} ${file}`;
    const before = rows.get(key)?.says;
    rows.set(key, { ids: own, says: before === undefined ? says : `${before}; ${says}`, file });
  }
  return [...rows.values()].sort((a, b) => byId(idOf(a), idOf(b)));
}

/** Ids in the table that ends a page. */
function dueIn(name: string): string[] {
  const [, due = ""] = readFileSync(join(DOCS, name), "utf8").split(/^## (?:Without a test|To be tested) /m);
  return [...due.matchAll(/^\| [^|]+ \| ([^|]+) \|/gm)].flatMap(([, ids = ""]) => ids.split(", "));
}

/** The advisory IDs and descriptions are written in the page; only the test files are generated. */
function describedAdvisories(): { ids: string[]; description: string }[] {
  const [tested = ""] = readFileSync(join(DOCS, ADVISORIES), "utf8").split("<!-- end -->");
  return [...tested.matchAll(/^\| ((?:CVE|GHSA|CL)-[^|]+) \| ([^|]+) \|/gm)].map(
    ([, ids = "", description = ""]) => ({ ids: ids.split(", "), description }),
  );
}

test("test/security/advisories.md describes exactly the advisories that tests name", () => {
  const described = describedAdvisories().flatMap(({ ids }) => ids);
  const tested = new Set(advisories.flatMap(({ ids }) => ids));
  assert.deepEqual(described.sort(byId), [...tested].sort(byId));
});

test("test/security/advisories.md lists the test files of each advisory", () => {
  const rows = describedAdvisories().map(({ ids, description }) => {
    const files = advisories.filter((mention) => mention.ids.some((id) => ids.includes(id)));
    return [ids.join(", "), description, [...new Set(files.map(({ file }) => file))].join(", ")];
  });
  checkPage(ADVISORIES, () => madeTable(["Advisory", "Verified behavior", "Test files"], rows));
});

test("test/security/bad-inputs.md lists the tests of bad inputs", () => {
  checkPage("../test/security/bad-inputs.md", (letter) => table(rowsOf(badInputs, letter)));
});

test("entries listed as untested have no test", () => {
  const tested = new Set([...advisories, ...badInputs].flatMap(({ ids }) => ids));
  const due = [...dueIn(ADVISORIES), ...dueIn("../test/security/bad-inputs.md")];
  assert.ok(due.includes("CVE-2023-0620"));
  assert.deepEqual(
    due.filter((id) => tested.has(id)),
    [],
  );
});

test("of the bad inputs none is missing: each has a test, or is due with a feature", () => {
  const known = new Set([...badInputs.flatMap(({ ids }) => ids), ...dueIn("../test/security/bad-inputs.md")]);
  const corpus = { H: 26, J: 15, P: 17, T: 27, A: 13, U: 14, C: 14, R: 21, S: 16, L: 11, X: 10 };
  const expected = Object.entries(corpus).flatMap(([letter, count]) =>
    Array.from({ length: count }, (_, at) => `${letter}${at + 1}`),
  );
  assert.deepEqual(
    expected.filter((id) => id !== "S3" && !known.has(id)),
    [],
  );
});

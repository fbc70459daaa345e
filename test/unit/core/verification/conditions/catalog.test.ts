import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join, relative } from "node:path";
import { test } from "node:test";
import { CONDITIONS } from "#core/verification/conditions/catalog.ts";
import { sentenceOf } from "#core/verification/conditions/condition.ts";
import { canCause } from "#core/verification/conditions/listing.ts";
import * as data from "#test/conditions/of-data.ts";
import * as hosts from "#test/conditions/of-hosts.ts";
import * as members from "#test/conditions/of-members.ts";
import { table } from "../../../config/documentation.ts";

const FILE = join(import.meta.dirname, "../../../../../docs/operate/troubleshooting.md");
const MADE = /(<!-- Made from [^\n]* -->\n).*(<!-- end of the made part -->)/s;

function linkTo(page: string): string {
  return relative("operate", page).replace(/^troubleshooting\.md/, "");
}

test("each condition has a trial on real nodes", () => {
  const tables = Object.entries({ ...data, ...hosts, ...members }).filter(([name]) => name.startsWith("OF_"));
  const tried = tables.flatMap(([, trials]) => Object.keys(trials));
  assert.deepEqual(tried.sort(), Object.keys(CONDITIONS).sort());
});

test("each cause is a condition or an effect, and no condition causes itself", () => {
  const names = Object.keys(CONDITIONS);
  const known = [...names, ...Object.values(CONDITIONS).flatMap(({ effects }) => effects)];
  for (const [name, { follows = [] }] of Object.entries(CONDITIONS)) {
    assert.deepEqual(
      follows.filter((one) => !known.includes(one)),
      [],
    );
    const causes = new Set(names.filter((one) => canCause(one, name)));
    for (const cause of causes) for (const one of names) if (canCause(one, cause)) causes.add(one);
    assert.ok(!causes.has(name), name);
  }
});

test("the troubleshooting page lists exactly the conditions that there are", () => {
  const rows = Object.entries(CONDITIONS).map(([name, { page, severity, meaning }]) => [
    `[\`${name}\`](${linkTo(page)})`,
    severity,
    sentenceOf(meaning),
  ]);
  const text = readFileSync(FILE, "utf8");
  assert.match(text, MADE);
  const lines = table(["Condition", "Severity", "Meaning"], rows).join("\n");
  const renewed = text.replace(MADE, (_, begin, end) => `${begin}\n${lines}\n${end}`);
  if (process.env.UPDATE_DOCS === "1") writeFileSync(FILE, renewed);
  else assert.equal(text, renewed, "run npm run generate");
});

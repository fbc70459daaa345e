// docs/reference/metrics.md has a table of all metrics, made from their descriptions.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { METRICS } from "#lib/metrics/catalogue.ts";
import { isOwn } from "#lib/metrics/rendering/exposure.ts";
import { textNameOf } from "#lib/metrics/rendering/prometheus-text.ts";
import { table } from "../../config/documentation.ts";

const FILE = join(import.meta.dirname, "../../../../docs/reference/metrics.md");
const MADE = /(<!-- Made from [^\n]* -->\n).*(<!-- end of the made part -->)/s;

test("docs/reference/metrics.md lists exactly the metrics that there are", () => {
  const rows = METRICS.map(({ name, type, help }) => {
    const shown = textNameOf(isOwn(name) ? name : `vault.${name}`, type, "prometheus");
    return [`\`${shown}\``, type, help];
  });
  rows.sort(([a = ""], [b = ""]) => (a < b ? -1 : 1));
  const text = readFileSync(FILE, "utf8");
  assert.ok(MADE.test(text), "the made part has its two marks");
  const lines = table(["Metric", "Type", "What it tells"], rows).join("\n");
  const renewed = text.replace(MADE, (_, begin, end) => `${begin}\n${lines}\n${end}`);
  if (process.env.UPDATE_DOCS === "1") writeFileSync(FILE, renewed);
  else assert.equal(text, renewed, "run npm run generate");
});

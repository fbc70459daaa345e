// The troubleshooting page must keep up with the alert rules and with the product's messages.
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { RULES } from "./alert-rules.ts";

const ROOT = join(import.meta.dirname, "../..");
const read = (file: string): string => readFileSync(join(ROOT, file), "utf8");

/** The code spans in the first column of a section's table. */
function entriesOf(heading: string): string[] {
  const sections = read("docs/operate/troubleshooting.md").split(/^## /m);
  const cells = sections.find((section) => section.startsWith(heading))?.match(/^\| [^|]+/gm) ?? [];
  return Array.from(cells.join("\n").matchAll(/`([^`]+)`/g), ([, text = ""]) => text);
}

test("every alert has exactly one entry", () => {
  const rules = read("docs/monitoring/alerts.yml").matchAll(/- alert: (\w+)/g);
  const alerts = new Set(Array.from(rules, ([, name]) => name));
  assert.ok(alerts.size > 0);
  assert.deepEqual(entriesOf("Alerts").sort(), [...alerts].sort());
});

test("every quoted error text occurs in the source", () => {
  const sources = globSync("src/**/*.ts", { cwd: ROOT }).map(read);
  const quoted = entriesOf("Error messages");
  assert.ok(quoted.length > 0);
  assert.deepEqual(
    quoted.filter((text) => !sources.some((source) => source.includes(text))),
    [],
  );
});

test("every alert has a severity, and names a section of the manual", () => {
  for (const { alert, labels, annotations } of RULES) {
    assert.match(
      labels?.severity ?? "",
      alert === "CofferNotWell" ? /^fail$/ : /^(critical|warning)$/,
      alert,
    );
    const [page = "", anchor = ""] =
      annotations.runbook?.split("#") ?? assert.fail(`${alert} has no runbook`);
    assert.match(read(page), new RegExp(`^#+ ${anchor.replaceAll("-", " ")}$`, "im"), alert);
  }
});

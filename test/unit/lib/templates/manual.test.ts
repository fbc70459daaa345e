// Every example of docs/integrate/templates.md gives what the page says.
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { Template } from "#lib/templates/template.ts";
import { portsWith, secretResponse } from "#test/templates/fake-responses.ts";

const manual = readFileSync(join(import.meta.dirname, "../../../../docs/integrate/templates.md"), "utf8");
const EXAMPLE = /```gotemplate\n(.*?)```\n\n```text\n(.*?)```/gs;

const database = secretResponse('{"data":{"url":"postgres://db/orders","pool":12}}', true);
const kafka = secretResponse('{"data":{"brokers":["k1:9092","k2:9092"]}}', true);
const names = { kind: "names", names: ["database", "kafka"], folder: "app/data/orders/" } as const;
const ports = portsWith({
  "vault.list(app/orders)": names,
  "vault.read(app/orders/database)": database,
  "vault.read(app/orders/kafka)": kafka,
  "vault.read(app/data/orders/database if it exists)": database,
  "vault.read(app/data/orders/kafka if it exists)": kafka,
});

const examples = [...manual.matchAll(EXAMPLE)];

test("the manual has examples", () => assert.equal(examples.length, 5));

for (const [, template = "", output] of examples) {
  test(`the manual's example ${JSON.stringify(template.slice(0, 40))}`, () => {
    const delimiters = template.includes("[[") ? { leftDelimiter: "[[", rightDelimiter: "]]" } : {};
    const { output: rendered, missing } = new Template(template, delimiters).render(ports);
    assert.deepEqual(missing, []);
    assert.equal(Buffer.from(rendered).toString(), output);
  });
}

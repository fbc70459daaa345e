// The examples in docs/integrate/agent.md are valid, and docs/reference/agent-configuration.md is current.
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { AGENT_STANZAS } from "#apps/agent/settings/agent-settings.ts";
import { loadSettings } from "#apps/agent/settings/load-settings.ts";
import { Template } from "#lib/templates/template.ts";
import { stanzaSections } from "../../config/documentation.ts";

const DOCS = join(import.meta.dirname, "../../../../docs");
const REFERENCE = join(DOCS, "reference/agent-configuration.md");
const MADE = /(<!-- Made from [^\n]* -->\n).*(<!-- end of the made part -->)/s;
const manual = readFileSync(join(DOCS, "integrate/agent.md"), "utf8");

test("every example is a configuration without a problem, with templates that can be parsed", () => {
  const examples = [...manual.matchAll(/```hcl\n([^`]+)```/g)].map(([, text = ""]) => text);
  assert.equal(examples.length, 3);
  for (const text of examples) {
    const files = {
      facts: () => undefined,
      read: () => new TextEncoder().encode(text),
      list: () => undefined,
    };
    const { settings, ...problems } = loadSettings({
      paths: ["agent.hcl"],
      environment: { VAULT_ADDR: "https://vault" },
      files,
    });
    assert.deepEqual([problems.errors, problems.warnings, problems.notes], [[], [], []]);
    for (const { contents, leftDelimiter, rightDelimiter } of [
      ...(settings?.templates ?? []),
      ...(settings?.envTemplates ?? []),
    ]) {
      new Template(contents ?? "", {
        leftDelimiter: leftDelimiter ?? "",
        rightDelimiter: rightDelimiter ?? "",
      });
    }
  }
});

test("the tables name exactly the known keys", () => {
  const sections = stanzaSections(AGENT_STANZAS, "##", ["Key", "Description", "Default", "Variable, flag"]);
  const reference = readFileSync(REFERENCE, "utf8");
  assert.ok(MADE.test(reference), "the generated part has both markers");
  const renewed = reference.replace(MADE, (_, begin, end) => `${begin}\n${sections}\n${end}`);
  if (process.env.UPDATE_DOCS === "1") writeFileSync(REFERENCE, renewed);
  else assert.equal(reference, renewed, "run npm run generate");
});

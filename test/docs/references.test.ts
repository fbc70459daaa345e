// The CLI and HTTP API references are generated from the declarations. `npm run generate` updates them.
import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { checkPage, DOCS } from "#test/security/made-tables.ts";
import { apiReference, endpointPages } from "./api-reference.ts";
import { cliReference } from "./cli-reference.ts";

test("the CLI reference is current", async () => {
  const text = await cliReference();
  checkPage("reference/cli.md", () => text);
});

test("the HTTP API reference is current", () => {
  checkPage("reference/http-api.md", apiReference);
});

test("each mount's page of endpoints is current", () => {
  const [directory, pages] = [join(DOCS, "reference/api"), endpointPages()];
  for (const [name, text] of pages) {
    if (process.env.UPDATE_DOCS === "1") writeFileSync(join(directory, name), text);
    else assert.equal(readFileSync(join(directory, name), "utf8"), text, `${name}: run npm run generate`);
  }
  assert.deepEqual(readdirSync(directory).sort(), [...pages.keys()].sort());
});

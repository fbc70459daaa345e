// Compares templates with the recorded output of consul-template, which is in COFFER_TEST_DATA.
// To record it, write the entries of secrets.json (`RecordedSecret`) to the server in order. Render each
// template with a root token, in a new directory that holds its `files`. Save the results in cases.json, an
// array of `Case`. Lines count from 1, and columns in bytes from 0.
import assert from "node:assert/strict";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { TemplateError } from "#lib/templates/language/template-error.ts";
import { externalData } from "#test/external-data.ts";
import { startServer } from "#test/server-for-tests.ts";
import { fillVault, type Vault } from "#test/templates/fill-vault.ts";
import { renderWithVault } from "#test/templates/render.ts";

interface Case {
  name: string;
  template: string;
  leftDelimiter?: string;
  rightDelimiter?: string;
  errorOnMissingKey?: boolean;
  env?: Record<string, string>;
  files?: Record<string, string>;
  output?: string;
  outputBase64?: string;
  error?: { line?: number; column?: number; contains: string };
}

const { folder: FOLDER, skip } = externalData("vectors/templates");
const read = <T>(name: string): T => JSON.parse(readFileSync(join(FOLDER, name), "utf8")) as T;

test("templates give what consul-template gives", { skip }, async (t) => {
  await using server = await startServer();
  const vault = { address: server.address, token: server.rootToken };
  await fillVault(vault, read("secrets.json"));
  for (const recorded of read<Case[]>("cases.json")) {
    await t.test(recorded.name, () => replay(recorded, vault));
  }
});

async function replay(
  { template, env, files = {}, output, outputBase64, error, ...options }: Case,
  vault: Vault,
) {
  const folder = mkdtempSync(join(tmpdir(), "coffer-template-"));
  try {
    for (const [name, text] of Object.entries(files)) {
      mkdirSync(dirname(join(folder, name)), { recursive: true });
      writeFileSync(join(folder, name), text);
    }
    const rendered = renderWithVault(template, {
      errorOnMissingKey: false,
      ...options,
      vault,
      world: { folder, ...(env ? { env } : {}) },
    });
    // consul-template prints this even if keys must exist.
    if (options.errorOnMissingKey && output?.includes("<no value>"))
      await assert.rejects(rendered, /no value to print/);
    else if (error) await assert.rejects(rendered, (thrown) => fits(thrown, error));
    else if (outputBase64) assert.equal((await rendered).toString("base64"), outputBase64);
    else assert.equal((await rendered).toString(), output);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

function fits(thrown: unknown, { line, column, contains }: NonNullable<Case["error"]>): boolean {
  assert.ok(thrown instanceof Error);
  assert.ok(
    thrown.message.includes(contains),
    `${JSON.stringify(thrown.message)} should contain ${contains}`,
  );
  if (line === undefined) return true;
  assert.ok(thrown instanceof TemplateError);
  assert.deepEqual({ line: thrown.line, column: thrown.column }, { line, column });
  return true;
}

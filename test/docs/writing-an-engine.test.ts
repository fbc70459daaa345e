// The engine of docs/internals/writing-an-engine.md is built, checked and tested as its reader would do it.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { after, test } from "node:test";

const ROOT = join(import.meta.dirname, "../..");
const page = readFileSync(join(ROOT, "docs/internals/writing-an-engine.md"), "utf8");
/** By path: a line that names the file, then its code. */
const files = new Map(
  [...page.matchAll(/^`([\w/.-]+\.ts)`:\n\n```ts\n(.*?)^```$/gms)].map(([, file = "", code = ""]) => [
    file,
    code,
  ]),
);
const checkout = mkdtempSync(join(tmpdir(), "coffer-engine-"));
after(() => rmSync(checkout, { recursive: true }));

/** A checkout in which all but the page's files are links into this one. */
function build(): void {
  for (const file of ["package.json", "tsconfig.json", "biome.json"])
    cpSync(join(ROOT, file), join(checkout, file));
  for (const folder of ["src", "src/engines", "test", "test/unit", "test/unit/engines"]) {
    mkdirSync(join(checkout, folder));
    for (const name of readdirSync(join(ROOT, folder))) {
      const isOwn = name === "engines" || name === "unit";
      if (!isOwn) symlinkSync(join(ROOT, folder, name), join(checkout, folder, name));
    }
  }
  for (const name of ["node_modules", "proto"]) symlinkSync(join(ROOT, name), join(checkout, name));
  for (const [file, code] of files) {
    mkdirSync(dirname(join(checkout, file)), { recursive: true });
    writeFileSync(join(checkout, file), code);
  }
}

function run(...args: string[]): void {
  const { NODE_TEST_CONTEXT: _, ...env } = process.env;
  const { status, stdout, stderr } = spawnSync(process.execPath, args, {
    cwd: checkout,
    encoding: "utf8",
    env,
  });
  assert.equal(status, 0, stdout + stderr);
}

test("the page's engine has types, keeps the house's style and passes its tests", () => {
  assert.deepEqual(
    [...files.keys()],
    [
      "src/engines/sequence/sequence-engine.ts",
      "test/unit/engines/sequence/sequence.test.ts",
      "src/engines/sequence/sequence-description.ts",
    ],
  );
  build();
  const config = {
    extends: "./tsconfig.json",
    compilerOptions: { incremental: false },
    include: ["src/engines/sequence"],
  };
  writeFileSync(join(checkout, "tsconfig.engine.json"), JSON.stringify(config));
  run("node_modules/typescript/bin/tsc", "-p", "tsconfig.engine.json");
  run("node_modules/@biomejs/biome/bin/biome", "check", "--vcs-enabled=false", ...files.keys());
  run("--no-warnings", "--test", "test/unit/engines/sequence/sequence.test.ts");
});

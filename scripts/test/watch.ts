// `npm test -- --watch [filter ...]`: after each change in src/ or test/, runs the tests of the filters, or
// without filters, those of the changed files.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, watch } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

/** An editor or a formatter saves several files at once. */
const SETTLE_MS = 200;

const words = process.argv.slice(2);
const hasFilter = words.some((word) => !word.startsWith("--"));
const changed = new Set<string>();
let change = Promise.withResolvers<void>();

for (const folder of ["src", "test"])
  watch(folder, { recursive: true }, (_, name) => {
    if (!name || !/\.tsx?$/.test(name)) return;
    changed.add(join(folder, name));
    change.resolve();
  });

if (hasFilter) await run(words);
for (;;) {
  console.log("Waiting for changes. Press Ctrl+C to stop.");
  await change.promise;
  await delay(SETTLE_MS);
  const files = [...changed].filter((file) => existsSync(file));
  changed.clear();
  change = Promise.withResolvers();
  if (hasFilter || files.length > 0) await run(hasFilter ? words : [...words, ...files]);
}

async function run(all: readonly string[]): Promise<void> {
  const runner = spawn(process.execPath, ["--no-warnings", "scripts/test/test.ts", ...all], {
    stdio: "inherit",
  });
  await once(runner, "exit");
}

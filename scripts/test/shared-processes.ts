// Runs many test files in one process, because loading Coffer costs more than most files' tests.
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";

/** Starts the names of generated tests, which the totals omit. */
export const BOOKKEEPING = "[runner]";

/** Signs that a test file changes or measures its whole process: such a file runs in a process of its own. */
const OWN_PROCESS = [
  // Servers take their time: let the runner find the next free core for each such file.
  /#test\/(browser|cluster|server|durability|shared-store\/servers)\/(?!free-port|node-certificate)/,
  /\brunStoreContract\b/,
  /process\.(memoryUsage|cpuUsage|umask|chdir)\b/,
  /process\.env\.\w+ = /,
  /\blowerPriority\(/,
  // It also copies other active mocks, such as timers, into the imports of all modules.
  /\bsyncBuiltinESMExports\(/,
  // Its process stands still meanwhile.
  /\bspawnSync\(/,
  // Hooks of a file are hooks of the whole process.
  /^(before|beforeEach|afterEach)\(/m,
];

/**
 * Writes modules to `folder` that each import up to `size` files. Neighbors stay together, because they load
 * and warm up the same code.
 * @returns the files for Node's test runner
 */
export function shareProcesses(files: readonly string[], folder: string, size = 50): readonly string[] {
  const { own = [], shared = [] } = Object.groupBy(files, (file) =>
    needsOwnProcess(file) ? "own" : "shared",
  );
  const count = Math.ceil(shared.length / size);
  const modules = Array.from({ length: count }, (_, at) => {
    const share = shared.slice(at * size, (at + 1) * size);
    const module = join(folder, `shared-${at + 1}.mjs`);
    writeFileSync(module, loading(share));
    return module;
  });
  return [...modules, ...own];
}

/** The first test holds back all others, because some files await a fake server or a key while they load. */
function loading(files: readonly string[]): string {
  const entries = files.map((file) => [file, pathToFileURL(resolve(file)).href]);
  return `import { test } from "node:test";
import { startTiming } from ${JSON.stringify(import.meta.resolve("./cpu-time.ts"))};
const loaded = Promise.withResolvers();
test("${BOOKKEEPING} load ${files.length} files", () => loaded.promise);
try {
  for (const [file, url] of ${JSON.stringify(entries)}) {
    test("${BOOKKEEPING} " + file, () => startTiming(file));
    await import(url);
  }
  loaded.resolve();
} catch (error) {
  loaded.reject(error);
}
`;
}

function needsOwnProcess(file: string): boolean {
  const text = readFileSync(file, "utf8");
  return OWN_PROCESS.some((pattern) => pattern.test(text));
}

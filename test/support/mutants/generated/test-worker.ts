// Runs one test file after another, each with the mutant that its job names, and stops at a file's first failure.
import { readFileSync } from "node:fs";
import { flushCompileCache, registerHooks, stripTypeScriptTypes } from "node:module";
import { pathToFileURL } from "node:url";
import { collect, mock, runTest } from "./collected-tests.ts";
import type { Failure, Job, Report } from "./reused-process.ts";
import { enableMutant } from "./switch.ts";

const COLLECTOR = import.meta.resolve("./collected-tests.ts");
/** The query makes Node evaluate a test file again, with fresh variables. The modules below it stay loaded. */
const AGAIN = ".ts?run=";
const sources = new Map<string, string>();
let runs = 0;
let fail: (error: unknown) => void = () => {};

registerHooks({
  resolve(specifier, context, next) {
    if (specifier === "node:test") return next(COLLECTOR, context);
    return specifier.includes(AGAIN) ? { url: specifier, shortCircuit: true } : next(specifier, context);
  },
  load(url, context, next) {
    if (!url.includes(AGAIN)) return next(url, context);
    const file = new URL(url);
    const source = sources.get(file.pathname) ?? stripTypeScriptTypes(readFileSync(file, "utf8"));
    sources.set(file.pathname, source);
    return { format: "module", source, shortCircuit: true };
  },
});

const report = (message: Report) => process.send?.(message);

function guarded<T>(work: () => Promise<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    fail = reject;
    work().then(resolve, reject);
  });
}

async function run({ file, mutant, only }: Job): Promise<Failure | undefined> {
  let current: Omit<Failure, "message"> = { name: "loading" };
  await using cleanup = new AsyncDisposableStack();
  try {
    // Modules stay loaded, so they must not keep what a mutant computes while they load.
    enableMutant(undefined);
    const loaded = await guarded(() => collect(() => import(`${pathToFileURL(file)}?run=${runs++}`)));
    flushCompileCache();
    for (const hook of loaded.after)
      cleanup.defer(() => guarded(async () => void (await hook({}))).catch(() => {}));
    enableMutant(mutant);
    for (const hook of loaded.before) await guarded(async () => hook({ mock }));
    for (const [index, test] of loaded.tests.entries()) {
      if (only !== undefined && index !== only) continue;
      current = { index, name: test.name };
      report({ kind: "started", name: test.name });
      await guarded(() => runTest(loaded, test)).finally(() => mock.reset());
    }
    return undefined;
  } catch (error) {
    return { ...current, message: String(error) };
  } finally {
    enableMutant(undefined);
  }
}

process.on("uncaughtException", (error) => fail(error));
process.on("disconnect", () => process.exit());
process.on("beforeExit", () => {
  // The next step of the run may wait forever too.
  setImmediate(() => fail(new Error("the test waits for something that cannot happen")));
});
process.on("message", async (job: Job) => {
  // Lets the event loop run empty while a test waits.
  process.channel?.unref();
  const failure = await run(job);
  process.channel?.ref();
  report({ kind: "ended", failure });
});

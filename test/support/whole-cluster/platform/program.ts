// Compiles the server, from its command and the entry points of its threads, into one script. All simulated
// threads share its functions and classes, because V8 could not optimize a copy for each.
import { readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join, relative } from "node:path";
import { Script } from "node:vm";
import { build, type Plugin, transform } from "esbuild";
import type { Patch } from "#test/mutants/planted-bug.ts";
import { GLOBALS, THREADS_DIRECTORY } from "./runtime.ts";

const ROOT = join(import.meta.dirname, "../../../..");
const FILE_NAME = "simulated-server.js";
/** Those that the simulated users mount. The server loads engines by computed names. */
const ENGINES = [
  "auth/approle/approle-engine",
  "auth/kubernetes/kubernetes-engine",
  "engines/cubbyhole/cubbyhole-engine",
  "engines/database/database-engine",
  "engines/kv/kv-engine",
  "engines/ssh/ssh-engine",
  "engines/transit/transit-engine",
];

const ENTRY = `
  simulated.built = {};
  simulated.built.engines = { ${ENGINES.map((file) => `"${file}": () => require("./src/${file}.ts")`).join(", ")} };
  simulated.built.entries = {
    "request-thread": async () => (await import("#apps/server/threads/request-thread.ts")).run(),
    "consensus-thread": async () => (await import("#apps/server/threads/consensus-thread.ts")).run(),
    "log-thread": async () => (await import("#apps/server/threads/log-thread.ts")).run(),
    async main() {
      await import("#test/whole-cluster/platform/fault-points.ts");
      process.exit(await (await import("#apps/server/server-command.ts")).run(process.argv.slice(2)));
    },
  };`;

const THREAD_ENTRY = /\/threads\/(request|consensus|log)-thread\.ts$/;
const IMPORTS = /^.*from "[^"]+";\n/s;
/** A module's private variable, or its private object, unless sharing that among threads cannot matter. */
const MODULE_STATE =
  /^let (\w+)(?::.*?)?(?: = (.*))?;$|^const ([a-z]\w*)(?::.*?)? = (new (?!Text|Weak|AsyncLocal)(?!.*\)\.).*);$/gm;

/** A backend's driver, and the modules that would change the simulator's own process. */
const REPLACED: Readonly<Record<string, string>> = {
  "src/physical/postgresql/postgresql-store.ts":
    "export const PostgresqlStore = { open: async () => simulated.sharedStore() };",
  "src/lib/base/reject-code-from-strings.ts": "export function rejectCodeFromStrings() {}",
  "src/storage/level/native-binding.ts":
    "export function requireBindingVersion() {} export function selectBinding() {}",
};

export class Program {
  /** What each kind of thread runs. */
  readonly entries: Readonly<Record<string, () => Promise<void>>>;
  /** Each loads a module of `ENGINES`. */
  readonly engines: Readonly<Record<string, () => unknown>>;
  readonly #code: string;

  private constructor(code: string) {
    this.#code = `"use strict"; (({ ${Object.keys(GLOBALS)} }) => { ${code}\nreturn simulated.built })`;
    const built = new Script(this.#code, { filename: FILE_NAME }).runInThisContext()(GLOBALS);
    this.entries = built.entries;
    this.engines = built.engines;
  }

  /** @throws Error if a patch does not fit exactly one place */
  static async build(patches: readonly Patch[] = []): Promise<Program> {
    const unused = new Set(patches);
    const { outputFiles } = await build({
      stdin: { contents: ENTRY, resolveDir: ROOT },
      absWorkingDir: ROOT,
      ...{ bundle: true, write: false, format: "esm", platform: "node", logLevel: "silent" },
      plugins: [simulatedImports(), patchedSources(unused)],
      define: {
        "import.meta.url": JSON.stringify(`file://${THREADS_DIRECTORY}/server.ts`),
        "import.meta": "simulated.meta",
        "Date.now": "simulated.now",
        "Math.random": "simulated.random",
        "Atomics.wait": "simulated.wait",
        "Atomics.waitAsync": "simulated.waitAsync",
        "Atomics.notify": "simulated.notify",
        "AbortSignal.timeout": "simulated.timeoutSignal",
      },
    });
    for (const { file } of unused) throw new Error(`${file} is not part of the simulated server`);
    return new Program(outputFiles[0]?.text ?? "");
  }

  /** Replaces the bundle's line numbers in a stack trace by the names of the source files. */
  withSources(text: string): string {
    if (!text.includes(FILE_NAME)) return text;
    const lines = this.#code.split("\n");
    return text.replace(/simulated-server\.js:(\d+):\d+/g, (place, line) => {
      const header = lines
        .slice(0, Number(line))
        .findLast((one) => /^ *(\/\/ |(async )?")src\/\S+\.ts/.test(one));
      return /src\/\S+\.ts/.exec(header ?? "")?.[0] ?? place;
    });
  }
}

/** Built-in modules and packages come from the thread's `require`. */
function simulatedImports(): Plugin {
  return {
    name: "simulated imports",
    setup({ onResolve, onLoad }) {
      onResolve({ filter: /./, namespace: "simulated" }, ({ path }) => ({ path, external: true }));
      onResolve({ filter: /^[^.#/]/ }, ({ path }) => ({
        path: isBuiltin(path) ? path.replace(/^(node:)?/, "node:") : path,
        namespace: "simulated",
      }));
      // In a run of mutation tests, all threads share the real switch.
      onResolve({ filter: /^#test\/mutants\// }, ({ path }) => ({
        path: join(ROOT, "test/support", path.slice("#test".length)),
        namespace: "simulated",
      }));
      onResolve({ filter: /log-thread-loop\.ts$/ }, ({ importer }) =>
        importer.endsWith("threads/log-thread.ts")
          ? { path: join(import.meta.dirname, "paced-log-thread.ts") }
          : undefined,
      );
      onLoad({ filter: /./, namespace: "simulated" }, ({ path }) => ({
        contents: `module.exports = require(${JSON.stringify(path)});`,
      }));
    },
  };
}

/** Removes each patch from the set when it is applied. */
function patchedSources(patches: Set<Patch>): Plugin {
  return {
    name: "patched sources",
    setup({ onLoad }) {
      onLoad({ filter: /\/src\/.*\.ts$/, namespace: "file" }, async ({ path }) => {
        const file = relative(ROOT, path);
        let source = REPLACED[file] ?? readFileSync(path, "utf8");
        for (const patch of patches.values().filter((one) => one.file === file)) {
          const parts = source.split(patch.find);
          if (parts.length !== 2) throw new Error(`${file}: ${parts.length - 1} places read ${patch.find}`);
          source = parts.join(patch.replace);
          patches.delete(patch);
        }
        const contents = THREAD_ENTRY.test(file)
          ? `${source.replace(IMPORTS, "$&export async function run() {")}}`
          : await withStatePerThread(source);
        return { contents, loader: "ts" };
      });
    },
  };
}

/** Gives each simulated thread its own value of the module's state, as a real thread has. */
async function withStatePerThread(source: string): Promise<string> {
  const define: Record<string, string> = {};
  const declared = source.replace(MODULE_STATE, (_, ...groups) => {
    const [variable, first, constant, object] = groups;
    const name = variable ?? constant;
    define[name] = `${name}OfThread.value`;
    return `const ${name}OfThread = simulated.perThread(() => (${first ?? object}));`;
  });
  return declared === source ? source : (await transform(declared, { loader: "ts", define })).code;
}

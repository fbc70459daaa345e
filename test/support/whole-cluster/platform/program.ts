// Compiles the server, from its command and the entry points of its threads, into one function. Each
// simulated thread calls it with its own built-in modules and globals, and so gets its own module state.
import { readFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { join, relative } from "node:path";
import { Script } from "node:vm";
import { build, type Plugin } from "esbuild";
import type { Patch } from "#test/mutants/planted-bug.ts";
import { TRAP_PATCHES } from "./traps.ts";

const ROOT = join(import.meta.dirname, "../../../..");
const FILE_NAME = "simulated-server.js";
/** Where a simulated machine has the server's files. */
export const THREADS_DIRECTORY = "/opt/coffer/src/apps/server/threads";
/** Those that the simulated users mount. The server loads engines by computed names. */
const ENGINES = [
  "auth/approle/approle-engine",
  "engines/cubbyhole/cubbyhole-engine",
  "engines/database/database-engine",
  "engines/kv/kv-engine",
  "engines/ssh/ssh-engine",
  "engines/transit/transit-engine",
];

export const GLOBALS = [
  ...["setTimeout", "setInterval", "setImmediate", "clearTimeout", "clearInterval", "clearImmediate"],
  ...["Date", "performance", "process", "fetch", "require", "simulated"],
] as const;

const ENTRY = `
  simulated.engines = { ${ENGINES.map((file) => `"${file}": () => require("./src/${file}.ts")`).join(", ")} };
  if (simulated.entry === "request-thread") await import("#apps/server/threads/request-thread.ts");
  else if (simulated.entry === "consensus-thread") await import("#apps/server/threads/consensus-thread.ts");
  else if (simulated.entry === "log-thread") await import("#apps/server/threads/log-thread.ts");
  else if (simulated.entry !== "main") throw new Error(simulated.entry + " is not simulated");
  else process.exit(await (await import("#apps/server/server-command.ts")).run(process.argv.slice(2)));`;

/** Modules that would change the simulator's own process. */
const REPLACED: Readonly<Record<string, string>> = {
  "src/lib/base/reject-code-from-strings.ts": "export function rejectCodeFromStrings() {}",
  "src/storage/level/native-binding.ts":
    "export function requireBindingVersion() {} export function selectBinding() {}",
};

export class Program {
  readonly run: (globals: Readonly<Record<string, unknown>>) => Promise<void>;
  readonly #code: string;

  private constructor(code: string) {
    this.#code = `"use strict"; (async ({ ${GLOBALS.join(", ")} }) => { ${code}\n})`;
    this.run = new Script(this.#code, { filename: FILE_NAME }).runInThisContext();
  }

  /** @throws Error if a patch does not fit exactly one place */
  static async build(patches: readonly Patch[] = []): Promise<Program> {
    const unused = new Set([...patches, ...TRAP_PATCHES]);
    const { outputFiles } = await build({
      stdin: { contents: ENTRY, resolveDir: ROOT },
      absWorkingDir: ROOT,
      ...{ bundle: true, write: false, format: "esm", platform: "node", logLevel: "silent" },
      plugins: [simulatedImports(), patchedSources(unused)],
      define: {
        "import.meta.url": JSON.stringify(`file://${THREADS_DIRECTORY}/server.ts`),
        "import.meta": "simulated.meta",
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
  const files = [...Object.keys(REPLACED), ...patches.values().map(({ file }) => file)];
  return {
    name: "patched sources",
    setup({ onLoad }) {
      onLoad({ filter: new RegExp(`/(${files.join("|")})$`), namespace: "file" }, ({ path }) => {
        const file = relative(ROOT, path);
        let contents = REPLACED[file] ?? readFileSync(path, "utf8");
        for (const patch of patches.values().filter((one) => one.file === file)) {
          const parts = contents.split(patch.find);
          if (parts.length !== 2) throw new Error(`${file}: ${parts.length - 1} places read ${patch.find}`);
          contents = parts.join(patch.replace);
          patches.delete(patch);
        }
        return { contents, loader: "ts" };
      });
    },
  };
}

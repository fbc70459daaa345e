// Checks that a server with KV, transit and Kubernetes auth loads no optional feature. It reads the bundle,
// because a thread loads whole chunks, whatever it imports from them.
import type { Metafile } from "esbuild";

const STARTED = [
  "src/main.ts",
  "src/apps/server/server-command.ts",
  ...["consensus", "key", "log", "request"].map((name) => `src/apps/server/threads/${name}-thread.ts`),
  ...["cubbyhole", "kv", "transit"].map((name) => `src/engines/${name}/${name}-engine.ts`),
  "src/auth/kubernetes/kubernetes-engine.ts",
];

const OPTIONAL = /^src\/(auth|engines|plugins|vault-import|integrations\/kmip)\//;

const ALLOWED = [
  /^src\/(engines\/(cubbyhole|kv|transit)|auth\/kubernetes)\//,
  // The catalog, which is only data.
  /-description\.ts$/,
  // The routes of sys/import, and the deletion of an earlier import's files.
  /^src\/vault-import\/(import-paths|release-cleanup|plan-directories)\.ts$/,
  /^src\/vault-import\/(source\/kept-source|staged\/earlier-import)\.ts$/,
  // The format of a long poll, which the HTTP layer holds for the config engine.
  /^src\/engines\/config\/apollo\/deferred-response\.ts$/,
];

/** The source files of optional features that the entry points load through static imports. */
export function optionalAtStartup(outputs: Metafile["outputs"], entries = STARTED): string[] {
  const chunks = new Set(
    entries.map((entry) => {
      const chunk = Object.values(outputs).find(({ entryPoint }) => entryPoint === entry);
      if (!chunk) throw new Error(`the bundle has no entry point ${entry}`);
      return chunk;
    }),
  );
  for (const { imports } of chunks)
    for (const { path, kind } of imports)
      if (kind !== "dynamic-import" && outputs[path]) chunks.add(outputs[path]);
  return [...chunks]
    .flatMap(({ inputs }) => Object.keys(inputs))
    .filter((file) => OPTIONAL.test(file) && !ALLOWED.some((allowed) => allowed.test(file)));
}

// `npm run generate`: the server's list of engines, from the list of their descriptions (src/config/builtins/descriptions.ts). With
// `--check` it writes nothing and fails when the list is another one. The list says what must be known of an engine before its code is
// loaded.
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { AnyEngine } from "#sdk/logical/engine.ts";

const root = join(import.meta.dirname, "../..");
const home = "src/apps/server/engines/engine-list.ts";
const listed = readFileSync(join(root, "src/config/builtins/descriptions.ts"), "utf8");
const files = [...listed.matchAll(/from "#((?:auth|engines)\/.+\/(.+))-description\.ts";/g)].map(
  ([, path = "", name = ""]) => ({
    file: `${path}-engine`,
    name: `${name.replace(/-(\w)/g, (_, letter: string) => letter.toUpperCase())}Engine`,
  }),
);

async function entryOf({ file, name }: (typeof files)[number]): Promise<string> {
  const module = (await import(join(root, "src", `${file}.ts`))) as Readonly<Record<string, AnyEngine>>;
  const engine = module[name];
  if (engine === undefined) throw new TypeError(`${file}.ts has no ${name}`);
  const { kind, type, formerType, isBuiltIn, databases, paths } = engine;
  const rawBodies = [...new Set(paths.flatMap(({ rawBody }) => rawBody?.contentType ?? []))];
  const known = { kind, type, formerType, isBuiltIn, databases, ...(rawBodies.length > 0 && { rawBodies }) };
  const members = Object.entries(JSON.parse(JSON.stringify(known)) as object).map(
    ([key, value]) => `${key}: ${JSON.stringify(value)}`,
  );
  return `listed("${file}", { ${members.join(", ")} }),`;
}

const text = [
  "// The engines and auth methods of this server, which `npm run generate` lists from src/config/builtins.",
  'import type { ListedEngine } from "#core/model/engine-catalog.ts";',
  'import { listed } from "./load-engine.ts";',
  "",
  "export const ENGINES: readonly ListedEngine[] = [",
  ...(await Promise.all(files.map(entryOf))),
  "];",
  "",
].join("\n");
const biome = join(root, "node_modules/@biomejs/biome/bin/biome");
const formatted = execFileSync(process.execPath, [biome, "format", `--stdin-file-path=${home}`], {
  cwd: root,
  input: text,
  encoding: "utf8",
});

if (!process.argv.includes("--check")) writeFileSync(join(root, home), formatted);
else if (readFileSync(join(root, home), "utf8") !== formatted) {
  console.error(`${home} is not what src/config/builtins/descriptions.ts says: run \`npm run generate\``);
  process.exitCode = 1;
}

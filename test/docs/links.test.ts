// Files that pages and comments name are there.
import assert from "node:assert/strict";
import { existsSync, globSync, readdirSync, readFileSync } from "node:fs";
import { basename, dirname, join, relative } from "node:path";
import { test } from "node:test";

const ROOT = join(import.meta.dirname, "../..");
const FOLDERS = "{.ci,bench,bin,deploy,docs,proto,scripts,src,test}";
const files = globSync([`${FOLDERS}/**/*`, "*"], { cwd: ROOT, exclude: ["node_modules"] });
const pages = files.filter((file) => file.endsWith(".md"));
const textOf = (file: string): string => readFileSync(join(ROOT, file), "utf8");

test("links of pages lead somewhere", () => {
  const links = pages.flatMap((page) =>
    [...textOf(page).matchAll(/\]\((?!https?:)([^)#\s]+)/g)].map(([, target = ""]) => ({ page, target })),
  );
  assert.ok(links.length > 0);
  assert.deepEqual(
    links.filter(({ page, target }) => !existsSync(join(ROOT, dirname(page), target))),
    [],
  );
});

/** The anchors that GitHub generates for a page's headings. */
function anchorsOf(page: string): string[] {
  const prose = textOf(page).replaceAll(/^ *```.*?^ *```$/gms, "");
  return Array.from(prose.matchAll(/^#+ (.+)$/gm), ([, heading = ""]) =>
    heading
      .replaceAll(/\]\([^)]*\)/g, "")
      .toLowerCase()
      .replaceAll(/[^\p{L}\p{N} _-]/gu, "")
      .replaceAll(" ", "-"),
  );
}

test("every anchor in a link names a heading", () => {
  const links = pages.flatMap((page) =>
    Array.from(
      textOf(page).matchAll(/\]\((?!https?:)([^)#\s]*)#([^)\s]+)\)/g),
      ([, file = "", anchor = ""]) => ({ page, target: file ? join(dirname(page), file) : page, anchor }),
    ),
  );
  assert.ok(links.length > 0);
  assert.deepEqual(
    links
      .filter(({ target, anchor }) => !pages.includes(target) || !anchorsOf(target).includes(anchor))
      .map(({ page, target, anchor }) => `${page}: ${target}#${anchor}`),
    [],
  );
});

test("sources that pages name are there, and every folder of the map", () => {
  const ends = new Set(
    files.flatMap((file) => file.split("/").map((_, at, parts) => parts.slice(at).join("/"))),
  );
  const named = pages.flatMap((page) =>
    [...textOf(page).matchAll(/`([a-z][\w-]*(?:\/[\w.-]+)*(?:\/|\.ts))`/g)]
      .map(([, path = ""]) => ({ page, path }))
      .filter(({ path }) => path.endsWith(".ts") || page === "ARCHITECTURE.md")
      // The page's reader writes these files.
      .filter(({ path }) => !path.includes("/sequence/")),
  );
  assert.ok(named.length > 0);
  assert.deepEqual(
    named.filter(({ path }) => !ends.has(path.replace(/\/$/, ""))),
    [],
  );
});

test("folders of src that the pages on its structure name are there", () => {
  const layers = readdirSync(join(ROOT, "src")).join("|");
  const structure = pages.filter((page) =>
    /^ARCHITECTURE|^docs\/(internals\/raft\.md|decisions\/)/.test(page),
  );
  const named = structure.flatMap((page) =>
    [...textOf(page).matchAll(new RegExp(`\`(?:src/)?((?:${layers})/[\\w/-]+)\``, "g"))].map(
      ([, path = ""]) => path,
    ),
  );
  assert.ok(named.length > 0);
  assert.deepEqual(
    named.filter((path) => !existsSync(join(ROOT, "src", path))),
    [],
  );
});

test("the map of the architecture has every folder of src", () => {
  const map = textOf("ARCHITECTURE.md");
  const folders = readdirSync(join(ROOT, "src"), { withFileTypes: true }).filter((entry) =>
    entry.isDirectory(),
  );
  assert.deepEqual(
    folders.map(({ name }) => name).filter((name) => !map.includes(`\`${name}/`)),
    [],
  );
});

test("every package is pinned, and a page says why it", () => {
  const { dependencies } = JSON.parse(textOf("package.json")) as { dependencies: Record<string, string> };
  const reasons = textOf("docs/decisions/dependencies.md");
  for (const [name, version] of Object.entries(dependencies)) {
    assert.match(version, /^\d+\.\d+\.\d+$/, name);
    assert.ok(reasons.includes(`\`${name}\``), name);
  }
});

test("pages that comments name are there", () => {
  const named = files
    .filter((file) => /\.(ts|sh|hcl|yaml|service)$|^bin\//.test(file))
    .flatMap((file) =>
      // With its folder, or by its name alone.
      [...textOf(file).matchAll(/(?<![\w./-])(?:docs\/[\w./-]+|[\w-]+)\.md\b/g)].map(([page]) => ({
        file,
        page,
      })),
    );
  assert.ok(named.length > 0);
  const known = new Set(pages.flatMap((page) => [page, basename(page)]));
  assert.deepEqual(
    named.filter(({ page }) => !known.has(page)),
    [],
  );
});

test("the manual's table has every page", () => {
  const table = textOf("docs/README.md");
  assert.deepEqual(
    pages.filter(
      (page) =>
        /^docs\/(?!README|decisions\/|reference\/api\/)/.test(page) &&
        !table.includes(`](${relative("docs", page)})`),
    ),
    [],
  );
});

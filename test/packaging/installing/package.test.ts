// Installs the archive of `npm pack`, in another project and globally.
import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { freePort, NEIGHBOURS_OF_LOCAL_CLUSTER } from "#test/server/free-port.ts";
import { runInShell, startLocal } from "#test/tour/run-tour.ts";
import { npmPack } from "../../../scripts/build/npm-pack.ts";

const MAX_FILES = 1_000;
const MAX_BYTES = 4_000_000;

const repository = join(import.meta.dirname, "../../..");
const folder = mkdtempSync(join(tmpdir(), "coffer-package-"));
after(() => rmSync(folder, { recursive: true, force: true }));

const archive = npmPack(repository, `--pack-destination=${folder}`);

test("the archive holds the built program, its manual and the licenses of what is built in, and is small", () => {
  const paths = archive.files.map(({ path }) => path);
  assert.ok(paths.length < MAX_FILES, `${paths.length} files`);
  assert.ok(archive.size < MAX_BYTES, `${archive.size} bytes`);
  assert.deepEqual(
    paths.filter((path) => /^(src|test|bench|node_modules)\/|\.ts$/.test(path)),
    [],
  );
  const [manual = ""] = readFileSync(join(repository, "docs/README.md"), "utf8").split("## Internals");
  const pages = Array.from(manual.matchAll(/\]\(([\w/-]+\.md)\)/g), ([, page]) => `docs/${page}`);
  for (const path of [
    "dist/main.js",
    "dist/LICENSES",
    "LICENSE",
    "docs/README.md",
    "docs/monitoring/alerts.yml",
    ...pages,
  ])
    assert.ok(paths.includes(path), path);
});

test("in an empty folder: three nodes start, and every command works that they propose", async () => {
  const place = join(folder, "empty");
  mkdirSync(place);
  npm(place, "install", "--prefer-offline", "--no-audit", join(folder, archive.filename));
  const port = await freePort(NEIGHBOURS_OF_LOCAL_CLUSTER);
  const cluster = await startLocal(["npx", "--no", "coffer", "local", `-port=${port}`], place);
  try {
    const commands = Array.from(cluster.output().matchAll(/^ +\$ (.+)$/gm), ([, command = ""]) => command);
    assert.equal(commands.length, 5, cluster.output());
    assert.ok(
      !/(?<!--no )\bvault (kv|secrets|operator)/.test(commands.join("\n")),
      "no stranger's package is fetched",
    );
    // The first node was killed by the last command, and comes back after a while.
    const second = `http://127.0.0.1:${port + 10}`;
    const printed = runInShell(
      [...commands, `VAULT_ADDR=${second} npx --no vault kv get -field=who demo/hello`].join("\n"),
      place,
    );
    assert.match(printed, /world\n?$/);
  } finally {
    await cluster.stop();
  }
});

test("for the whole machine: it runs from anywhere, and says what is missing", () => {
  const prefix = join(folder, "prefix");
  npm(
    folder,
    "install",
    "--global",
    "--prefer-offline",
    `--prefix=${prefix}`,
    join(folder, archive.filename),
  );
  assert.match(
    runInShell(`${prefix}/bin/vault version; ${prefix}/bin/coffer version`, "/"),
    /^Vault v.*\nCoffer v/,
  );
  const installed = join(prefix, "lib/node_modules/coffer");
  assert.ok(existsSync(installed));
  rmSync(join(installed, "dist"), { recursive: true });
  const { status, stderr } = spawnSync(join(prefix, "bin/coffer"), ["version"], { encoding: "utf8" });
  assert.equal(status, 1);
  assert.match(stderr, /dist\/main\.js is missing: install Coffer again/);
});

function npm(cwd: string, ...words: string[]): string {
  const { status, stdout, stderr } = spawnSync("npm", words, { cwd, encoding: "utf8" });
  assert.equal(status, 0, `npm ${words.join(" ")}\n${stdout}${stderr}`);
  return stdout;
}

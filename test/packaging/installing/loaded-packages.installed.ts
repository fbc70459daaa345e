// Releases leave files of packages away that the program cannot load (scripts/release/drop-unloaded.ts).
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { globSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { isBuiltin } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { build } from "esbuild";
import { copyProgram } from "#test/installing/released-program.ts";
import { freePort } from "#test/server/free-port.ts";
import { NodeProcess } from "#test/server/node-process.ts";

const folder = mkdtempSync(join(tmpdir(), "coffer-loaded-packages-"));
after(() => rmSync(folder, { recursive: true }));
copyProgram(folder);

test("with what is left of the packages a server keeps a secret", async () => {
  const launcher = join(folder, "bin/coffer");
  const address = `127.0.0.1:${await freePort()}`;
  const env = { PATH: process.env.PATH ?? "", HOME: folder, VAULT_ADDR: `http://${address}` };
  const flags = ["-dev", `-dev-listen-address=${address}`];
  const server = new NodeProcess({ launcher, env, flags, greeting: /Root Token: / });
  const coffer = (...words: string[]) => execFileSync(launcher, words, { env, encoding: "utf8" });
  try {
    await server.start();
    coffer("kv", "put", "secret/hello", "who=world");
    assert.equal(coffer("kv", "get", "-field=who", "secret/hello").trim(), "world");
  } finally {
    await server.end("SIGKILL");
  }
});

test("every imported package still loads after pruning", async () => {
  const { metafile } = await build({
    absWorkingDir: folder,
    entryPoints: globSync("dist/**/*.js", { cwd: folder, exclude: ["dist/apps/ui/**"] }),
    outdir: "unused",
    bundle: true,
    write: false,
    metafile: true,
    format: "esm",
    platform: "node",
    packages: "external",
  });
  const imports = Object.values(metafile.inputs).flatMap((file) => file.imports);
  const packages = imports
    .filter(({ external, path }) => external && !isBuiltin(path) && path !== "<runtime>")
    .map(({ path }) => path);
  assert.ok(packages.includes("mongodb"), packages.join());
  const lines = Array.from(new Set(packages), (name) => `await import(${JSON.stringify(name)});\n`);
  writeFileSync(join(folder, "dist/all.js"), `${lines.join("")}process.exit();\n`);
  execFileSync(join(folder, "runtime/bin/node"), ["--no-warnings", join(folder, "dist/all.js")], {
    stdio: "pipe",
  });
});

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdir, mkdtemp, mkdtempDisposable, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { completerOption } from "#apps/cli/completion/install-completion.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { runCommand } from "#test/run-command.ts";

async function candidates(line: string, environment: Record<string, string> = {}): Promise<string[]> {
  const run = await runCommand([], { environment: { COMP_LINE: line, ...environment } });
  assert.equal(run.code, 0);
  assert.equal(run.stderr, "");
  return run.stdout.split("\n").filter((text) => text !== "");
}

test("commands and subcommands are completed", async () => {
  assert.deepEqual(await candidates("vault op"), ["operator"]);
  assert.deepEqual(await candidates("vault kv metadata "), ["delete", "get", "patch", "put"]);
  assert.deepEqual(await candidates("vault agent gen"), ["generate-config"]);
  assert.deepEqual(await candidates("vault server "), []);
  assert.deepEqual(await candidates("vault nonsense "), []);
});

test("flags are completed, and their values after =", async () => {
  assert.ok((await candidates("vault kv put -")).includes("-cas"));
  assert.deepEqual(await candidates("vault status -form"), ["-format"]);
  assert.deepEqual(await candidates("vault status -format=j"), ["json"]);
  assert.deepEqual(await candidates("vault status -format "), ["json", "pretty", "raw", "table", "yaml"]);
});

test("the cursor may stand before the end of the line", async () => {
  assert.deepEqual(await candidates("vault stat foo", { COMP_POINT: "10" }), ["status"]);
});

test("mounts, secrets and policies are asked of the server", async () => {
  await using vault = await FakeVault.start(({ url }) => {
    if (url.startsWith("/v1/sys/internal/ui/mounts")) {
      return {
        json: { data: { secret: { "secret/": { options: { version: "2" } }, "old/": { options: null } } } },
      };
    }
    if (url.startsWith("/v1/secret/metadata/dir/")) return { json: { data: { keys: ["a", "deep/"] } } };
    if (url.startsWith("/v1/sys/policies/acl")) return { json: { data: { keys: ["app", "root"] } } };
    return { status: 404, json: { errors: [] } };
  });
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  assert.deepEqual(await candidates("vault kv get s", environment), ["secret/"]);
  assert.deepEqual(await candidates("vault kv get secret/dir/", environment), [
    "secret/dir/a",
    "secret/dir/deep/",
  ]);
  assert.deepEqual(await candidates("vault policy read ", environment), ["app", "root"]);
  assert.deepEqual(await candidates("vault policy read -format json a", environment), ["app"]);
});

test("a server that is not there is silence", async () => {
  assert.deepEqual(
    await candidates("vault kv get s", { VAULT_ADDR: "http://127.0.0.1:1", VAULT_TOKEN: "s.t" }),
    [],
  );
  assert.deepEqual(await candidates("vault kv get s", { VAULT_ADDR: "nonsense" }), []);
});

test("completion is installed in the shells' files once, and removed again", async (t) => {
  const home = await mkdtemp(join(tmpdir(), "coffer-shells-"));
  t.after(() => rm(home, { recursive: true }));
  const run = (line: string) => runCommand(line, { homeDirectory: home });
  assert.equal((await run("-autocomplete-install")).code, 1, "there is no shell to install it in");
  await writeFile(join(home, ".bashrc"), "export A=\xfc", "latin1");
  await writeFile(join(home, ".zshrc"), "");
  await mkdir(join(home, ".config/fish"), { recursive: true });
  await writeFile(join(home, ".config/fish/config.fish"), "");
  const installed = await run("-autocomplete-install");
  assert.equal(installed.code, 0, installed.stderr);
  assert.match(
    await readFile(join(home, ".bashrc"), "latin1"),
    /^export A=\xfc\ncomplete -C \/.*\/bin\/vault vault\n$/,
  );
  assert.match(
    await readFile(join(home, ".zshrc"), "utf8"),
    /bashcompinit\ncomplete -o nospace -C \/.*\/bin\/vault vault\n$/,
  );
  assert.match(
    await readFile(join(home, ".config/fish/completions/vault.fish"), "utf8"),
    /complete -f -c vault/,
  );
  assert.equal((await run("-autocomplete-install")).stderr, "completion is already installed\n");
  assert.equal((await run("-autocomplete-uninstall")).code, 0);
  assert.equal(await readFile(join(home, ".bashrc"), "latin1"), "export A=\xfc\n");
  assert.equal((await run("-autocomplete-uninstall")).stderr, "completion is not installed\n");
});

test("bash runs a completer whose path has a space and a quote", async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), "coffer's tools-"));
  const launcher = join(folder.path, "vault");
  await writeFile(launcher, "#!/bin/sh\necho found\n", { mode: 0o755 });
  const script = `compgen ${completerOption(launcher)} 2>/dev/null`;
  assert.equal(execFileSync("bash", ["-c", script], { encoding: "utf8" }), "found\n");
});

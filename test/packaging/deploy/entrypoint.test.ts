// What containers of the images run, by the contract of Vault's image.
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { rootGroup } from "#apps/cli/root-group.ts";
import { withAddresses, withProgram, withSettings } from "../../../deploy/docker/start/container-command.ts";
import { nodeFlags, preloaded } from "../../../deploy/docker/start/node-flags.ts";

const ROOT = join(import.meta.dirname, "../../..");
const JEMALLOC = preloaded(["server"]).LD_PRELOAD ?? "";

function server(words: string[], more: Partial<Parameters<typeof withSettings>[1]> = {}): string {
  const settings = { environment: {}, localConfig: undefined, isFolderEmpty: false, ...more };
  return withSettings(words, settings).join(" ");
}

test("commands need no `vault` before them, and other programs run as they are", () => {
  for (const name of Object.keys(rootGroup.entries)) assert.deepEqual(withProgram([name]), ["vault", name]);
  assert.deepEqual(withProgram(["-version"]), ["vault", "-version"]);
  assert.deepEqual(withProgram(["--endpoint=/provider/vault.sock"]), [
    ...["vault", "csi", "--endpoint=/provider/vault.sock"],
  ]);
  assert.deepEqual(withProgram(["sleep", "5"]), ["sleep", "5"]);
});

test("a server reads the folder with settings, unless it is empty or the caller names others", () => {
  assert.equal(server(["vault", "server"]), "vault server -config=/vault/config");
  assert.equal(server(["vault", "server"], { isFolderEmpty: true }), "vault server");
  assert.equal(server(["vault", "server", "-config", "/a"]), "vault server -config /a");
  assert.equal(
    server(["vault", "server"], { localConfig: "/tmp/a/local.json" }),
    "vault server -config=/vault/config -config=/tmp/a/local.json",
  );
});

test("a server for development listens for other containers, with the token that is wished for", () => {
  const environment = { VAULT_DEV_ROOT_TOKEN_ID: "root" };
  assert.equal(
    server(["vault", "server", "-dev"], { environment, isFolderEmpty: true }),
    "vault server -dev-root-token-id=root -dev-listen-address=0.0.0.0:8200 -dev",
  );
});

test("network interfaces become addresses that the server looks up", () => {
  const { VAULT_API_ADDR, VAULT_CLUSTER_ADDR } = withAddresses({
    VAULT_REDIRECT_INTERFACE: "eth0",
    VAULT_CLUSTER_INTERFACE: "eth1",
    VAULT_CLUSTER_ADDR: "https://here:8201",
  });
  assert.equal(VAULT_API_ADDR, 'http://{{ GetInterfaceIP "eth0" }}:8200');
  assert.equal(VAULT_CLUSTER_ADDR, "https://here:8201");
});

test("VAULT_LOCAL_CONFIG comes on top of the folder, also when that cannot be written", (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-entrypoint-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const program = '#!/bin/sh\necho "$1"\ncat "${2#-config=}"\n';
  writeFileSync(join(folder, "vault"), program, { mode: 0o755 });
  const env = { PATH: `${folder}:${process.env.PATH}`, TMPDIR: folder, VAULT_LOCAL_CONFIG: '{"ui":true}' };
  const words = ["--no-warnings", join(ROOT, "deploy/docker/start/entrypoint.ts"), "server"];
  // There is no /vault/config here.
  assert.equal(execFileSync(process.execPath, words, { env, encoding: "utf8" }), 'server\n{"ui":true}');
});

test("the server keeps no right of root, and with PLUGIN_USERS those to change the users of plugins", {
  skip: process.getuid?.() === 0 ? false : "only root has rights to keep",
}, (t) => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-entrypoint-"));
  t.after(() => rmSync(folder, { recursive: true }));
  const script = join(folder, "entrypoint.sh");
  const known = readFileSync(join(ROOT, "deploy/docker/docker-entrypoint.sh"), "utf8")
    .replace(/^exec \/opt.* "\$@"$/m, 'exec "$@"')
    .replaceAll("id=vault", "id=65534")
    .replaceAll("--init-groups", "--clear-groups");
  writeFileSync(script, known);
  // Another file of tests in this process may have changed what new files let others do.
  for (const path of [folder, script]) chmodSync(path, 0o755);
  const rightsOf = (environment: Record<string, string>): string => {
    const env = { PATH: process.env.PATH, SKIP_CHOWN: "1", ...environment };
    const words = [script, "grep", "CapEff", "/proc/self/status"];
    return execFileSync("sh", words, { env, encoding: "utf8" }).split(/\s+/)[1] ?? "";
  };
  assert.equal(rightsOf({}), "0000000000000000");
  assert.equal(rightsOf({ PLUGIN_USERS: "true" }), "00000000000000e3");
});

/** bin/coffer in a folder of its own, where `line` takes the place of Node. */
function startWith(t: TestContext, line: string): string {
  const folder = mkdtempSync(join(tmpdir(), "coffer-flags-"));
  t.after(() => rmSync(folder, { recursive: true }));
  cpSync(join(ROOT, "bin"), join(folder, "bin"), { recursive: true });
  for (const name of ["runtime/bin", "dist"]) mkdirSync(join(folder, name), { recursive: true });
  writeFileSync(join(folder, "dist/main.js"), "");
  writeFileSync(join(folder, "runtime/bin/node"), `#!/bin/sh\n${line}\n`, { mode: 0o755 });
  return folder;
}

test("without a shell Node gets the flags that bin/coffer gives it", (t) => {
  const folder = startWith(t, 'echo "$@"');
  for (const command of [...Object.keys(rootGroup.entries), "policy test", "policy read"]) {
    const words = command.split(" ");
    const printed = execFileSync(join(folder, "bin/coffer"), words, { encoding: "utf8" });
    const [flags = ""] = printed.split(` ${folder}`);
    assert.deepEqual(flags.split(" ").sort(), nodeFlags(words).sort(), command);
  }
});

test("an agent's flags keep the compiled code of Node's own modules valid", () => {
  const tagWith = (flags: readonly string[]): string =>
    execFileSync(process.execPath, [...flags, "--print", "v8.cachedDataVersionTag()"], { encoding: "utf8" });
  assert.equal(tagWith(nodeFlags(["agent"])), tagWith([]));
});

test("a server gets jemalloc, as in the image, unless its operator decides otherwise", {
  skip: existsSync(JEMALLOC) || process.env.COFFER_CI ? false : `${JEMALLOC} is not installed`,
}, (t) => {
  const folder = startWith(t, 'echo "$LD_PRELOAD $MALLOC_CONF"');
  const preloads = (command: string, own: Record<string, string> = {}): string => {
    const env = { PATH: process.env.PATH, ...own };
    return execFileSync(join(folder, "bin/coffer"), [command], { env, encoding: "utf8" }).trim();
  };
  for (const command of ["server", "local", "agent", "kv"])
    assert.equal(preloads(command), Object.values(preloaded([command])).join(" "), command);
  assert.equal(preloads("server", { LD_PRELOAD: "" }), "");
});

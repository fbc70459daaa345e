// The command as a process: its files, signals and exit codes.
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import { Secret } from "#lib/base/secret.ts";
import { VaultClient } from "#lib/client/vault-client.ts";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { FakeSecrets } from "#test/fakes/fake-vault-of-secrets.ts";
import { PrintingProcess, START_MS } from "#test/server/printing-process.ts";
import { until } from "#test/until.ts";

const LAUNCHER = join(import.meta.dirname, "../../../../bin/vault");
const folder = mkdtempSync(join(tmpdir(), "coffer-agent-"));
const config = join(folder, "agent.hcl");
const secrets = new FakeSecrets();
let vault: FakeVault;

before(async () => {
  vault = await FakeVault.start(secrets.handle);
  secrets.token = "given";
  secrets.secrets.set("a", { url: "hidden-value" });
  writeFileSync(join(folder, "given"), "given");
});

after(async () => {
  await vault[Symbol.asyncDispose]();
  rmSync(folder, { recursive: true });
});

function configure(more: string): void {
  writeFileSync(
    config,
    `pid_file = "${folder}/pid"
     auto_auth { method "token_file" { config { token_file_path = "${folder}/given" } } }
     ${more}`,
  );
}

const template = (name: string) =>
  `template { destination = "${folder}/${name}" contents = "{{ with secret \\"kv/a\\" }}{{ .Data.data.url }}{{ end }}" }`;

test("it takes a changed configuration automatically, and SIGTERM ends it cleanly", async () => {
  configure(template("one"));
  const agent = new PrintingProcess(LAUNCHER, ["agent", `-config=${config}`, `-address=${vault.address}`]);
  try {
    const isThere = (name: string) => () => existsSync(join(folder, name)) || undefined;
    await until("the first file", isThere("one"), START_MS);
    assert.equal(readFileSync(join(folder, "pid"), "utf8"), `${agent.pid}\n`);
    configure(template("two"));
    await until("the second file", isThere("two"), START_MS);
    assert.equal(await agent.end("SIGTERM"), 0, agent.output);
  } finally {
    await agent.end("SIGKILL");
  }
  assert.equal(existsSync(join(folder, "pid")), false);
  assert.doesNotMatch(agent.output, /hidden-value/);
});

test("a rejected configuration is reloaded when its template source is corrected", async () => {
  const source = join(folder, "new.ctmpl");
  writeFileSync(source, "{{ oops");
  configure(template("first"));
  const agent = new PrintingProcess(LAUNCHER, ["agent", `-config=${config}`, `-address=${vault.address}`]);
  try {
    await until("the first file", () => existsSync(join(folder, "first")) || undefined, START_MS);
    configure(`template { source = "${source}" destination = "${folder}/corrected" }`);
    await until("the rejection", () => agent.output.includes("not reloaded") || undefined, START_MS);
    writeFileSync(source, "valid");
    await until("the new file", () => existsSync(join(folder, "corrected")) || undefined, START_MS);
  } finally {
    await agent.end("SIGTERM");
  }
});

test("an emptied template source is applied only on SIGHUP", async () => {
  const [source, destination] = [join(folder, "emptied.ctmpl"), join(folder, "emptied")];
  writeFileSync(source, "content");
  configure(`template { source = "${source}" destination = "${destination}" }`);
  const agent = new PrintingProcess(LAUNCHER, ["agent", `-config=${config}`, `-address=${vault.address}`]);
  try {
    await until("the file", () => existsSync(destination) || undefined, START_MS);
    writeFileSync(source, "");
    await until("the reload", () => agent.output.includes("reloaded") || undefined, START_MS);
    assert.match(agent.output, /not reloaded: .*emptied\.ctmpl is now empty/);
    process.kill(agent.pid, "SIGHUP");
    await until("the empty file", () => readFileSync(destination, "utf8") === "" || undefined);
  } finally {
    await agent.end("SIGTERM");
  }
});

test("SIGHUP opens a rotated log anew, also beside a broken configuration", async () => {
  const log = join(folder, "agent.log");
  const logging = `log_file = "${log}"\n${template("logged")}`;
  configure(logging);
  const agent = new PrintingProcess(LAUNCHER, ["agent", `-config=${config}`, `-address=${vault.address}`]);
  try {
    await until("the file", () => existsSync(join(folder, "logged")) || undefined, START_MS);
    configure(`${logging}\nlog_level = [`);
    await until("a refusal", () => readFileSync(log, "utf8").includes("not reloaded") || undefined, START_MS);
    renameSync(log, `${log}.1`);
    process.kill(agent.pid, "SIGHUP");
    const isLogged = () => existsSync(log) && readFileSync(log, "utf8").includes("not reloaded");
    await until("the refusal in a new log", () => isLogged() || undefined);
  } finally {
    await agent.end("SIGTERM");
  }
});

test("an agent whose address is in use keeps the PID file of the running agent", async () => {
  configure(`listener "tcp" { address = "${new URL(vault.address).host}" tls_disable = true }\ncache {}`);
  writeFileSync(join(folder, "pid"), "running");
  const words = ["agent", `-config=${config}`, `-address=${vault.address}`];
  await assert.rejects(promisify(execFile)(LAUNCHER, words, { timeout: START_MS }), /EADDRINUSE/);
  assert.equal(readFileSync(join(folder, "pid"), "utf8"), "running");
});

test("a wrong configuration is refused with file, line and key", async () => {
  configure('template { destination = "/a" }');
  const agent = new PrintingProcess(LAUNCHER, ["agent", "-config", config]);
  await until("the end", () => agent.hasEnded || undefined, START_MS);
  assert.match(agent.output, /agent\.hcl:3: template\.contents: is missing/);
});

test("a proxy without a login passes requests on with their own tokens, until SIGTERM", async () => {
  const socket = join(folder, "proxy.sock");
  const path = join(folder, "proxy.hcl");
  writeFileSync(path, `listener "unix" { address = "${socket}" }\ncache {}`);
  const proxy = new PrintingProcess(LAUNCHER, ["proxy", `-config=${path}`, `-address=${vault.address}`]);
  try {
    await until("the socket", () => existsSync(socket) || proxy.hasEnded || undefined, START_MS);
    const client = new VaultClient({ address: `unix://${socket}`, token: Secret.ofText("given") });
    const response = await client.read("kv/data/a");
    assert.deepEqual(response?.data?.data, { url: "hidden-value" });
    await assert.rejects(client.with({ token: Secret.ofText("other") }).read("kv/data/a"), /403/);
    client.close();
    assert.equal(await proxy.end("SIGTERM"), 0, proxy.output);
  } finally {
    await proxy.end("SIGKILL");
  }
  assert.match(proxy.output, /the proxy has exited/);
});

test("signals that programs use to open their logs anew reach the program of exec", async () => {
  const seen = join(folder, "seen");
  const script = `trap "echo usr1 >> ${seen}" USR1; trap "echo usr2 >> ${seen}" USR2; echo begun > ${seen}; while :; do sleep 0.05; done`;
  configure(
    `env_template "URL" { contents = "x" } exec { command = ["/bin/sh", "-c", ${JSON.stringify(script)}] }`,
  );
  const agent = new PrintingProcess(LAUNCHER, ["agent", `-config=${config}`, `-address=${vault.address}`]);
  const shows = (text: string) => () =>
    (existsSync(seen) && readFileSync(seen, "utf8") === text) || undefined;
  try {
    await until("the program", shows("begun\n"), START_MS);
    process.kill(agent.pid, "SIGUSR1");
    await until("the first signal", shows("begun\nusr1\n"), START_MS);
    process.kill(agent.pid, "SIGUSR2");
    await until("the second signal", shows("begun\nusr1\nusr2\n"), START_MS);
  } finally {
    await agent.end("SIGTERM");
  }
  assert.doesNotMatch(agent.output, /Debugger/);
});

test("the child process inherits variables whose names are not valid in a shell", async () => {
  configure('env_template "URL" { contents = "x" } exec { command = ["printenv", "app.profile", "a-b"] }');
  const env = { PATH: process.env.PATH, "app.profile": "prod\nA=é", "a-b": "1" };
  const words = ["agent", `-config=${config}`, `-address=${vault.address}`];
  const { stdout } = await promisify(execFile)(LAUNCHER, words, { env, timeout: START_MS });
  assert.match(stdout, /^prod\nA=é\n1$/m);
});

test("the launcher does not overwrite variables that the child process inherits", async () => {
  const names = ["version", "root", "cache", "program", "self", "node", "package", "folder"];
  configure(
    `env_template "URL" { contents = "x" } exec { command = ${JSON.stringify(["printenv", ...names])} }`,
  );
  const env = { PATH: process.env.PATH, ...Object.fromEntries(names.map((name) => [name, name])) };
  const words = ["agent", `-config=${config}`, `-address=${vault.address}`];
  const { stdout } = await promisify(execFile)(LAUNCHER, words, { env, timeout: START_MS });
  assert.ok(stdout.includes(names.join("\n")), stdout);
});

test("the agent applies the TLS, network and memory options in NODE_OPTIONS", async () => {
  const env = { PATH: process.env.PATH, NODE_OPTIONS: "-r ./missing.js --use-openssl-ca --use-bundled-ca" };
  const started = promisify(execFile)(LAUNCHER, ["agent", "-help"], { env, timeout: START_MS });
  await assert.rejects(started, /either --use-openssl-ca or --use-bundled-ca/);
});

test("hooks in NODE_OPTIONS, and NODE_DEBUG, apply only to the child process", async () => {
  configure(
    'env_template "URL" { contents = "x" } exec { command = ["printenv", "NODE_OPTIONS", "NODE_DEBUG"] }',
  );
  const env = { PATH: process.env.PATH, NODE_OPTIONS: "--require ./missing.js", NODE_DEBUG: "net" };
  const words = ["agent", `-config=${config}`, `-address=${vault.address}`];
  const { stdout, stderr } = await promisify(execFile)(LAUNCHER, words, { env, timeout: START_MS });
  assert.match(stdout, /^--require \.\/missing\.js\nnet$/m);
  assert.doesNotMatch(stderr, /^NET /m);
});

test("the child process inherits no variable that only the launcher set", async () => {
  configure('env_template "URL" { contents = "x" } exec { command = ["printenv"] }');
  const env = { PATH: process.env.PATH, MALLOC_ARENA_MAX: "4" };
  const words = ["agent", `-config=${config}`, `-address=${vault.address}`];
  const { stdout } = await promisify(execFile)(LAUNCHER, words, { env, timeout: START_MS });
  // Every shell sets these.
  const variables = stdout.match(/^(?!PWD=|SHLVL=|_)\w+=.*/gm)?.sort();
  assert.deepEqual(variables, ["MALLOC_ARENA_MAX=4", `PATH=${env.PATH}`, "URL=x"]);
});

/** Runs an agent that exits after its first login. Rejects unless the exit code is 0. */
async function runOnce(flags: readonly string[], environment = {}): Promise<void> {
  const words = ["agent", "-exit-after-auth", `-address=${vault.address}`, ...flags];
  await promisify(execFile)(LAUNCHER, words, { env: { ...process.env, ...environment }, timeout: START_MS });
}

test("a template that reads a sink waits for the login, even if an old token is there", async () => {
  const [sink, destination] = [join(folder, "sink"), join(folder, "from-sink")];
  writeFileSync(
    config,
    `auto_auth {
       method "token_file" { config { token_file_path = "${folder}/given" } }
       sink "file" { config { path = "${sink}" } }
     }
     template_config { exit_on_retry_failure = true }
     template { destination = "${destination}" contents = "TOKEN={{ file \\"${sink}\\" }}" }`,
  );
  await runOnce([`-config=${config}`]);
  assert.equal(readFileSync(destination, "utf8"), "TOKEN=given");
  writeFileSync(sink, "old");
  await runOnce([`-config=${config}`]);
  assert.equal(readFileSync(destination, "utf8"), "TOKEN=given");
});

test("BAO_AGENT_CONFIG_PATH applies without -config", async () => {
  configure(template("by-variable"));
  await runOnce([], { BAO_AGENT_CONFIG_PATH: config });
  assert.equal(readFileSync(join(folder, "by-variable"), "utf8"), "hidden-value");
  await runOnce([`-config=${config}`], { BAO_AGENT_CONFIG_PATH: join(folder, "none") });
});

test("a failed command fails a one-shot agent, but not an injected init container", async () => {
  const failing = `template { destination = "${folder}/init" contents = "a" command = "exit 3" }`;
  configure(`template_config { exit_on_retry_failure = true } ${failing}`);
  await runOnce([], { VAULT_CONFIG: readFileSync(config, "base64") });
  assert.equal(readFileSync(join(folder, "init"), "utf8"), "a");
  rmSync(join(folder, "init"));
  await assert.rejects(runOnce([`-config=${config}`]), { code: 1 });
});

test("a template that reads a sink does not wait for another sink", async () => {
  const [sink, readerKey] = [join(folder, "plain-sink"), join(folder, "reader-key")];
  const key = JSON.stringify({ curve25519_public_key: Buffer.alloc(32, 9).toString("base64") });
  writeFileSync(`${readerKey}.next`, key);
  // The encrypted sink needs the key of the application that the template starts.
  writeFileSync(
    config,
    `auto_auth {
       method "token_file" { config { token_file_path = "${folder}/given" } }
       sink "file" { config { path = "${sink}" } }
       sink "file" { dh_type = "curve25519" dh_path = "${readerKey}" config { path = "${sink}.enc" } }
     }
     template {
       destination = "${sink}.env"
       contents = "TOKEN={{ file \\"${sink}\\" }}"
       command = "mv ${readerKey}.next ${readerKey}"
     }`,
  );
  await runOnce([`-config=${config}`]);
  assert.equal(readFileSync(`${sink}.env`, "utf8"), "TOKEN=given");
});

test("an agent loads YAML and regular expressions only for templates that use them", async () => {
  const packagesFor = async (contents: string): Promise<string[]> => {
    configure(`template { destination = "${folder}/lazy" contents = ${JSON.stringify(contents)} }`);
    const words = ["agent", `-config=${config}`, `-address=${vault.address}`, "-exit-after-auth"];
    // Node then names each file that it compiles.
    const env = { ...process.env, NODE_DEBUG_NATIVE: "COMPILE_CACHE" };
    const { stderr } = await promisify(execFile)(LAUNCHER, words, { env, maxBuffer: 2 ** 24 });
    return ["re2js", "yaml"].filter((name) => stderr.includes(`/node_modules/${name}/`));
  };
  assert.deepEqual(await packagesFor("plain"), []);
  assert.deepEqual(await packagesFor('{{ (parseYAML "a: b").a | regexReplaceAll "b" "c" }}'), [
    "re2js",
    "yaml",
  ]);
  assert.equal(readFileSync(join(folder, "lazy"), "utf8"), "c");
});

// Properties that only a real process shows: which files it loads, what `ps` sees of it, what a terminal does.
import assert from "node:assert/strict";
import { type ChildProcess, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readdir, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { FakeVault } from "#test/fakes/fake-vault.ts";
import { START_MS } from "#test/server/printing-process.ts";
import { until } from "#test/until.ts";

const root = join(import.meta.dirname, "../../../..");
const launcher = join(root, "bin/vault");

interface Outcome {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

function start(command: string, args: readonly string[], environment: Record<string, string>): ChildProcess {
  const inherited = Object.entries(process.env).filter(([name]) => !/^(VAULT|BAO|NODE|COMP)_/.test(name));
  return spawn(command, args, { env: { ...Object.fromEntries(inherited), ...environment }, stdio: "pipe" });
}

async function outcomeOf(child: ChildProcess): Promise<Outcome> {
  const texts = { stdout: "", stderr: "" };
  child.stdout?.on("data", (part) => {
    texts.stdout += part;
  });
  child.stderr?.on("data", (part) => {
    texts.stderr += part;
  });
  const [code] = await once(child, "close");
  return { code, ...texts };
}

const unsealed = {
  type: "shamir",
  initialized: true,
  sealed: false,
  t: 1,
  n: 1,
  version: "1.21.2",
  storage_type: "raft",
};

async function aServer(t: TestContext, status: object = unsealed): Promise<FakeVault> {
  const vault = await FakeVault.start(({ url }) => {
    if (url.includes("leader")) return { json: { ha_enabled: false } };
    return { json: url.includes("seal-status") ? status : { data: { keys: ["app"] } } };
  });
  t.after(() => vault[Symbol.asyncDispose]());
  return vault;
}

test("output for which the disk has no room fails in one line", () => {
  const { status, stderr } = spawnSync("sh", ["-c", `"${launcher}" version >/dev/full`], {
    encoding: "utf8",
  });
  assert.deepEqual(
    [status, stderr],
    [1, "Error writing the output: ENOSPC: no space left on device, write\n"],
  );
});

test("the exit code is the same when nobody can read the messages", () => {
  for (const target of ["/dev/full", "&-"]) {
    const line = `"${launcher}" no-such-command 2>${target}`;
    assert.equal(spawnSync("sh", ["-c", line]).status, 127, target);
  }
});

test("a client command loads its own family of commands, and neither packages nor the server", async (t) => {
  const vault = await aServer(t);
  const families = new Map([
    ["status", ["status.ts"]],
    ["read secret/app", ["data.ts"]],
    ["token lookup", ["token.ts"]],
    ["kv list secret", ["kv/kv.ts", "kv/print-secret.ts", "kv/secret-path.ts"]],
  ]);
  for (const [line, expected] of families) {
    const files = await filesLoadedBy(t, line, { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" });
    const family = files.flatMap((file) => /\/apps\/cli\/commands\/(.*)/.exec(file)?.[1] ?? []);
    assert.deepEqual(family.sort(), expected, line);
    // It suggests names after a typo, and is bundled like a source file.
    for (const file of files.filter((one) => !one.endsWith("/leven/index.js")))
      assert.match(file, /\/src\/(main\.ts|lib\/(base|client)\/|apps\/cli\/)/, line);
  }
});

test("an everyday command loads few files of the bundle", async (t) => {
  const vault = await aServer(t);
  // Node then names each file that it compiles.
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t", NODE_DEBUG_NATIVE: "COMPILE_CACHE" };
  for (const line of ["status", "read secret/app", "kv list secret"]) {
    const { code, stderr } = await outcomeOf(start(launcher, line.split(" "), environment));
    const files = new Set(stderr.match(/\/\.cache\/program\/\S+\.js\b/g));
    assert.equal(code, 0, line);
    assert.ok(files.size > 0 && files.size <= 10, `${line}: ${files.size} files`);
  }
});

/** Runs the sources, not the bundle, whose files say nothing about what is in them. */
async function filesLoadedBy(
  t: TestContext,
  line: string,
  environment: Record<string, string>,
): Promise<string[]> {
  const directory = await mkdtemp(join(tmpdir(), "coffer-loaded-"));
  t.after(() => rm(directory, { recursive: true }));
  const preload = join(root, "test/support/loaded-modules.ts");
  const list = join(directory, "list");
  const args = ["--no-warnings", "--import", preload, join(root, "src/main.ts"), ...line.split(" ")];
  const run = await outcomeOf(start(process.execPath, args, { ...environment, COFFER_LOADED: list }));
  assert.equal(run.code, 0, run.stderr);
  const files = (await readFile(list, "utf8")).trim().split("\n");
  return files.filter((url) => !url.endsWith("loaded-modules.ts"));
}

test("status tells by its exit code: 0 unsealed, 2 sealed, 1 error", async (t) => {
  const open = await aServer(t);
  const sealed = await aServer(t, { ...unsealed, sealed: true });
  assert.equal((await outcomeOf(start(launcher, ["status"], { VAULT_ADDR: open.address }))).code, 0);
  assert.equal((await outcomeOf(start(launcher, ["status"], { VAULT_ADDR: sealed.address }))).code, 2);
  const failed = await outcomeOf(start(launcher, ["status"], { VAULT_ADDR: "http://127.0.0.1:1" }));
  assert.equal(failed.code, 1);
  assert.match(failed.stderr, /connection refused/);
});

test("the yaml that the Kubernetes chart's test reads has bare booleans", async (t) => {
  const vault = await aServer(t);
  const run = await outcomeOf(start(launcher, ["status", "-format", "yaml"], { VAULT_ADDR: vault.address }));
  assert.match(run.stdout, /^sealed: false$/m);
});

test("D10: the process is called vault, and ps does not show its arguments", {
  skip: !isLinux(),
}, async (t) => {
  const vault = await FakeVault.start(() => undefined);
  t.after(() => vault[Symbol.asyncDispose]());
  const child = start(launcher, ["write", "a", "password=hunter2-in-argv"], {
    VAULT_ADDR: vault.address,
    VAULT_TOKEN: "s.t",
  });
  const outcome = outcomeOf(child);
  await until("its request", () => vault.requests.length > 0 || undefined, START_MS);
  const commandLine = await readFile(`/proc/${child.pid}/cmdline`, "latin1");
  assert.equal(commandLine.replace(/\0+$/, ""), "vault");
  child.kill();
  await outcome;
});

test("output into a pipe that is closed early is no failure", async (t) => {
  const vault = await FakeVault.start(() => ({
    json: { data: { keys: Array.from({ length: 20_000 }, (_, i) => `k${i}`) } },
  }));
  t.after(() => vault[Symbol.asyncDispose]());
  const run = await outcomeOf(
    start("sh", ["-c", `'${launcher}' list x | head -1`], { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" }),
  );
  assert.deepEqual(run, { code: 0, stdout: "Keys\n", stderr: "" });
});

test("a command that prints without end stops when nobody reads any more", async (t) => {
  const event = { id: "1", event_type: "kv-v2/data-write" };
  const vault = await FakeVault.start(({ url }, response) => {
    if (!url.includes("monitor")) return { json: { data: { cursor: "1", events: [event] } } };
    const writing = setInterval(() => response.write("[INFO] a\n"), 10);
    response.once("close", () => clearInterval(writing));
    return undefined;
  });
  t.after(() => vault[Symbol.asyncDispose]());
  const environment = { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" };
  for (const line of ["monitor", "events subscribe x"]) {
    const shell = `{ timeout 30 '${launcher}' ${line}; echo "exit=$?" >&2; } | head -1`;
    const run = await outcomeOf(start("sh", ["-c", shell], environment));
    assert.equal(run.stdout.split("\n").length, 2, line);
    assert.equal(run.stderr, "exit=0\n", line);
  }
});

test("a backup that is stopped by Ctrl-C or by its timer leaves no part of a file", async (t) => {
  const folder = await mkdtemp(join(tmpdir(), "coffer-stopped-"));
  t.after(() => rm(folder, { recursive: true }));
  const vault = await FakeVault.start((_request, response) => {
    response.write("half of a snapshot");
    return undefined;
  });
  t.after(() => vault[Symbol.asyncDispose]());
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    const words = ["operator", "raft", "snapshot", "save", join(folder, "backup.snap")];
    const child = start(launcher, words, { VAULT_ADDR: vault.address, VAULT_TOKEN: "s.t" });
    const outcome = outcomeOf(child);
    await until("a part", async () => (await readdir(folder)).length > 0, START_MS);
    child.kill(signal);
    const { code, stderr } = await outcome;
    assert.deepEqual([code, stderr], [1, "Interrupted: no snapshot was saved\n"]);
    assert.deepEqual(await readdir(folder), []);
  }
});

/** util-linux's `script` gives the command a terminal of its own. */
const terminals = { skip: hasScript() ? false : "needs util-linux's script" };

function atTerminal(line: string, environment: Record<string, string>): ChildProcess {
  return start(
    "script",
    ["-qec", `${launcher} ${line}; echo "exit=$?"; stty -a | grep -o -- "-\\?echo "`, "/dev/null"],
    environment,
  );
}

/** @param answers to one question after the other */
async function typeWhenAsked(child: ChildProcess, ...responses: string[]): Promise<Outcome> {
  const outcome = outcomeOf(child);
  // The question may arrive in pieces.
  let shown = "";
  const respond = (part: Buffer): void => {
    shown += part;
    if (!/will be hidden|Type \w+ to/.test(shown)) return;
    shown = "";
    child.stdin?.write(responses.shift() ?? "\x04");
  };
  child.stdout?.on("data", respond);
  return await outcome;
}

test("a password typed at the terminal is sent and not shown", terminals, async (t) => {
  const auth = { client_token: "s.new", policies: ["default"], token_policies: ["default"] };
  const vault = await FakeVault.start(() => ({ json: { auth } }));
  t.after(() => vault[Symbol.asyncDispose]());
  const child = atTerminal("login -no-store -method=userpass username=bob", {
    VAULT_ADDR: vault.address,
    HOME: "/nonexistent",
  });
  const { stdout } = await typeWhenAsked(child, "hunter2\r");
  assert.equal(vault.requests[0]?.body, '{"password":"hunter2"}');
  assert.doesNotMatch(stdout, /hunter2/);
  assert.match(stdout, /exit=0/);
});

test("several questions are asked one after the other", terminals, async (t) => {
  const vault = await FakeVault.start(({ url }) => ({
    json: url.endsWith("seal-status") ? { ...unsealed, t: 2 } : { data: { site: "zurich", nodes: [] } },
  }));
  t.after(() => vault[Symbol.asyncDispose]());
  const environment = { VAULT_ADDR: vault.address, HOME: "/nonexistent", NO_COLOR: "1" };
  const child = atTerminal("operator site failover -keys", environment);
  const { stdout } = await typeWhenAsked(child, "one\r", "two\r", "geneva\r");
  assert.deepEqual(JSON.parse(vault.requests.at(-1)?.body ?? "").keys, ["one", "two"]);
  assert.match(stdout, /The answer does not match: nothing was changed/);
});

test(
  "D13: Ctrl-C and Ctrl-D at a question end with an error, and the terminal echoes again",
  terminals,
  async (t) => {
    const vault = await aServer(t);
    for (const keys of ["\x03", "\x04"]) {
      const environment = { VAULT_ADDR: vault.address, HOME: "/nonexistent", NO_COLOR: "1" };
      const child = atTerminal("operator unseal", environment);
      const { stdout } = await typeWhenAsked(child, keys);
      assert.match(stdout, /Interrupted: nothing was entered\r?\n/);
      assert.match(stdout, /exit=1/);
      assert.match(stdout, /(^|[^-])echo /m);
      assert.doesNotMatch(stdout, /-echo /);
    }
    assert.equal(vault.requests.length, 0);
  },
);

test("a terminal gets colours, unless the user wants none", terminals, async (t) => {
  const vault = await aServer(t, { ...unsealed, sealed: true });
  const environment = { VAULT_ADDR: vault.address, HOME: "/nonexistent", TERM: "xterm", NO_COLOR: "" };
  const coloured = await outcomeOf(atTerminal("status", environment));
  assert.match(coloured.stdout.replaceAll("\x1b", "ESC"), /^ESC\[31mSealed +true/m);
  for (const name of ["NO_COLOR", "VAULT_CLI_NO_COLOR"]) {
    const { stdout } = await outcomeOf(atTerminal("status", { ...environment, [name]: "1" }));
    assert.match(stdout, /^Sealed +true\r$/m);
    assert.ok(!stdout.includes("\x1b["), name);
  }
});

function isLinux(): boolean {
  return process.platform === "linux";
}

function hasScript(): boolean {
  return spawnSync("script", ["--version"]).status === 0;
}

import assert from "node:assert/strict";
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { freePort, NEIGHBOURS_OF_LOCAL_CLUSTER } from "#test/server/free-port.ts";
import { assertTour, type LocalCluster, runInShell, startLocal, tourCommands } from "#test/tour/run-tour.ts";
import { until } from "#test/until.ts";

const root = join(import.meta.dirname, "../../..");

test("the README's two lines are those of package.json", () => {
  const readme = readFileSync(join(root, "README.md"), "utf8");
  const { scripts } = JSON.parse(readFileSync(join(root, "package.json"), "utf8"));
  assert.match(readme, /^npm ci && npm start$/m);
  assert.match(readme, /^npm ci && npm test$/m);
  assert.equal(scripts.start, "bin/coffer local");
  assert.equal(scripts.test, "node --no-warnings scripts/run.ts test");
});

test("the README's features exist, and none that exists is listed as missing", () => {
  const readme = readFileSync(join(root, "README.md"), "utf8");
  const rows = { "Secrets engines": "src/engines", "Auth methods": "src/auth" };
  for (const [row, folder] of Object.entries(rows)) {
    const [, works = "", missing = ""] =
      new RegExp(`^\\| \\[${row}\\]\\S+ \\| (.+) \\| (.*) \\|$`, "m").exec(readme) ?? [];
    for (const name of readdirSync(join(root, folder)).filter((entry) => entry !== "README.md")) {
      assert.ok(works.includes(name), `${name} works`);
      assert.ok(!missing.split(", ").includes(name), `${name} is not missing`);
    }
  }
});

test("the tour does what it shows; its data outlive a stop, a revoked root token and a killed cluster", async () => {
  const folder = mkdtempSync(join(tmpdir(), "coffer-tour-"));
  const port = await freePort(NEIGHBOURS_OF_LOCAL_CLUSTER);
  mkdirSync(join(folder, "bin"));
  for (const name of ["coffer", "vault"]) symlinkSync(join(root, "bin", name), join(folder, "bin", name));
  const start = () => startLocal(["bin/coffer", "local", `-port=${port}`], folder);
  const asRoot = `export VAULT_ADDR=http://127.0.0.1:${port} VAULT_TOKEN=$(cat data/local/root-token)\n`;
  try {
    const first = await start();
    try {
      // The commands that the start proposes must not stand in the tour's way.
      const proposed = first.output().matchAll(/^ {4}\$ (\S*vault (?:secrets|kv) .*)$/gm);
      const commands = [...proposed].map(([, command = ""]) => command);
      assert.equal(commands.length, 2);
      runInShell(asRoot + commands.join("\n"), folder);
      assertTour(runInShell(tourCommands(root, port), folder));
      for (const name of ["root-token", "recovery-key", "seal.key"])
        assert.equal(statSync(join(folder, "data/local", name)).mode & 0o777, 0o600, name);
      runInShell(`${asRoot} bin/vault token revoke -self`, folder);
    } finally {
      assert.equal(await first.stop(), 0);
    }
    const second = await start();
    try {
      assert.match(second.output(), /the root token was revoked; created a new one/);
      const password = runInShell(`${asRoot} bin/vault kv get -field=password secret/app/db`, folder);
      assert.equal(password.trim(), "second");
      assertNoOtherBeside(folder, port, second);
    } finally {
      second.child.kill("SIGKILL");
    }
    const pids = [1, 2, 3].map((node) => Number(readFileSync(join(folder, `data/local/node${node}.pid`))));
    await until("the nodes end with the process that ran them", () => !pids.some(isRunning));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch {
    return false;
  }
}

/** Neither over the same data nor at the same ports; what runs does not notice. */
function assertNoOtherBeside(folder: string, port: number, { child }: LocalCluster): void {
  const config = () => readFileSync(join(folder, "data/local/node1.hcl"), "utf8");
  const before = config();
  const start = (...words: string[]) =>
    spawnSync("bin/coffer", ["local", ...words], { cwd: folder, encoding: "utf8", timeout: 60_000 });
  const sameData = start(`-port=${port + 3}`);
  assert.match(
    sameData.stderr,
    new RegExp(
      `data/local/lock is in use by another process: stop the cluster that is running there \\(kill ${child.pid}\\)`,
    ),
  );
  const samePort = start(`-port=${port}`, "-data=other");
  assert.match(
    samePort.stderr,
    new RegExp(
      `cannot listen on 127.0.0.1:${port}: address already in use: find out what is using the ports \\(lsof -i :${port}-${port + 22}\\)`,
    ),
  );
  assert.deepEqual([sameData.status, samePort.status], [1, 1]);
  assert.equal(config(), before);
}

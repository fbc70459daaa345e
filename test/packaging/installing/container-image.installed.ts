// The container image of a release: loaded from its file, without a registry.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { ContainerEngine } from "#test/containers/container-engine.ts";
import { copyProgram, DEBIAN } from "#test/installing/released-program.ts";
import { until } from "#test/until.ts";
import type { Architecture } from "../../../scripts/build/runtime-packages.ts";
import { makeImageArchive } from "../../../scripts/release/image-archive.ts";
import { layOutImageProgram, layOutSystem } from "../../../scripts/release/image-root.ts";

const IMAGE = "coffer:0.0.1-minimal";
const STORAGE = JSON.stringify({
  storage: { raft: { path: "/vault/file", node_id: "one" } },
  listener: [{ tcp: { address: "127.0.0.1:8200", tls_disable: true } }],
});
/** As a cluster gives them to pods that keep to the standard `restricted`. */
const RESTRICTED = [
  ...["--read-only", "--tmpfs=/tmp", "--cap-drop=ALL", "--security-opt=no-new-privileges"],
  "--user=1000650000:0",
];

const folder = mkdtempSync(join(tmpdir(), "coffer-image-"));
after(() => rmSync(folder, { recursive: true, force: true }));
const engine = await ContainerEngine.find();
assert.ok(engine, "a container engine is needed: docker.io, as root");
after(() => engine[Symbol.asyncDispose]());

const layers = {
  system: join(folder, "system"),
  node: join(folder, "node"),
  program: join(folder, "program"),
};
const architecture = process.arch as Architecture;
copyProgram(join(folder, "copy"));
layOutSystem(DEBIAN, layers.system);
layOutImageProgram(join(folder, "copy"), layers);
const release = { version: "0.0.1", seconds: 0, architecture, commit: "a1b2c3" };
const archive = makeImageArchive(folder, { ...release, layers: Object.values(layers) });

function docker(...words: string[]): string {
  return execFileSync("docker", words, { env: engine?.environment, encoding: "utf8" }).trim();
}

test("loaded from its file, it serves with the fewest permissions, and keeps a secret over a restart", async () => {
  assert.match(docker("load", `--input=${join(folder, archive)}`), new RegExp(IMAGE));
  const settings = ["--env=VAULT_ADDR=http://127.0.0.1:8200", `--env=VAULT_LOCAL_CONFIG=${STORAGE}`];
  const id = docker("run", "--detach", ...RESTRICTED, ...settings, IMAGE, "server");
  const inside = (...words: string[]) => docker("exec", id, ...words);
  /** 0: unsealed, 2: sealed. */
  const responses = () => {
    const { status } = spawnSync("docker", ["exec", id, "coffer", "status"], { env: engine.environment });
    return status === 0 || status === 2 || undefined;
  };
  await until("the server", responses, 60_000);
  const processes = docker("top", id, "-o", "pid").split("\n").slice(1);
  const preloads = (pid: string) => /libjemalloc/.test(readFileSync(`/proc/${pid.trim()}/maps`, "utf8"));
  assert.ok(processes.some(preloads), "with jemalloc");
  const made = JSON.parse(
    inside("coffer", "operator", "init", "-key-shares=1", "-key-threshold=1", "-format=json"),
  );
  const unseal = () => inside("coffer", "operator", "unseal", made.unseal_keys_b64[0]);
  const asRoot = (...words: string[]) => docker("exec", `--env=VAULT_TOKEN=${made.root_token}`, id, ...words);
  unseal();
  asRoot("vault", "secrets", "enable", "-path=secret", "kv");
  asRoot("vault", "kv", "put", "secret/a", "who=world");
  docker("restart", id);
  await until("the server again", responses, 60_000);
  unseal();
  assert.equal(asRoot("vault", "kv", "get", "-field=who", "secret/a"), "world");
  docker("stop", id);
  assert.equal(docker("inspect", "--format={{.State.ExitCode}}", id), "0");
});

test("it has no shell and no npm, and runs as a user without permissions", () => {
  const files = docker(
    "run",
    "--rm",
    "--entrypoint=node",
    IMAGE,
    "--print",
    "fs.globSync('/{usr/,}{local/,}{bin,sbin}/*').join(' ')",
  );
  const names = new Set(files.split(" ").map((path) => path.slice(path.lastIndexOf("/") + 1)));
  assert.deepEqual([...names].sort(), [
    ...["bao", "coffer", "docker-entrypoint.sh", "dumb-init", "node", "prlimit", "sleep", "vault"],
  ]);
  assert.equal(docker("inspect", "--format={{.Config.User}}", IMAGE), "100:1000");
  assert.match(docker("run", "--rm", IMAGE, "version"), /^Vault v1\./);
});

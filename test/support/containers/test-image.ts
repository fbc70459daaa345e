// Builds the image on COFFER_BASE_IMAGE, else on a root of Debian's packages: no registry of images is needed.
import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempDisposableSync, renameSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { sha256 } from "#lib/crypto/sha256.ts";

const CACHE = join(homedir(), ".cache/coffer-tests");
const BASE = "coffer-base:test";
/** Programs that the image and the compose file's load balancer need; one root file system serves both. */
const PACKAGES = "usr-is-merged,busybox,ca-certificates,dumb-init,libatomic1,libjemalloc2,haproxy";
/** Merged from the start: the package that merges a root later brings all of Perl. */
const MERGED = "/usr/share/mmdebstrap/hooks/merged-usr";
const SUITE = "bookworm";
/** The load balancer runs without its user, who has the number that Vault's image gives to `vault`. */
const FREE_NUMBER = 'sed -i /^haproxy:/d "$1/etc/passwd" "$1/etc/shadow"';

/** @param env names the engine. @returns the base on which it was built. @throws Error with what a command printed */
export function buildImage(image: string, env: NodeJS.ProcessEnv, source = "."): string {
  const base = makeBase(BASE, PACKAGES, env);
  run(join(source, "deploy/docker/build"), [image], { ...env, BASE: base });
  return base;
}

/** The archive is cached, because each run starts with an empty engine. @returns the image to build on */
export function makeBase(name: string, included: string, env: NodeJS.ProcessEnv): string {
  const base = process.env.COFFER_BASE_IMAGE ?? name;
  if (base !== name || spawnSync("docker", ["image", "inspect", name], { env }).status === 0) return base;
  const packages = ["--variant=custom", "--include=?essential", `--include=${included}`];
  const args = ["--quiet", ...packages, `--hook-dir=${MERGED}`, `--customize-hook=${FREE_NUMBER}`, SUITE];
  const root = join(CACHE, `base-image-${sha256(args.join()).toHex().slice(0, 8)}.tar`);
  if (!existsSync(root)) {
    mkdirSync(CACHE, { recursive: true });
    using folder = mkdtempDisposableSync(`${root}-`);
    const partial = join(folder.path, "root.tar");
    run("mmdebstrap", [...args, partial], env);
    renameSync(partial, root);
  }
  run("docker", ["import", root, name], env);
  return name;
}

function run(command: string, args: readonly string[], env: NodeJS.ProcessEnv): void {
  const startedMs = performance.now();
  const { status, error, stdout, stderr } = spawnSync(command, args, {
    env,
    encoding: "utf8",
    maxBuffer: 1 << 28,
  });
  if (status !== 0)
    throw new Error(`${command} failed: ${error?.message ?? `${stdout}${stderr}`.slice(-4000)}`);
  console.log(`${Math.round((performance.now() - startedMs) / 1000)} s: ${command} ${args.join(" ")}`);
}

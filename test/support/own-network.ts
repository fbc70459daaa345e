// Runs a program in an empty network namespace, where the clouds' default addresses can lead only to mocks.
import assert from "node:assert/strict";
import { execFile, execFileSync, spawnSync } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";

const FLAGS = process.getuid?.() === 0 ? ["--net"] : ["--net", "--map-root-user"];
const env = { PATH: `${process.env.PATH}:/usr/sbin:/sbin` };
const TIMEOUT_MS = 480_000;

/** For node:test: false, or why the tests are skipped. */
export function withoutOwnNetwork(): string | false {
  const { status } = spawnSync("unshare", [...FLAGS, "ip", "link", "set", "lo", "up"], { env });
  return status !== 0 && "cannot create a network namespace";
}

/** The program gets a temporary directory and `words`, and no variables. @returns the JSON that it prints */
export async function inOwnNetwork<Result>(program: string, ...words: string[]): Promise<Result> {
  using folder = mkdtempDisposableSync(join(tmpdir(), "coffer-network-"));
  const command = [...FLAGS, process.execPath, "--no-warnings", program, folder.path, ...words];
  return JSON.parse((await promisify(execFile)("unshare", command, { env, timeout: TIMEOUT_MS })).stdout);
}

/** The first step of such a program. */
export function enterOwnNetwork(): void {
  assert.deepEqual(Object.keys(networkInterfaces()), [], "this must run in a new network namespace");
  execFileSync("ip", ["link", "set", "lo", "up"]);
}

import { spawnSync } from "node:child_process";
import { ChaosError } from "../../chaos-error.ts";
import { seconds } from "../../history/run-history.ts";
import type { FaultContext, Faults } from "./fault.ts";

const MIN_MS = 500;
const MAX_MS = 5000;

/** Without a small disk, a file size limit makes the node's writes fail. */
export function canLimitFileSize(): boolean {
  return spawnSync("prlimit", ["--version"]).status === 0;
}

async function fill({ cluster, victim, random, say, wait }: FaultContext): Promise<void> {
  const { disks } = cluster;
  const forMs = random.between(MIN_MS, MAX_MS);
  if (disks.areMounted) {
    say(`the disk of ${victim.name} is full for ${seconds(forMs)}`);
    disks.fill(cluster.dataDirectory(victim));
    await wait(forMs);
    return disks.clear(cluster.dataDirectory(victim));
  }
  say(`${victim.name} cannot write files for ${seconds(forMs)}, and restarts`);
  if (spawnSync("prlimit", ["--pid", String(victim.pid), "--fsize=0"]).status !== 0)
    throw new ChaosError(`prlimit could not limit the files of ${victim.name}`);
  await wait(forMs);
  await victim.kill("SIGKILL");
}

export const diskFaults = { "disk-full": { run: fill, needs: "small disks" } } satisfies Faults;

// The resources that this process may use.
import { readFileSync } from "node:fs";
import { availableParallelism, freemem } from "node:os";
import { availableMemory, canSharePorts, openFileLimit } from "./platform.ts";

export interface Machine {
  /** The processors and bytes that this process may use, within the limits of its cgroup. */
  processors: number;
  memoryBytes: number;
  /** Without `reusePort`, only one thread can listen on a port. */
  lacksPortSharing?: boolean;
  /** The limit of open files, if it is known. */
  descriptors?: number | undefined;
}

export async function thisMachine(): Promise<Machine> {
  const limit = process.constrainedMemory();
  const reported = {
    processors: availableParallelism(),
    memoryBytes: isLimit(limit) ? limit : availableMemory(),
  };
  return {
    ...withCgroupV1(reported, readText),
    descriptors: openFileLimit(),
    lacksPortSharing: !(await canSharePorts()),
  };
}

/** With cgroup v1, Node can miss the CPU quota, and takes a memory reservation for the limit. */
export function withCgroupV1(reported: Machine, read: (path: string) => string | undefined): Machine {
  const groups = (read("/proc/self/cgroup") ?? "").split("\n").map((line) => line.split(":"));
  const setting = (controller: string, name: string): number => {
    const group = groups.find(([, controllers]) => controllers?.split(",").includes(controller));
    if (!group) return Number.NaN;
    const [root, file] = [`/sys/fs/cgroup/${controller}`, `${controller}.${name}`];
    // A container sees its own group at the root.
    return Number(read(`${root}${group.slice(2).join(":")}/${file}`) ?? read(`${root}/${file}`));
  };
  const quota = setting("cpu", "cfs_quota_us") / setting("cpu", "cfs_period_us");
  const processors = quota > 0 ? Math.min(reported.processors, Math.floor(quota) || 1) : reported.processors;
  if (reported.memoryBytes !== setting("memory", "soft_limit_in_bytes")) return { ...reported, processors };
  const hardLimit = setting("memory", "limit_in_bytes");
  return { processors, memoryBytes: isLimit(hardLimit) ? hardLimit : freemem() };
}

function isLimit(bytes: number): boolean {
  return bytes > 0 && bytes < Number.MAX_SAFE_INTEGER;
}

function readText(path: string): string | undefined {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return undefined;
  }
}

// What differs between operating systems (docs/decisions/platforms.md).
import { readdirSync, readFileSync, statfsSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir, totalmem, type } from "node:os";

const IS_LINUX = process.platform === "linux";

export const PLATFORM = {
  hasAbstractSockets: IS_LINUX,
  /** Otherwise a priority applies to the whole process. */
  hasThreadPriorities: IS_LINUX,
  /** PR_SET_PDEATHSIG of prctl(2). */
  hasParentDeathSignal: IS_LINUX,
  /** Through /proc/self/fd. */
  canExecuteDescriptors: IS_LINUX,
  /** The kernel's `sockaddr` begins with its length, and flags have BSD's values. */
  hasBsdSockets: type() !== "Linux",
  /** The system's own program for opening URLs. */
  urlOpener: process.platform === "darwin" ? "open" : undefined,
} as const;

/** libuv returns the first on macOS, and a kernel without SO_REUSEPORT the second. */
const UNSUPPORTED = ["ENOTSUP", "ENOPROTOOPT"];

let portSharing: Promise<boolean> | undefined;

/** Whether several threads can listen on one port (`reusePort`). */
export function canSharePorts(): Promise<boolean> {
  portSharing ??= new Promise((resolve) => {
    const probe = createServer((socket) => socket.destroy());
    // The option is set before binding, so any other error concerns only the probe's address.
    probe.on("error", ({ code = "" }: NodeJS.ErrnoException) => resolve(!UNSUPPORTED.includes(code)));
    probe.listen({ host: "127.0.0.1", port: 0, reusePort: true }, () => probe.close(() => resolve(true)));
  });
  return portSharing;
}

/** In bytes. Only Linux counts reclaimable caches as available, so other systems report far too little. */
export function availableMemory(): number {
  return IS_LINUX ? process.availableMemory() : totalmem() / 2;
}

/** A file below /proc; `undefined` if it cannot be read, as on macOS. */
export function readProc(path: string): string | undefined {
  try {
    return readFileSync(`/proc/${path}`, "utf8");
  } catch {
    return undefined;
  }
}

/** How many descriptors this process may have; `undefined` outside Linux. */
export function openFileLimit(): number | undefined {
  const text = /^Max open files +(\S+)/m.exec(readProc("self/limits") ?? "")?.[1];
  if (text === undefined) return undefined;
  return text === "unlimited" ? Number.POSITIVE_INFINITY : Number(text);
}

/** The names in a directory below /proc; `undefined` if it cannot be read. */
export function listProc(path: string): string[] | undefined {
  try {
    return readdirSync(`/proc/${path}`);
  } catch {
    return undefined;
  }
}

/** The fields of proc_pid_stat(5) after the name, which may contain any character. */
export function processStat(pid: number | "self"): string[] | undefined {
  const stat = readProc(`${pid}/stat`);
  return stat?.slice(stat.lastIndexOf(")") + 2).split(" ");
}

/** A directory in memory with this much free space, or else the temporary directory. */
export function memoryDirectory(minBytes: number): string {
  try {
    const { bavail, bsize } = statfsSync("/dev/shm");
    return bavail * bsize >= minBytes ? "/dev/shm" : tmpdir();
  } catch {
    return tmpdir();
  }
}

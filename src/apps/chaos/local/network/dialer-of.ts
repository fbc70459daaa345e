// Finds the process at the other end of a loopback connection. All nodes dial from one address, so only the
// kernel (/proc on Linux) can tell a proxy which link a connection belongs to.
import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import type { Socket } from "node:net";

/** @returns `undefined` if it is none of them, or has exited */
export function dialerOf(socket: Socket, pids: readonly number[]): number | undefined {
  const inode = inodeOf(socket.remotePort ?? 0, socket.localPort ?? 0);
  if (inode === undefined) return undefined;
  return pids.find((pid) => holds(pid, `socket:[${inode}]`));
}

/** Columns of /proc/net/tcp: 1 local, 2 remote address, 9 inode. */
function inodeOf(localPort: number, remotePort: number): string | undefined {
  const [local, remote] = [portText(localPort), portText(remotePort)];
  for (const line of readFileSync("/proc/net/tcp", "latin1").split("\n")) {
    const columns = line.trim().split(/\s+/);
    if (columns[1]?.endsWith(local) && columns[2]?.endsWith(remote)) return columns[9];
  }
  return undefined;
}

function portText(port: number): string {
  return `:${port.toString(16).toUpperCase().padStart(4, "0")}`;
}

/** Whether the process has this file or socket open. */
export function holds(pid: number, link: string): boolean {
  const folder = `/proc/${pid}/fd`;
  try {
    return readdirSync(folder).some((name) => target(`${folder}/${name}`) === link);
  } catch {
    return false;
  }
}

/** A descriptor may be closed during the scan. */
function target(path: string): string | undefined {
  try {
    return readlinkSync(path);
  } catch {
    return undefined;
  }
}

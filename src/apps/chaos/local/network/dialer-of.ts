// Finds the process at the other end of a loopback connection. All nodes dial from one address, so only the
// kernel (/proc on Linux) can tell a proxy which link a connection belongs to.
import { readdirSync, readlinkSync } from "node:fs";
import { readFile } from "node:fs/promises";
import type { Socket } from "node:net";

/** @returns `undefined` if it is none of them, or has exited */
export async function dialerOf(socket: Socket, pids: readonly number[]): Promise<number | undefined> {
  const inode = await inodeOf(socket.remotePort ?? 0, socket.localPort ?? 0);
  if (inode === undefined) return undefined;
  return pids.find((pid) => holds(pid, `socket:[${inode}]`));
}

/**
 * The inode is the seventh column after the two addresses. The table has thousands of rows while nodes
 * reconnect, so a synchronous read would stall all proxies and clients, and lengthen the measured outage.
 */
async function inodeOf(localPort: number, remotePort: number): Promise<string | undefined> {
  const row = new RegExp(`${portText(localPort)} \\w+${portText(remotePort)}(?: +\\S+){6} +(\\d+)`);
  return row.exec(await readFile("/proc/net/tcp", "latin1"))?.[1];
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

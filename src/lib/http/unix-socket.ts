import { chmodSync, chownSync, lstatSync, readFileSync, rmSync, statSync } from "node:fs";
import { connect } from "node:net";
import { basename } from "node:path";
import { ownerIds } from "#lib/base/id-table.ts";

export interface SocketPlace {
  readonly socketPath: string;
  /** Undefined: as the umask leaves it. */
  readonly mode: number | undefined;
  /** Names or numbers; empty for the program's own. */
  readonly user: string;
  readonly group: string;
}

/** Deletes a killed process's socket. @throws Error if it is in use, or the file is not a socket */
export async function removeStaleSocket(socketPath: string): Promise<void> {
  const found = lstatSync(socketPath, { throwIfNoEntry: false });
  if (!found) return;
  if (!found.isSocket())
    throw new Error(`cannot listen on ${socketPath}: the file exists and is not a socket`);
  if (await isServed(socketPath)) throw new Error(`cannot listen on ${socketPath}: address already in use`);
  rmSync(socketPath, { force: true });
}

/** @throws the system's error if it is neither served nor stale, such as for missing permissions */
function isServed(socketPath: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const socket = connect(socketPath, () => {
      socket.destroy();
      resolve(true);
    });
    socket.once("error", (error: NodeJS.ErrnoException) => {
      if (error.code === "ECONNREFUSED" || error.code === "ENOENT") resolve(false);
      else if (error.code === "EACCES" && isUnbound(socketPath)) resolve(false);
      else reject(error);
    });
  });
}

/** For a socket that was given to another user. Only Linux lists the sockets that are in use. */
function isUnbound(socketPath: string): boolean {
  try {
    // The list has the path as its process spelled it.
    return !readFileSync("/proc/net/unix", "utf8").includes(`${basename(socketPath)}\n`);
  } catch {
    return false;
  }
}

/** The owner is changed last, since the permissions of other users' files cannot be changed. */
export function giveAccess({ socketPath, mode, ...owner }: SocketPlace): void {
  if (mode !== undefined) chmodSync(socketPath, mode);
  const { uid, gid } = ownerIds(owner, (path) => readFileSync(path, "utf8"));
  if (uid === undefined && gid === undefined) return;
  const own = statSync(socketPath);
  chownSync(socketPath, uid ?? own.uid, gid ?? own.gid);
}

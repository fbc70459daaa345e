import {
  chmodSync,
  chownSync,
  lchownSync,
  lstatSync,
  readFileSync,
  rmSync,
  type Stats,
  statSync,
} from "node:fs";
import { connect } from "node:net";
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
  if (await isServed(socketPath).catch((error) => isServedAsOwner(socketPath, found, error)))
    throw new Error(`cannot listen on ${socketPath}: address already in use`);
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
      else reject(error);
    });
  });
}

/** A process with only CAP_CHOWN cannot connect to a socket that it has given to another user. */
async function isServedAsOwner(
  socketPath: string,
  { uid }: Stats,
  denial: NodeJS.ErrnoException,
): Promise<boolean> {
  if (denial.code !== "EACCES") throw denial;
  try {
    lchownSync(socketPath, process.geteuid?.() ?? uid, -1);
  } catch {
    throw denial;
  }
  return await isServed(socketPath).finally(() => lchownSync(socketPath, uid, -1));
}

/** The owner is changed last, since the permissions of other users' files cannot be changed. */
export function giveAccess({ socketPath, mode, ...owner }: SocketPlace): void {
  if (mode !== undefined) chmodSync(socketPath, mode);
  const { uid, gid } = ownerIds(owner, (path) => readFileSync(path, "utf8"));
  if (uid === undefined && gid === undefined) return;
  const own = statSync(socketPath);
  chownSync(socketPath, uid ?? own.uid, gid ?? own.gid);
}

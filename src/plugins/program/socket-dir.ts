// Private directories for the sockets of plugins. A killed server leaves them behind, and the next one
// removes them.
import { chown, lchown, mkdtemp, readdir, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { PluginUser, PluginUsers } from "./plugin-users.ts";

const NAME = /^cp-(\d+)-/;

/** Accessible only for the server and the plugin's user. */
export interface SocketDir {
  readonly path: string;
  /** `undefined`: the server's user. */
  readonly user: PluginUser | undefined;
  /** Call after the plugin has exited. */
  remove(): Promise<void>;
}

/** With a short path, since socket paths are limited to 107 bytes. */
export async function createSocketDir(users?: PluginUsers): Promise<SocketDir> {
  const user = users?.take();
  const path = await mkdtemp(join(tmpdir(), `cp-${process.pid}-`));
  const remove = async (): Promise<void> => {
    await removeFolder(path);
    if (user) users?.release(user);
  };
  try {
    if (user) await chown(path, user.uid, user.gid);
    return { path, user, remove };
  } catch (error) {
    await remove();
    throw error;
  }
}

/** To be called before the first directory is created, so that those with this process ID are stale too. */
export async function removeStaleDirs(): Promise<void> {
  const names = await readdir(tmpdir()).catch(() => []);
  for (const name of names) {
    const pid = Number(NAME.exec(name)?.[1]);
    if (pid !== process.pid && (!pid || isAlive(pid))) continue;
    await removeFolder(join(tmpdir(), name));
  }
}

/** Directories of other users stay, since only the owner can remove them from /tmp. */
async function removeFolder(path: string): Promise<void> {
  try {
    await lchown(path, process.getuid?.() ?? 0, process.getgid?.() ?? 0);
    await rm(path, { recursive: true, force: true });
  } catch {}
}

function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== "ESRCH";
  }
}

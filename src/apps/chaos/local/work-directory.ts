// The temporary directory of a local run. A lock that the operating system releases shows whether its run is
// alive.
import {
  existsSync,
  lstatSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { LevelStore } from "#storage/level/level-store.ts";
import { holds } from "./network/dialer-of.ts";
import { unmountDisks } from "./small-disks.ts";

const PREFIX = "coffer-chaos-local-";
/** Contains the directory's own path, so a copied or renamed directory is kept. Written after locking. */
const MARKER = "delete-when-unlocked";
export const NODE_NAMES = ["node1", "node2", "node3"];

export class WorkDirectory implements AsyncDisposable {
  readonly path: string;
  readonly #lock: AsyncDisposable;
  #isKept = false;

  private constructor(path: string, lock: AsyncDisposable) {
    this.path = path;
    this.#lock = lock;
  }

  /** Also deletes the directories of crashed runs. */
  static async create(parent = tmpdir()): Promise<WorkDirectory> {
    for (const name of readdirSync(parent))
      if (name.startsWith(PREFIX)) await removeIfAbandoned(join(parent, name));
    const path = mkdtempSync(join(parent, PREFIX));
    const lock = await lockOf(path);
    writeFileSync(join(path, MARKER), path);
    return new WorkDirectory(path, lock);
  }

  /** Keeps the logs for the operator. No later run deletes them. */
  keep(): void {
    this.#isKept = true;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    if (this.#isKept) rmSync(join(this.path, MARKER));
    await this.#lock[Symbol.asyncDispose]();
    if (!this.#isKept) remove(this.path);
  }
}

function lockOf(path: string): Promise<AsyncDisposable> {
  return LevelStore.open({ directory: join(path, "lock"), cacheBytes: 0, mustExist: false });
}

async function removeIfAbandoned(path: string): Promise<void> {
  try {
    const stats = lstatSync(path);
    if (!stats.isDirectory() || stats.uid !== process.getuid?.()) return;
    if (readFileSync(join(path, MARKER), "utf8") !== path) return;
    await using _lock = await lockOf(path);
    killPausedNodes(path);
    unmountDisks(path, NODE_NAMES);
    remove(path);
  } catch {
    // It has no marker, or its run holds the lock.
  }
}

/**
 * Nodes exit with their parent, unless a fault had paused them. The open log file proves a process's
 * identity.
 */
function killPausedNodes(path: string): void {
  for (const name of NODE_NAMES) {
    const file = join(path, "local", name);
    const pid = existsSync(`${file}.pid`) ? Number(readFileSync(`${file}.pid`, "utf8")) : 0;
    if (pid > 0 && holds(pid, `${file}.log`)) process.kill(pid, "SIGKILL");
  }
}

function remove(path: string): void {
  rmSync(path, { recursive: true, force: true, maxRetries: 3 });
}

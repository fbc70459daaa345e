// A separate tmpfs for each node, which can be shrunk until it is full. Needs Linux and root.
import { spawnSync } from "node:child_process";
import { mkdirSync, rmSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { ChaosError } from "../chaos-error.ts";

const SIZE_BYTES = 1 << 30;
/** Too little for the log's next batch. */
const LEFT_BYTES = 16 << 10;
/** A node may outgrow the new size between the measurement and the resize. */
const MAX_TRIES = 20;

export class SmallDisks implements Disposable {
  readonly #mounted: string[] = [];
  readonly areMounted: boolean;

  constructor(folder: string, names: readonly string[]) {
    this.areMounted = names.length > 0 && names.every((name) => this.#mount(join(folder, name)));
  }

  /** Writes to it fail from now on with "no space left on device". */
  fill(directory: string): void {
    for (let tries = 0; tries < MAX_TRIES; tries++) {
      const { blocks, bfree, bsize } = statfsSync(directory);
      if (resize(directory, (blocks - bfree) * bsize + LEFT_BYTES)) return;
    }
    throw new ChaosError(`could not shrink ${directory}`);
  }

  clear(directory: string): void {
    if (!resize(directory, SIZE_BYTES)) throw new ChaosError(`could not grow ${directory}`);
  }

  [Symbol.dispose](): void {
    for (const directory of this.#mounted) {
      run("umount", directory);
      rmSync(directory, { recursive: true, force: true });
    }
  }

  #mount(directory: string): boolean {
    mkdirSync(directory, { recursive: true, mode: 0o700 });
    const isMounted = run("mount", "-t", "tmpfs", "-o", `size=${SIZE_BYTES},mode=0700`, "coffer", directory);
    if (isMounted) this.#mounted.push(directory);
    return isMounted;
  }
}

/** For the disks of a crashed run. */
export function unmountDisks(folder: string, names: readonly string[]): void {
  for (const name of names) run("umount", "--lazy", join(folder, name));
}

function resize(directory: string, bytes: number): boolean {
  return run("mount", "-o", `remount,size=${bytes}`, directory);
}

function run(command: string, ...args: readonly string[]): boolean {
  return spawnSync(command, args, { stdio: "ignore" }).status === 0;
}

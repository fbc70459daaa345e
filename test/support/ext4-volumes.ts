// Real ext4 volumes without blocks reserved for root, as Kubernetes formats them. Needs the right to mount.
import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isNoSpace } from "#storage/disk/disk-space.ts";

const MAKE =
  'truncate -s "$1"M "$0.image" && mkfs.ext4 -q -m 0 -b 4096 $2 "$0.image" && mount -o loop "$0.image" "$0"';
const FOREIGN = "foreign-";

export class Ext4Volumes implements Disposable {
  /** Each volume is mounted here under its name. */
  readonly folder = mkdtempSync(join(tmpdir(), "coffer-volumes-"));
  readonly areMounted: boolean;
  readonly #paths: readonly string[];
  #files = 0;

  constructor(names: readonly string[], mib: number, inodes?: number) {
    this.#paths = names.map((name) => join(this.folder, name));
    for (const path of this.#paths) mkdirSync(path);
    const sizes = [`${mib}`, inodes === undefined ? "" : `-N ${inodes}`];
    this.areMounted = this.#paths.every((path) => spawnSync("sh", ["-c", MAKE, path, ...sizes]).status === 0);
  }

  /** Another program takes the free space of every volume, except for `leftBytes`. */
  fill(leftBytes = 0): void {
    for (const path of this.#paths) {
      const { bavail, bsize } = statfsSync(path);
      if (bavail * bsize <= leftBytes) continue;
      spawnSync("fallocate", ["-l", `${bavail * bsize - leftBytes}`, join(path, FOREIGN + this.#files++)]);
    }
  }

  /** Another program takes the free inodes of every volume, except for `left`. */
  takeInodes(left = 0): void {
    for (const path of this.#paths)
      try {
        while (statfsSync(path).ffree > left) writeFileSync(join(path, FOREIGN + this.#files++), "");
      } catch (error) {
        if (!isNoSpace(error)) throw error;
      }
  }

  /** Writes hang, as when a network disk stops responding. */
  freeze(): void {
    for (const path of this.#paths) spawnSync("sh", ["-c", 'mountpoint -q "$0" && fsfreeze -f "$0"', path]);
  }

  thaw(): void {
    for (const path of this.#paths) spawnSync("sh", ["-c", 'mountpoint -q "$0" && fsfreeze -u "$0"', path]);
  }

  removeForeignFiles(): void {
    for (const path of this.#paths)
      for (const name of readdirSync(path)) if (name.startsWith(FOREIGN)) rmSync(join(path, name));
  }

  [Symbol.dispose](): void {
    for (const path of this.#paths) spawnSync("umount", ["--lazy", path]);
    rmSync(this.folder, { recursive: true, force: true });
  }
}

// Runs each process of a program in its own cgroup, whose memory limit the kernel enforces as in a container.
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** The cgroup of this process, in version 1 or 2. Its own limits keep applying to the groups below it. */
function ownGroup(): string {
  const groups = readFileSync("/proc/self/cgroup", "utf8");
  const legacy = /^\d+:memory:(.*)$/m.exec(groups)?.[1];
  return join(
    "/sys/fs/cgroup",
    legacy === undefined ? (/^0::(.*)$/m.exec(groups)?.[1] ?? "") : `memory${legacy}`,
  );
}

export class MemoryLimit implements Disposable {
  readonly #group: string;
  readonly #bytes: number;

  /** @param parent a writable cgroup with the memory controller; "": that of this process */
  constructor(bytes: number, parent: string) {
    this.#bytes = bytes;
    try {
      this.#group = mkdtempSync(join(parent || ownGroup(), "coffer-bench-"));
    } catch (cause) {
      throw new Error("cannot create a cgroup: run as root, or pass a delegated one as --cgroup", { cause });
    }
  }

  /** @returns a script in `folder` that runs `program` under the limit */
  wrap(program: string, folder: string): string {
    const isLegacy = existsSync(join(this.#group, "memory.limit_in_bytes"));
    if (!isLegacy) writeFileSync(join(this.#group, "cgroup.subtree_control"), "+memory");
    const script = join(folder, "limited");
    const lines = [
      "#!/bin/sh -e",
      `group='${this.#group}'/$$`,
      'mkdir "$group"',
      `echo ${this.#bytes} >"$group/${isLegacy ? "memory.limit_in_bytes" : "memory.max"}"`,
      `echo 0 >"$group/${isLegacy ? "memory.swappiness" : "memory.swap.max"}"`,
      'echo $$ >"$group/cgroup.procs"',
      `exec '${program}' "$@"`,
    ];
    writeFileSync(script, `${lines.join("\n")}\n`, { mode: 0o700 });
    return script;
  }

  /** The processes must have exited. */
  [Symbol.dispose](): void {
    for (const entry of readdirSync(this.#group, { withFileTypes: true }))
      if (entry.isDirectory()) rmdirSync(join(this.#group, entry.name));
    rmdirSync(this.#group);
  }
}

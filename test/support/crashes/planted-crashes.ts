// Plants crashes in real nodes. A preloaded script edits the program's code as it loads, in every thread.
import { mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

export interface CrashSite {
  /** Text of the bundle in `.cache/program`, such as `handle(request) {`. The crash follows each occurrence. */
  readonly after: string;
  /** An expression in that scope. Default: always. */
  readonly when?: string;
}

/** The first two end the thread. `kill` ends the process without warning, as the kernel's OOM killer does. */
export type CrashKind = "throw" | "out-of-memory" | "kill" | "hang";

/** Small, so that a thread exhausts it quickly. */
const HEAP_MIB = 128;

export class PlantedCrashes implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), "coffer-crashes-"));
  readonly #sites: readonly CrashSite[];

  /** All sites are planted when a node starts, and do nothing until one is armed. */
  constructor(sites: readonly CrashSite[]) {
    this.#sites = [...new Set(sites)];
    writeFileSync(join(this.#folder, "sites"), JSON.stringify(this.#sites));
    this.disarm();
  }

  /** For `envOf` of a cluster. */
  readonly envOf = (node: string): Record<string, string> => ({
    NODE_OPTIONS: `--require "${join(import.meta.dirname, "plant-crashes.ts")}" --max-old-space-size=${HEAP_MIB}`,
    PLANTED_CRASHES: this.#folder,
    PLANTED_CRASHES_NODE: node,
    // The edited code must not displace the compiled code that other tests share.
    NODE_COMPILE_CACHE: join(this.#folder, "compiled"),
  });

  /** From now on, every node that passes `site` crashes there. */
  arm(site: CrashSite, kind: CrashKind): void {
    writeFileSync(join(this.#folder, "crashed"), "");
    this.#setArmed({ site: this.#sites.indexOf(site), kind });
  }

  disarm(): void {
    this.#setArmed({});
  }

  /** The node of each crash since `arm`, in order. */
  get crashed(): string[] {
    return readFileSync(join(this.#folder, "crashed"), "utf8").split("\n").slice(0, -1);
  }

  [Symbol.dispose](): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #setArmed(armed: { site?: number; kind?: CrashKind }): void {
    const path = join(this.#folder, "armed");
    writeFileSync(`${path}.new`, JSON.stringify(armed));
    renameSync(`${path}.new`, path);
  }
}

// Detects changed files by polling every second: notifications do not work for some mounts, nor for the links
// by which Kubernetes replaces the content of a ConfigMap.
import { statSync, unwatchFile, watchFile } from "node:fs";

const INTERVAL_MS = 1000;

export class FileWatcher implements Disposable {
  readonly #onChange: () => void;
  #paths: ReadonlySet<string> = new Set();

  constructor(onChange: () => void) {
    this.#onChange = onChange;
  }

  watch(paths: readonly string[]): void {
    // For a null byte, Node.js throws an error that quotes the path, which may be computed from a secret.
    const next = new Set(paths.filter((path) => !path.includes("\0")));
    for (const path of this.#paths) if (!next.has(path)) unwatchFile(path, this.#onChange);
    for (const path of next) if (!this.#paths.has(path)) this.#begin(path);
    this.#paths = next;
  }

  #begin(path: string): void {
    watchFile(path, { interval: INTERVAL_MS, persistent: false }, this.#onChange);
    // Node.js takes its first look asynchronously, and misses a change before that.
    const before = versionOf(path);
    setTimeout(
      () => this.#paths.has(path) && versionOf(path) !== before && this.#onChange(),
      INTERVAL_MS,
    ).unref();
  }

  [Symbol.dispose](): void {
    this.watch([]);
  }
}

function versionOf(path: string): string | undefined {
  try {
    const { ino, size, mtimeMs } = statSync(path);
    return `${ino} ${size} ${mtimeMs}`;
  } catch {
    return undefined;
  }
}

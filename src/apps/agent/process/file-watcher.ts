// Detects changed files by polling every second: notifications do not work for some mounts, nor for the links
// by which Kubernetes replaces the content of a ConfigMap.
import { unwatchFile, watchFile } from "node:fs";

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
    for (const path of next) {
      if (!this.#paths.has(path))
        watchFile(path, { interval: INTERVAL_MS, persistent: false }, this.#onChange);
    }
    this.#paths = next;
  }

  [Symbol.dispose](): void {
    this.watch([]);
  }
}

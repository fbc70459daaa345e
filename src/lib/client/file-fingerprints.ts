// Notices that files were replaced or changed, such as certificates that are renewed while a program runs.
import { statSync } from "node:fs";

/** Changes when a file is modified or replaced, even through a symlink as in Kubernetes. Never throws. */
export function fileFingerprint(paths: readonly string[]): string {
  return paths.map(stampOf).join("\n");
}

function stampOf(path: string): string {
  try {
    const { ino, size, mtimeNs } = statSync(path, { bigint: true });
    return `${ino} ${size} ${mtimeNs}`;
  } catch {
    // Missing or not readable: a later read reports the reason.
    return "absent";
  }
}

export class FileFingerprints {
  readonly #paths: readonly string[];
  #fingerprint: string;

  constructor(paths: readonly string[]) {
    this.#paths = paths;
    this.#fingerprint = fileFingerprint(paths);
  }

  haveChanged(): boolean {
    if (this.#paths.length === 0) return false;
    const before = this.#fingerprint;
    this.#fingerprint = fileFingerprint(this.#paths);
    return before !== this.#fingerprint;
  }
}

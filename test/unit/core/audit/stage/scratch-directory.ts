import { fstatSync, lstatSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { AnyJson } from "#test/core-harness/test-response.ts";

/** A directory of a test's own, gone afterwards. */
export class ScratchDirectory implements Disposable {
  readonly path = realpathSync(mkdtempSync(join(tmpdir(), "coffer-audit-")));

  file(name: string): string {
    return join(this.path, name);
  }

  /** The entries of a log. */
  entries(name: string, prefix = ""): AnyJson[] {
    return readFileSync(this.file(name), "utf8")
      .split("\n")
      .filter((line) => line !== "")
      .map((line) => JSON.parse(line.startsWith(prefix) ? line.slice(prefix.length) : line));
  }

  text(name: string): string {
    return readFileSync(this.file(name), "utf8");
  }

  /** Files of the directory that this process has open. */
  openFiles(): string[] {
    const open = readdirSync("/dev/fd").flatMap((descriptor) => {
      try {
        return [fstatSync(Number(descriptor))];
      } catch {
        // The one of the list itself.
        return [];
      }
    });
    return readdirSync(this.path, { recursive: true, encoding: "utf8" }).filter((name) => {
      const { dev, ino } = lstatSync(this.file(name));
      return open.some((file) => file.dev === dev && file.ino === ino);
    });
  }

  [Symbol.dispose](): void {
    rmSync(this.path, { recursive: true, force: true });
  }
}

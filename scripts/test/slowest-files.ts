// Where the time of `npm test` went, from what processor-time.ts wrote down.
import { basename, relative } from "node:path";

const SHOWN = 15;

interface Timed {
  readonly file: string;
  readonly seconds: number;
}

/** @param book a line for each process: seconds, tab, path. @returns the text to print; nothing for a few files */
export function slowestFiles(book: string): string {
  const files = book.split("\n").flatMap(timed);
  if (files.length <= SHOWN) return "";
  const total = files.reduce((sum, { seconds }) => sum + seconds, 0);
  const slowest = files.toSorted((a, b) => b.seconds - a.seconds).slice(0, SHOWN);
  return [
    `\nProcessor time: ${Math.round(total)} s. By folder:\n`,
    ...byFolder(files).map(line),
    `\nThe ${SHOWN} that cost most:\n`,
    ...slowest.map(line),
  ].join("");
}

function timed(text: string): Timed[] {
  const [seconds, path] = text.split("\t");
  if (path === undefined) return [];
  // Small files share a process, which is a module outside the checkout.
  const near = relative(process.cwd(), path);
  return [{ file: near.startsWith("..") ? `small files/${basename(path)}` : near, seconds: Number(seconds) }];
}

/** `test/unit/raft`, `test/integration/cluster` and so on, the longest first. */
function byFolder(files: readonly Timed[]): Timed[] {
  const sums = new Map<string, number>();
  for (const { file, seconds } of files) {
    const folder = file.startsWith("small files") ? "small files" : file.split("/").slice(0, 2).join("/");
    sums.set(folder, (sums.get(folder) ?? 0) + seconds);
  }
  return Array.from(sums, ([file, seconds]) => ({ file, seconds })).sort((a, b) => b.seconds - a.seconds);
}

function line({ file, seconds }: Timed): string {
  return `${seconds.toFixed(1).padStart(7)} s  ${file}\n`;
}

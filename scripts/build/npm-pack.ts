import { execFileSync } from "node:child_process";

interface PackedArchive {
  readonly filename: string;
  readonly integrity: string;
  readonly size: number;
  readonly files: readonly { readonly path: string }[];
}

/** Runs `npm pack` for one package. */
export function npmPack(cwd: string, ...args: string[]): PackedArchive {
  const options = { cwd, encoding: "utf8", maxBuffer: 2 ** 26 } as const;
  return parsePacked(execFileSync("npm", ["pack", "--json", "--silent", ...args], options));
}

/** npm 11 prints an array, and npm 12 an object with the package's name as its key. */
export function parsePacked(json: string): PackedArchive {
  const [packed] = Object.values<PackedArchive>(JSON.parse(json));
  if (!packed?.filename) throw new Error(`npm pack reported no archive: ${json}`);
  return packed;
}

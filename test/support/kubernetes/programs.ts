// Where programs of Kubernetes are: in KUBERNETES_BIN, the cache that .ci/install fills, or PATH.
import { existsSync } from "node:fs";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";

export const PROGRAM_FOLDERS = [
  process.env.KUBERNETES_BIN,
  join(homedir(), ".cache/coffer-tests/kubernetes/bin"),
  ...(process.env.PATH ?? "").split(delimiter),
].filter((folder) => folder !== undefined && folder !== "") as readonly string[];

export function findProgram(name: string): string | undefined {
  return PROGRAM_FOLDERS.map((folder) => join(folder, name)).find((path) => existsSync(path));
}

/** @throws Error when there is none */
export function programPath(name: string): string {
  const path = findProgram(name);
  if (path === undefined) throw new Error(`there is no ${name}`);
  return path;
}

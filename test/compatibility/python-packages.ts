// Packages that Python tests need, once for all clones of a machine: to install them takes longer than what they are for.
import { existsSync, mkdirSync, renameSync, rmSync } from "node:fs";
import { homedir } from "node:os";
import { dirname, join } from "node:path";
import { runTool } from "./foreign-tool.ts";

const caches = process.env.XDG_CACHE_HOME || join(homedir(), ".cache");

/** @param wanted as `hvac==2.4.0` @returns the folder for PYTHONPATH */
export async function pythonPackages(...wanted: readonly string[]): Promise<string> {
  const folder = join(caches, "coffer-tests/python", wanted.join("+"));
  if (existsSync(folder)) return folder;
  // Several may install them at once: a folder is whole as soon as it has its name.
  const draft = `${folder}.${process.pid}`;
  mkdirSync(dirname(folder), { recursive: true });
  await runTool("python3", ["-m", "pip", "install", "--quiet", "--target", draft, ...wanted]);
  try {
    renameSync(draft, folder);
  } catch (error) {
    if (!existsSync(folder)) throw error;
    rmSync(draft, { recursive: true });
  }
  return folder;
}

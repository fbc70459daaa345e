// Prevents two local clusters from sharing a directory or a port: the second one would overwrite the first
// one's files and talk to the first one's nodes.
import { spawnSync } from "node:child_process";
import { join } from "node:path";
import { assertPortsFree } from "#apps/server/main/process.ts";
import { shellCommand } from "#config/installation.ts";
import { readProc } from "#lib/process/platform.ts";
import { LevelStore } from "#storage/level/level-store.ts";
import { LOCAL_HOST, type LocalSettings, readLine, writeLine } from "./local-settings.ts";

/** How long to wait for nodes that lost their parent process: they finish pending work first. */
const ENDING_MS = 15_000;
const CHECK_INTERVAL_MS = 100;

/** Writes the process ID, and holds a lock until exit. @throws Error with the remedy */
export async function claimDirectoryAndPorts(settings: LocalSettings): Promise<AsyncDisposable> {
  const lock = { directory: join(settings.directory, "lock"), cacheBytes: 0, mustExist: false };
  const claimed = await LevelStore.open(lock).catch((error: Error) => {
    throw new Error(`${error.message}: ${howToEnd(settings, [settings.pidPath])}`);
  });
  try {
    await claimPorts(settings);
    writeLine(settings.pidPath, String(process.pid));
    return claimed;
  } catch (error) {
    await claimed[Symbol.asyncDispose]();
    throw error;
  }
}

async function claimPorts(settings: LocalSettings): Promise<void> {
  const ports = settings.nodes.flatMap((node) => node.ports.map((port) => ({ host: LOCAL_HOST, port })));
  const pidPaths = settings.nodes.map((node) => node.pidPath);
  const deadlineMs = performance.now() + ENDING_MS;
  for (;;) {
    try {
      return await assertPortsFree(ports);
    } catch (error) {
      if (runningOf(pidPaths).length === 0 || performance.now() > deadlineMs)
        throw new Error(`${(error as Error).message}: ${howToEnd(settings, pidPaths)}`);
    }
    await new Promise((resolve) => setTimeout(resolve, CHECK_INTERVAL_MS));
  }
}

function howToEnd(settings: LocalSettings, pidPaths: readonly string[]): string {
  const pids = runningOf(pidPaths);
  const ports = settings.nodes.flatMap((node) => node.ports);
  const end = pids.length > 0 ? `kill ${pids.join(" ")}` : `lsof -i :${ports[0]}-${ports.at(-1)}`;
  const what =
    pids.length > 0 ? "stop the cluster that is running there" : "find out what is using the ports";
  return `${what} (${end}), or choose another -data and -port (${shellCommand("coffer")} local -help)`;
}

function runningOf(pidPaths: readonly string[]): number[] {
  return pidPaths.map((path) => Number(readLine(path))).filter(isCofferProcess);
}

/** Whether the process is running and has Coffer's title; its ID alone may have been reused. */
function isCofferProcess(pid: number): boolean {
  if (!Number.isSafeInteger(pid) || pid <= 0) return false;
  return /\b(coffer|vault)\b/.test(commandOf(pid));
}

function commandOf(pid: number): string {
  const fromPs = (): string | null =>
    spawnSync("ps", ["-o", "command=", "-p", String(pid)], { encoding: "utf8" }).stdout;
  return readProc(`${pid}/cmdline`) ?? fromPs() ?? "";
}

// What the operating system gives a server: files and space.
import { existsSync, readFileSync, statfsSync } from "node:fs";
import { dirname } from "node:path";
import { type Check, groupOf } from "#lib/base/check.ts";

/** Each client has a connection, and the state some hundred files. */
const FEW_FILES = 4096;
const FEW_BYTES = 1024 ** 3;
const FULL_PART = 0.9;

/** @param folder of the server's data; absent: none is configured */
export function checkMachine(folder: string | undefined): Check {
  return groupOf("Check Operating System", [
    checkFiles(),
    ...(folder === undefined ? [] : [checkSpace(folder)]),
  ]);
}

function checkFiles(): Check {
  const name = "Check Open File Limits";
  const limit = openFileLimit();
  if (limit === undefined) return { name, status: "skipped", message: "not available on this system" };
  const message = `${limit === Number.POSITIVE_INFINITY ? "any number of" : limit} files may be open`;
  if (limit >= FEW_FILES) return { name, status: "ok", message };
  return {
    name,
    status: "warn",
    message,
    advice: `Allow at least ${FEW_FILES}: LimitNOFILE= of systemd, or ulimit -n.`,
  };
}

/** Linux alone has such a file. */
function openFileLimit(): number | undefined {
  if (!existsSync("/proc/self/limits")) return undefined;
  const text = /^Max open files +(\S+)/m.exec(readFileSync("/proc/self/limits", "utf8"))?.[1];
  return text === "unlimited" ? Number.POSITIVE_INFINITY : Number(text);
}

function checkSpace(folder: string): Check {
  const name = "Check Disk Usage";
  let existing = folder;
  while (!existsSync(existing) && dirname(existing) !== existing) existing = dirname(existing);
  const { blocks, bavail, bsize } = statfsSync(existing);
  const freeBytes = bavail * bsize;
  const used = 1 - bavail / Math.max(1, blocks);
  const message =
    `${Math.round(used * 100)}% of the disk that holds ${folder} is used, ` +
    `${(freeBytes / FEW_BYTES).toFixed(1)} GiB is free`;
  if (freeBytes >= FEW_BYTES && used < FULL_PART) return { name, status: "ok", message };
  return {
    name,
    status: "warn",
    message,
    advice: "Free some space: a server whose disk is full rejects writes.",
  };
}

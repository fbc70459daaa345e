// Locates the state inside the data directory. Each installed snapshot gets a separate directory, and
// `state.json` names the one in use: replacing that file replaces the state atomically.

import { existsSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { mkdir, readdir, rename, rm, utimes } from "node:fs/promises";
import { basename, join } from "node:path";
import { utf8 } from "#lib/base/bytes.ts";
import { untruncatedName } from "#migrations/records/state-pointer.ts";
import { UnknownFormatError } from "#storage/entry-payload.ts";
import { StateDamageError } from "../storage-errors.ts";
import { jsonMembers } from "./json-members.ts";
import { NodeDisk } from "./node-disk.ts";

const FIRST = "state";
const POINTER = "state.json";
const FORMAT = 1;
const FOLDER = /^state(-\d+)?$/;

/** The directory in use, which may not exist yet. @throws UnknownFormatError */
export function stateDirectory(dataDirectory: string): string {
  return join(dataDirectory, nameInUse(dataDirectory));
}

/** An empty state must not take the place of one whose pointer is lost. @throws StateDamageError */
export function requireNamedState(dataDirectory: string): void {
  const directory = stateDirectory(dataDirectory);
  const others = folders(dataDirectory).filter((name) => name !== basename(directory));
  if (others.length === 0 || hasContent(directory)) return;
  const advice = `if ${POINTER} was lost, rename ${others.join(" or ")} to that name`;
  throw new StateDamageError(`${directory} is missing or empty`, advice);
}

/** The path of a directory that does not exist yet. */
export function newStateDirectory(dataDirectory: string): string {
  const numbers = folders(dataDirectory).map((name) => Number(name.split("-")[1] ?? 0));
  return join(dataDirectory, `${FIRST}-${Math.max(0, ...numbers) + 1}`);
}

/** Makes `directory`, whose content must be durable, the one in use. */
export function adoptStateDirectory(dataDirectory: string, directory: string): void {
  const disk = new NodeDisk();
  const path = join(dataDirectory, POINTER);
  const temporary = `${path}.new`;
  if (disk.exists(temporary)) disk.unlink(temporary);
  const file = disk.open(temporary, "create");
  const folder = basename(directory);
  file.write([utf8(`${JSON.stringify({ format: FORMAT, folder })}\n`)], 0);
  file.sync();
  file.close();
  disk.rename(temporary, path);
  disk.syncDirectory(dataDirectory);
}

/** The state that was last replaced because of damage. Its modification time is that of the repair. */
export function damagedStateDirectory(dataDirectory: string): string {
  return join(dataDirectory, `${FIRST}.damaged`);
}

/** Keeps a closed, replaced state for investigation, in place of an earlier one. */
export async function keepDamagedState(dataDirectory: string, directory: string): Promise<void> {
  const copy = damagedStateDirectory(dataDirectory);
  await rm(copy, { recursive: true, force: true });
  // The copy also records the repair of a state that was missing.
  await mkdir(directory, { recursive: true });
  await rename(directory, copy);
  await utimes(copy, new Date(), new Date());
}

/** One file at a time: `rm` would occupy the whole thread pool, on which the state in use depends. */
export async function removeState(directory: string): Promise<void> {
  const names = await readdir(directory).catch((): string[] => []);
  for (const path of [...names.map((name) => join(directory, name)), directory])
    await rm(path, { recursive: true, force: true });
}

/** Data of an unfinished import (import-service.ts). */
const UNFINISHED_IMPORT = /^import-[0-9a-f]{16}(\.[a-z-]+)?$/;

/** Copies of loaded snapshots, named by expiry time; 0: incomplete (loaded-record.ts). */
const LOADED = /^loaded-(\d+)-/;

/** A scheduled snapshot on its way to a bucket (take-snapshot.ts). */
const UNFINISHED_SNAPSHOT = /-\d{19}\.snap\.part$/;

function isEndedCopy(name: string): boolean {
  return Number(LOADED.exec(name)?.[1] ?? Infinity) <= Date.now();
}

/** Deletes replaced states, and what an interrupted installation, import or snapshot left behind. */
export function removeOtherStates(dataDirectory: string): void {
  for (const name of readdirSync(dataDirectory).filter(
    (one) => UNFINISHED_IMPORT.test(one) || UNFINISHED_SNAPSHOT.test(one) || isEndedCopy(one),
  ))
    rmSync(join(dataDirectory, name), { recursive: true, force: true });
  const inUse = nameInUse(dataDirectory);
  if (!hasContent(join(dataDirectory, inUse))) return;
  for (const name of folders(dataDirectory)) {
    if (name !== inUse) rmSync(join(dataDirectory, name), { recursive: true, force: true });
  }
}

function folders(dataDirectory: string): string[] {
  return readdirSync(dataDirectory).filter((name) => FOLDER.test(name));
}

function nameInUse(dataDirectory: string): string {
  const path = join(dataDirectory, POINTER);
  if (!existsSync(path)) return FIRST;
  const { format, folder } = jsonMembers(readFileSync(path));
  if (typeof format !== "number") throw damagedPointer(path);
  if (format !== FORMAT) throw new UnknownFormatError(path, format);
  if (typeof folder === "string" && FOLDER.test(folder)) return folder;
  const candidates = folders(dataDirectory).filter((one) => one !== FIRST);
  const name = untruncatedName(String(folder), candidates);
  if (name === undefined) throw damagedPointer(path);
  return name;
}

function damagedPointer(path: string): TypeError {
  const advice = `first copy this node's data directory. Then delete this file, and rename the directory ${FIRST}-<number> to ${FIRST}`;
  return new TypeError(`${path} is damaged and does not name a state: ${advice}`);
}

function hasContent(directory: string): boolean {
  return existsSync(directory) && readdirSync(directory).some((name) => /^(CURRENT|\d+\.ldb)$/.test(name));
}

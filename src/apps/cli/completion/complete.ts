// Shell completion. `complete -C` passes the line typed so far in COMP_LINE and COMP_POINT and reads
// candidates from stdout, one a line. Errors are not printed, since they would garble the prompt.
import { readdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import type { Flag, FlagSet } from "#lib/base/flags/flag.ts";
import { splitFlag } from "#lib/base/flags/parse-flags.ts";
import { objectOf, textsOf } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import {
  type Command,
  type CommandGroup,
  entryOf,
  flagsOf,
  loadCommand,
  type Prediction,
} from "../command.ts";
import { openClient } from "../open-client.ts";
import { rootGroup } from "../root-group.ts";
import type { Terminal } from "../terminal.ts";

/** @returns the exit code */
export async function complete(terminal: Terminal): Promise<number> {
  const { COMP_LINE: line = "", COMP_POINT: point } = terminal.environment;
  const typed = line.slice(0, point === undefined || !/^\d+$/.test(point) ? undefined : Number(point));
  const words = typed.split(/\s+/).slice(1);
  const last = words.pop() ?? "";
  try {
    const candidates = await candidatesFor(words, last, terminal);
    const stem = stemOf(last);
    const fitting = candidates.filter((text) => text.startsWith(stem)).sort();
    for (const candidate of fitting) terminal.out(`${candidate}\n`);
  } catch {
    // Without a server or permission there are no candidates.
  }
  return 0;
}

/** Shells treat the part after the = of a flag as a separate word. */
function stemOf(last: string): string {
  return last.startsWith("-") ? last.slice(last.indexOf("=") + 1) : last;
}

async function candidatesFor(
  words: readonly string[],
  last: string,
  terminal: Terminal,
): Promise<readonly string[]> {
  let group: CommandGroup = rootGroup;
  for (const [index, word] of words.entries()) {
    const entry = entryOf(group, word);
    if (entry === undefined) return [];
    if ("program" in entry) {
      const commands = await entry.loadCommands?.();
      if (commands === undefined) return [];
      group = commands;
    } else if ("loadGroup" in entry) group = await entry.loadGroup();
    else
      return await candidatesOf(await loadCommand(entry), { words: words.slice(index + 1), last, terminal });
  }
  return Object.keys(group.entries);
}

interface TypedLine {
  /** After the command's own words, without the last. */
  readonly words: readonly string[];
  /** The word at the cursor; may be empty. */
  readonly last: string;
  readonly terminal: Terminal;
}

async function candidatesOf(
  command: Command,
  { words, last, terminal }: TypedLine,
): Promise<readonly string[]> {
  const flags = flagsOf(command);
  const waiting = flagThatTakesNext(flags, words.at(-1));
  if (waiting !== undefined) return waiting.choices;
  if (last.startsWith("-")) return flagCandidates(flags, last);
  const args = words.filter(
    (word, index) => !word.startsWith("-") && flagThatTakesNext(flags, words[index - 1]) === undefined,
  );
  return await predict(predictionFor(command, args.length), { last, terminal });
}

function flagCandidates(flags: FlagSet, last: string): readonly string[] {
  const { name, value } = splitFlag(last);
  if (value === undefined) return Object.keys(flags).map((flag) => `-${flag}`);
  return flags[name]?.choices ?? [];
}

/** The flag that takes the next word as its value. */
function flagThatTakesNext(flags: FlagSet, word = ""): Flag<unknown> | undefined {
  const { name, value } = splitFlag(word);
  const flag = value === undefined ? flags[name] : undefined;
  return flag?.placeholder === undefined ? undefined : flag;
}

function predictionFor({ predict: predictions = [], maxArguments }: Command, index: number): Prediction {
  if (index >= maxArguments) return "nothing";
  return predictions[index] ?? predictions.at(-1) ?? "nothing";
}

/** Completion must not block the prompt for longer. */
const SERVER_TIMEOUT_MS = 1000;

/** Candidates for an argument: from the command, the file system, or the server. */
async function predict(
  prediction: Prediction,
  { last, terminal }: Pick<TypedLine, "last" | "terminal">,
): Promise<readonly string[]> {
  if (typeof prediction === "object") return prediction;
  if (prediction === "nothing") return [];
  if (prediction === "file") return await filesNear(last);
  const silent: Terminal = Object.create(terminal, { err: { value: () => undefined } });
  using opened = await openClient(silent, {});
  const client = opened.with({ timeoutMs: SERVER_TIMEOUT_MS, retries: 0 });
  switch (prediction) {
    case "policy":
      return textsOf((await client.list("sys/policies/acl"))?.data?.keys);
    case "secret mount":
      return Object.keys((await client.read("sys/mounts"))?.data ?? {});
    case "auth mount":
      return Object.keys((await client.read("sys/auth"))?.data ?? {});
    case "audit device":
      return Object.keys((await client.read("sys/audit"))?.data ?? {});
    case "path":
      return await pathsNear(client, last);
  }
}

/** Lists the mounts, or the contents of the folder that was typed. */
async function pathsNear(client: VaultClient, last: string): Promise<string[]> {
  const mounts = await visibleMounts(client);
  const mount = mounts.find(({ path }) => last.startsWith(path));
  if (mount === undefined) return mounts.map(({ path }) => path);
  const folder = last.slice(0, last.lastIndexOf("/") + 1);
  const inside = folder.slice(mount.path.length);
  const listed = mount.isVersioned ? `${mount.path}metadata/${inside}` : folder;
  const whole = async (): Promise<readonly string[]> => textsOf((await client.list(listed))?.data?.keys);
  const typed = last.slice(folder.length);
  // A policy's `pagination_limit` may deny the page.
  const keys = await (mount.isVersioned && typed !== ""
    ? keysNear(client, listed, typed).catch(whole)
    : whole());
  return keys.map((key) => folder + key);
}

const PAGE = 1000;

/** Reads only the pages of a sorted list that can have names with this prefix. */
async function keysNear(client: VaultClient, path: string, prefix: string): Promise<readonly string[]> {
  let keys: readonly string[] = [];
  // `after` is exclusive, and the prefix may be a whole name.
  for (let after = [...prefix].slice(0, -1).join(""); ;) {
    const page = textsOf(
      (await client.list(path, Object.entries({ after, limit: String(PAGE) })))?.data?.keys,
    );
    const last = page.at(-1) ?? after;
    if (last === after) return keys;
    keys = keys.concat(page);
    if (page.length !== PAGE || last.slice(0, prefix.length) > prefix) return keys;
    after = last;
  }
}

async function visibleMounts(client: VaultClient): Promise<{ path: string; isVersioned: boolean }[]> {
  const data = (await client.read("sys/internal/ui/mounts"))?.data;
  return Object.entries(objectOf(data?.secret)).map(([path, mount]) => ({
    path,
    isVersioned: objectOf(objectOf(mount).options).version === "2",
  }));
}

async function filesNear(last: string): Promise<string[]> {
  const directory = last.endsWith("/") ? last : dirname(last);
  const entries = await readdir(directory === "" ? "." : directory, { withFileTypes: true });
  return entries.map((entry) => {
    const path = last.includes("/") ? join(directory, entry.name) : entry.name;
    return entry.isDirectory() ? `${path}/` : path;
  });
}

// `operator drill`: proves that a snapshot can be restored.
import { readdir, stat } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type FlagSet, textFlag, textsFlag } from "#lib/base/flags/flag.ts";
import { decodeText } from "#lib/base/text-file.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { promptKeys } from "../../input/prompt.ts";
import { megabytes } from "../../output/progress.ts";
import { humanDuration } from "../../output/text.ts";
import { findFile } from "./snapshot-file.ts";

/** Measured ratio of restore time (three nodes on two busy cores) to the drill's write time. */
const RESTORE_FACTOR = 15;

export const drill = defineCommand({
  summary: "Verify that a snapshot can be restored",
  usage: "[options] [SNAPSHOT_FILE]",
  description: [
    "Restores a snapshot into an empty store on this machine, unseals it with the configured seal, and decrypts every record. The command deletes the store afterward and never contacts the cluster. With a Shamir seal, it prompts for the unseal keys or reads them from standard input, one per line.",
    "Without SNAPSHOT_FILE it uses the newest snapshot in the configured snapshot_folder, and fails if that directory has snapshots of several clusters.",
  ],
  examples: [
    ["Test the newest scheduled snapshot:", "operator drill -config=/etc/coffer/coffer.hcl"],
    ["Test a specific snapshot, with unseal keys:", "operator drill backup.snap"],
  ],
  flags: {
    config: textsFlag("File or directory with the server's configuration. Can be given multiple times."),
    dir: textFlag(
      "Directory for the restored data while the command runs. Defaults to the system's temporary directory.",
    ),
  },
  output: "plain",
  predict: ["file"],
  isLocal: true,
  async run(call) {
    // Only this command needs the server's code.
    const { configuredSeals, sealOfKeys } = await import("#apps/maintenance/drill/configured-seals.ts");
    const { drill: tryOut, UnusableSealError } = await import("#apps/maintenance/drill/drill.ts");
    const { seal, snapshotFolder } = await Promise.try(
      configuredSeals,
      call.flags.config,
      call.terminal.environment,
    ).catch((error: Error) => {
      throw new CliError(`Error reading the configuration: ${error.message}`, 2, error);
    });
    const file = call.args[0] ?? (await newestIn(call, snapshotFolder));
    const { mtimeMs } = await findFile(file, 2);
    call.say(`Snapshot: ${file}, ${humanDuration(Math.floor((Date.now() - mtimeMs) / 1000))} old`);
    const result = await tryOut({
      file,
      parent: call.flags.dir ?? tmpdir(),
      sealOf: async ({ type, threshold }) =>
        type === "shamir"
          ? sealOfKeys(await unsealKeys(call, threshold))
          : seal().catch((error: Error) => {
              throw new CliError(`Cannot test the snapshot: ${error.message}`, 2, error);
            }),
      monotonicMs: () => performance.now(),
    }).catch((error: Error) => {
      if (error instanceof CliError) throw error;
      if (error instanceof UnusableSealError)
        throw new CliError(`Cannot test the snapshot: ${error.message}`, 2, error);
      throw new CliError(`This snapshot cannot be restored: ${error.message}`, 1, error);
    });
    const { records, bytes, writingMs, damaged } = result;
    if (damaged.length > 0)
      throw new CliError(`This snapshot is damaged: these records do not decrypt: ${damaged.join(", ")}`, 1);
    call.say(`Success! All ${records} records decrypt (${megabytes(bytes)}).`);
    const seconds = Math.ceil((writingMs / 1000) * RESTORE_FACTOR);
    call.say(`On machines like this one, a cluster of three nodes restores them in up to ${seconds} s.`);
  },
});

const MAX_NAMED = 5;
const MAX_KEYS_BYTES = 1024 * 1024;

/** Prompts in a terminal; otherwise reads one key per line. @throws CliError if there are too few */
async function unsealKeys(call: Call<FlagSet>, count: number): Promise<readonly string[]> {
  if (call.terminal.stdinIsTty)
    return promptKeys(call, count, "Unseal Key", "pass the keys on standard input");
  const lines = decodeText(await call.terminal.readInput(MAX_KEYS_BYTES))?.split("\n") ?? [];
  const keys = [...new Set(lines.map((line) => line.trim()).filter((line) => line !== ""))];
  if (keys.length >= count) return keys.slice(0, count);
  const problem = `it needs ${count} unseal key(s), one per line on standard input, but got ${keys.length}`;
  throw new CliError(`Cannot test the snapshot: ${problem}`, 2);
}

/** @throws CliError when there is none */
async function newestIn(call: Call<FlagSet>, folder: string | undefined): Promise<string> {
  if (folder === undefined)
    throw new CliError(
      "Specify a snapshot file, or use -config with a configuration that sets snapshot_folder.",
    );
  const names = await readdir(folder).catch((error: Error) => {
    throw new CliError(`Cannot read ${folder}: ${error.message}`, 2, error);
  });
  const files = await Promise.all(
    names
      .filter((name) => name.endsWith(".snap"))
      .map(async (name) => ({ path: join(folder, name), time: (await stat(join(folder, name))).mtimeMs })),
  );
  const [newest] = files.sort((a, b) => b.time - a.time);
  if (!newest) throw new CliError(`There is no snapshot in ${folder}`, 2);
  const paths = files.map(({ path }) => path);
  await requireOneCluster(folder, paths);
  // Older snapshot names end in six zeros and identify no series.
  const others = newestOfEach(paths, (path) => /(\d{9})(?<!0{6})\.snap$/.exec(path)?.[1]).filter(
    (path) => path !== newest.path,
  );
  if (others.length > 0)
    call.warn(
      `WARNING! ${folder} has snapshots of several schedules or restores, so the newest may not hold the data that you need. The newest of the others: ${others.slice(0, MAX_NAMED).join(", ")}`,
    );
  return newest.path;
}

/** The newest file may be of an empty replacement cluster, and the wanted one of its predecessor. */
async function requireOneCluster(folder: string, newestFirst: readonly string[]): Promise<void> {
  const { originOf } = await import("#apps/maintenance/drill/snapshot-origin.ts");
  const origins = new Map<string, string | undefined>();
  for (const path of newestFirst) origins.set(path, await originOf(path));
  const newest = newestOfEach(newestFirst, (path) => origins.get(path));
  if (newest.length > 1)
    throw new CliError(
      `${folder} has snapshots of ${newest.length} clusters: name the file to test, or move the other clusters' files away. The newest of each: ${newest.slice(0, MAX_NAMED).join(", ")}`,
      2,
    );
}

/** Skips files that belong to no group. */
function newestOfEach(
  newestFirst: readonly string[],
  groupOf: (path: string) => string | undefined,
): string[] {
  const groups = Map.groupBy(newestFirst, groupOf);
  groups.delete(undefined);
  return [...groups.values()].flatMap((paths) => paths.slice(0, 1));
}

// `debug`: collects the state and the log of a server for some time in one archive, for support.
import { createReadStream, createWriteStream } from "node:fs";
import { mkdir, readdir, rm, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { MAX_TIMER_MS, parseDurationSeconds } from "#lib/base/duration.ts";
import { durationFlag, maybeFlag, namesFlag, textFlag } from "#lib/base/flags/flag.ts";
import { COFFER_VERSION } from "#lib/base/version.ts";
import type { Json } from "#lib/client/json-text.ts";
import type { VaultClient } from "#lib/client/vault-client.ts";
import { packTar, type TarFile } from "#storage/snapshot/tar.ts";
import type { Call } from "../../call.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { jsonOutput } from "../../output/json.ts";
import { capture, TARGETS } from "./capture.ts";

const ALL = [...Object.keys(TARGETS), "log", "pprof"];

const flags = {
  compress: maybeFlag("Create a .tar.gz archive. With -compress=false the files are left in a directory."),
  duration: durationFlag("Duration of the collection. The default is 2m."),
  interval: durationFlag("Interval between status requests. The default is 30s."),
  "log-format": textFlag("Log format: standard or json. The default is standard.", {
    choices: ["standard", "json"],
  }),
  "metrics-interval": durationFlag("Interval between requests for metrics. The default is 10s."),
  output: textFlag("Path of the archive. The default is vault-debug-TIME in the current directory."),
  target: namesFlag(
    `Information to collect: ${ALL.join(", ")}. The default is all. Can be given multiple times.`,
    {
      choices: ALL,
    },
  ),
};
type DebugCall = Call<typeof flags>;

export const debug = defineCommand({
  summary: "Collect debug information about a server",
  description:
    "Collects a server's configuration, conditions, metrics, status and log for a period and packs them into an " +
    "archive. Press Ctrl-C to stop early. The archive contains no secrets, but it does contain path, " +
    "host and node names.",
  examples: [
    ["Collect for two minutes:", "debug"],
    ["Collect the metrics once:", "debug -duration=0s -target=metrics"],
  ],
  flags,
  output: "plain",
  async run(call) {
    const { target, output, compress } = call.flags;
    const targets = target.length === 0 ? ALL : target.flatMap((text) => text.split(","));
    const unknown = targets.find((name) => !ALL.includes(name));
    if (unknown !== undefined) throw new CliError(`Unknown target: ${unknown} (${ALL.join(", ")})`);
    const startedAt = new Date().toISOString();
    const given = output ?? `vault-debug-${startedAt.slice(0, 19).replaceAll(":", "-")}Z`;
    const folder = given.replace(/\.tar\.gz$/, "");
    const failures = await gather(call, targets, folder);
    const index = {
      version: 1,
      client_version: COFFER_VERSION,
      timestamp: startedAt,
      targets,
      errors: failures,
    };
    await writeJson(folder, "index.json", index);
    const place = compress === false ? folder : await pack(folder);
    for (const { target, error } of failures) call.warn(`${target}: ${error}`);
    call.say(`Success! Saved the debug information to: ${place}`);
    return failures.length > 0 ? 2 : 0;
  },
});

type Failure = Readonly<Record<"timestamp" | "target" | "error", string>>;

async function gather(call: DebugCall, targets: readonly string[], folder: string): Promise<Failure[]> {
  // Fails before a folder is created if the server cannot be reached.
  await call.request("Error reaching the server", (client) =>
    client.json({ method: "GET", path: "sys/seal-status" }),
  );
  await mkdir(folder, { mode: 0o700 }).catch((error: Error) => {
    throw new CliError(`Error creating the directory ${folder}: ${error.message}`);
  });
  const client = await call.client();
  using limit = new TimeLimit(milliseconds(call.flags.duration, "2m"));
  const over = AbortSignal.any([call.terminal.interrupted, limit.signal]);
  const intervalsMs = {
    interval: milliseconds(call.flags.interval, "30s"),
    "metrics-interval": milliseconds(call.flags["metrics-interval"], "10s"),
  };
  const failures: Failure[] = [];
  const failed = (target: string, error: Error): void => {
    failures.push({ timestamp: new Date().toISOString(), target, error: error.message });
  };
  const log = { path: join(folder, "vault.log"), format: call.flags["log-format"] ?? "standard", over };
  await Promise.all(
    targets.map(async (target) => {
      if (target === "log")
        return await followLog(client, log).catch((error: Error) => failed(target, error));
      if (target === "pprof") return await saveProfiles(client, folder, intervalsMs.interval, failed);
      const isNamed = call.flags.target.length > 0;
      const samples = await capture(target, { client, intervalsMs, isNamed, over, failed });
      if (samples.length > 0) await writeJson(folder, TARGETS[target]?.file ?? target, samples);
    }),
  );
  return failures;
}

function milliseconds(text: string | undefined, standard: string): number {
  return Number(parseDurationSeconds(text ?? standard)) * 1000;
}

async function followLog(
  client: VaultClient,
  { path, format, over }: { path: string; format: string; over: AbortSignal },
): Promise<void> {
  const stream = await client.stream({ method: "GET", path: "sys/monitor", query: [["log_format", format]] });
  const end = (): unknown => stream.destroy();
  if (over.aborted) end();
  over.addEventListener("abort", end, { once: true });
  const untilOver = async function* (): AsyncGenerator<Uint8Array> {
    try {
      yield* stream;
    } catch (error) {
      if (!over.aborted) throw error;
    }
  };
  await pipeline(untilOver, createWriteStream(path, { mode: 0o600 }));
}

const PROFILES = ["profile", "heap", "allocs"];
/** The server's limit. */
const MAX_PROFILE_SECONDS = 60;

/** Saves one file per profile, for `go tool pprof`. */
async function saveProfiles(
  client: VaultClient,
  folder: string,
  intervalMs: number,
  failed: (target: string, error: Error) => void,
): Promise<void> {
  const seconds = Math.min(MAX_PROFILE_SECONDS, Math.max(1, Math.floor(intervalMs / 1000)));
  const save = async (name: string): Promise<void> => {
    const query = [["seconds", String(seconds)]] as const;
    const stream = await client.stream({ method: "GET", path: `sys/pprof/${name}`, query });
    await pipeline(stream, createWriteStream(join(folder, `${name}.prof`), { mode: 0o600 }));
  };
  await Promise.all(
    PROFILES.map((name) => save(name).catch((error: Error) => failed(`pprof.${name}`, error))),
  );
}

async function writeJson(folder: string, file: string, value: Json): Promise<void> {
  await writeFile(join(folder, file), `${jsonOutput(value)}\n`, { mode: 0o600 });
}

/** Archives and removes the directory. @returns the archive's path */
async function pack(folder: string): Promise<string> {
  const archive = `${folder}.tar.gz`;
  const files = async function* (): AsyncGenerator<TarFile> {
    for (const file of await readdir(folder)) {
      const path = join(folder, file);
      const { size } = await stat(path);
      yield { name: `vault-debug/${file}`, size, content: createReadStream(path) };
    }
  };
  await pipeline(packTar(files(), Date.now()), createGzip(), createWriteStream(archive, { mode: 0o600 }));
  await rm(folder, { recursive: true });
  return archive;
}

/** A deadline that may be months away: a single timer waits at most 24 days. */
export class TimeLimit implements Disposable {
  readonly #over = new AbortController();
  #timer: NodeJS.Timeout | undefined;

  constructor(ms: number) {
    this.#wait(ms);
  }

  /** Aborts when the time is over. */
  get signal(): AbortSignal {
    return this.#over.signal;
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
  }

  #wait(leftMs: number): void {
    const ms = Math.min(leftMs, MAX_TIMER_MS);
    const next = (): void => (leftMs > ms ? this.#wait(leftMs - ms) : this.#over.abort());
    this.#timer = setTimeout(next, ms);
  }
}

// The commands `agent` and `proxy`: reads the configuration, runs the agent until a signal or its own
// settings end it, and reads the configuration again when it changes.
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { nodeFiles } from "#config/files/file-access.ts";
import { ServiceManager } from "#integrations/systemd/service-manager.ts";
import { formatProblem } from "#lib/config-reader/config-problem.ts";
import { ProgramLog } from "#lib/logging/program-log.ts";
import { Agent } from "./agent.ts";
import { type AgentFlags, agentHelp, parseAgentFlags } from "./agent-flags.ts";
import { FileWatcher } from "./process/file-watcher.ts";
import type { AgentKind, AgentSettings } from "./settings/agent-settings.ts";
import { type LoadedSettings, loadSettings } from "./settings/load-settings.ts";

/** Passed on to the program of exec. */
const PASSED_SIGNALS = ["SIGUSR1", "SIGUSR2", "SIGWINCH"] as const;

/** @returns the exit code */
export async function run(words: readonly string[], kind: AgentKind = "agent"): Promise<number> {
  const program = process.env.COFFER_PROGRAM ?? "coffer";
  let flags: AgentFlags;
  try {
    flags = parseAgentFlags(words);
  } catch (error) {
    return reject((error as Error).message);
  }
  if (flags.help) {
    process.stdout.write(agentHelp(program, kind));
    return 0;
  }
  const loaded = load(flags, kind);
  const { settings } = loaded;
  if (settings === undefined) return reject(loaded.errors.map(formatProblem).join("\n"));
  try {
    return await runAgent({ kind, flags, loaded, settings });
  } catch (error) {
    return reject(`Error starting the ${kind}: ${(error as Error).message}`);
  }
}

interface Started {
  readonly kind: AgentKind;
  readonly flags: AgentFlags;
  readonly loaded: LoadedSettings;
  readonly settings: AgentSettings;
}

async function runAgent({ kind, flags, loaded, settings }: Started): Promise<number> {
  using log = new ProgramLog(settings.log, kind);
  const systemd = new ServiceManager({ environment: process.env, logger: log });
  const agent = new Agent(settings, log);
  report(log, loaded);
  const { pidFile } = settings;
  if (pidFile !== undefined) writeFileSync(pidFile, `${process.pid}\n`, { mode: 0o644 });
  let seen = textsOf(loaded);
  const reload = async (isAsked: boolean): Promise<void> => {
    const next = load(flags, kind);
    const texts = textsOf(next);
    if (!isAsked && texts === seen) return;
    seen = texts;
    try {
      // With the former settings too, a rotated log is opened anew.
      log.reload(next.settings?.log);
      for (const problem of next.errors) log.error(`not reloaded: ${formatProblem(problem)}`);
      if (next.settings === undefined) return;
      report(log, next);
      await agent.reload(next.settings);
      watcher.watch(watchedFiles(flags, next));
      log.info("reloaded the configuration");
    } catch (error) {
      log.error(`not reloaded: ${(error as Error).message}`);
    }
  };
  // Reloads run one at a time, in order.
  let reloading = Promise.resolve();
  const reloadLater = (isAsked: boolean): void => {
    if (isAsked) void systemd.reloading();
    reloading = reloading.then(() => reload(isAsked)).then(() => (isAsked ? systemd.ready() : undefined));
  };
  using watcher = new FileWatcher(() => reloadLater(false));
  watcher.watch(watchedFiles(flags, loaded));
  using _signals = handleSignals({
    SIGHUP: () => reloadLater(true),
    SIGTERM: () => void agent.stop("SIGTERM"),
    SIGINT: () => void agent.stop("SIGINT"),
    ...Object.fromEntries(PASSED_SIGNALS.map((signal) => [signal, () => agent.signal(signal)])),
  });
  try {
    return await agent.run(() => void systemd.ready());
  } finally {
    await systemd.stopping();
    if (pidFile !== undefined) rmSync(pidFile, { force: true });
    log.info(`the ${kind} has exited`);
  }
}

function handleSignals(handlers: Readonly<Record<string, () => void>>): Disposable {
  for (const [signal, handle] of Object.entries(handlers)) process.on(signal, handle);
  return {
    [Symbol.dispose]() {
      for (const [signal, handle] of Object.entries(handlers)) process.off(signal, handle);
    },
  };
}

function load({ config, settings }: AgentFlags, kind: AgentKind): LoadedSettings {
  return loadSettings({ kind, paths: config, environment: process.env, flags: settings, files: nodeFiles });
}

function report(log: ProgramLog, { warnings, notes }: LoadedSettings): void {
  for (const problem of warnings) log.warn(formatProblem(problem));
  for (const problem of notes) log.info(formatProblem(problem));
}

/** Sources of templates, and the listeners' certificates. */
function namedFiles({ settings }: LoadedSettings): string[] {
  const texts = [...(settings?.templates ?? []), ...(settings?.envTemplates ?? [])];
  const certificates = (settings?.listeners ?? []).flatMap(({ tls }) => [
    tls?.certFile,
    tls?.keyFile,
    tls?.clientCaFile,
  ]);
  return [...texts.map(({ source }) => source), ...certificates].filter((path) => path !== undefined);
}

function watchedFiles({ config }: AgentFlags, loaded: LoadedSettings): string[] {
  return [...config, ...loaded.sources.map(({ name }) => name), ...namedFiles(loaded)];
}

/** The content of all files that a reload would read. */
function textsOf(loaded: LoadedSettings): string {
  const files = namedFiles(loaded).map((path) => {
    try {
      return readFileSync(path, "utf8");
    } catch {
      return "";
    }
  });
  return JSON.stringify([loaded.sources, files]);
}

function reject(reason: string): number {
  process.stderr.write(`${reason}\n`);
  return 1;
}

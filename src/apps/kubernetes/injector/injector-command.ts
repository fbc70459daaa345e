// The `agent-inject` command: runs the injector until a signal stops it.
import { ProgramLog } from "#lib/logging/program-log.ts";
import { runProgram } from "#lib/logging/run-program.ts";
import { Injector } from "./injector.ts";
import { injectorHelp, readFlags } from "./settings/injector-flags.ts";
import { injectorSettings } from "./settings/injector-settings.ts";

/** @returns the exit code */
export function run(words: readonly string[]): Promise<number> {
  return runProgram("agent-inject", async (program) => {
    const { texts, wantsHelp } = readFlags(words, process.env);
    if (wantsHelp) return injectorHelp(program);
    const settings = injectorSettings(texts);
    const logger = new ProgramLog(settings.log, "injector");
    const injector = new Injector({ settings, environment: process.env, logger });
    for (const signal of ["SIGTERM", "SIGINT"] as const) process.on(signal, () => injector.stop());
    await injector.run();
    return "";
  });
}

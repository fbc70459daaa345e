// exec: the child process that gets secrets as environment variables.
import { type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { toCommand, toSignal } from "./hcl-values.ts";
import { readOne } from "./read-one.ts";

export interface ExecSettings {
  readonly command: readonly [program: string, ...words: string[]];
  readonly restartsOnChange: boolean;
  readonly stopSignal: NodeJS.Signals;
  /** Files that the program's output is appended to; by default it goes to that of the agent. */
  readonly outputFile?: string | undefined;
  readonly errorFile?: string | undefined;
}

export const EXEC = {
  title: "exec",
  description: "The child process, which receives the `env_template` variables.",
  keys: {
    command: used('Command and arguments: `["/bin/app", "-v"]`.'),
    restart_on_secret_changes: used('"always" or "never".', { defaultValue: '"always"' }),
    restart_stop_signal: used("Signal that stops the process before a restart.", {
      defaultValue: '"SIGTERM"',
    }),
    child_process_stdout: used("File to append standard output to.", {
      defaultValue: "the agent's output",
    }),
    child_process_stderr: used("File to append standard error to.", { defaultValue: "the agent's" }),
  },
} satisfies StanzaShape;

export function readExec(root: Stanza<"exec">): ExecSettings | undefined {
  return readOne(root, "exec", EXEC, (stanza) => {
    const [program, ...words] = stanza.value("command", toCommand) ?? [];
    const restart = stanza.wordOf("restart_on_secret_changes", ["always", "never"]);
    const stopSignal = stanza.value("restart_stop_signal", toSignal) ?? "SIGTERM";
    if (program === undefined && !stanza.isWrong("command")) stanza.error("command", "is missing");
    const files = {
      outputFile: stanza.word("child_process_stdout"),
      errorFile: stanza.word("child_process_stderr"),
    };
    if (program === undefined) return undefined;
    return { command: [program, ...words], restartsOnChange: restart !== "never", stopSignal, ...files };
  });
}

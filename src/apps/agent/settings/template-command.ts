// The command of a template, which runs after each change of its file.
import { ignored, type KeyTable, type StanzaShape, used } from "#lib/config-reader/key-table.ts";
import type { Stanza } from "#lib/config-reader/stanza.ts";
import { toCommand, toSignal } from "./hcl-values.ts";
import { readOne } from "./read-one.ts";

export interface CommandSettings {
  readonly words: readonly string[];
  readonly timeoutMs: number;
  /** Sent after the timeout. If the command is still running after `killAfterMs`, it is killed. */
  readonly killSignal: NodeJS.Signals;
  readonly killAfterMs: number;
  readonly environment: EnvironmentRules;
}

/** The environment variables of the command. In patterns `*` matches any text. */
export interface EnvironmentRules {
  /** The command gets only the variables in `custom`. */
  readonly isPristine: boolean;
  /** `NAME=value`. */
  readonly custom: readonly string[];
  /** An empty list allows all. */
  readonly allowed: readonly string[];
  readonly denied: readonly string[];
}

const COMMAND_MS = 30_000;
const KILL_AFTER_MS = 5000;
const ONCE = "the command runs once after each change";

export const TEMPLATE_COMMAND_KEYS = {
  exec: used("Command to run after each change."),
  command: used("Deprecated: set `exec`."),
  command_timeout: used("Deprecated: set `exec.timeout`.", { defaultValue: '"30s"' }),
} satisfies KeyTable;

export const TEMPLATE_EXEC = {
  title: "template.exec",
  description: "Runs after each change to the file.",
  keys: {
    enabled: used("`false` disables the command.", { defaultValue: "true" }),
    command: used("Argument list or shell command line."),
    timeout: used(
      "Command timeout. With 0, the command runs in the background and its exit code is ignored.",
      { defaultValue: '"30s"' },
    ),
    kill_signal: used("Signal that stops the command.", { defaultValue: '"SIGTERM"' }),
    kill_timeout: used("Delay between that signal and SIGKILL.", {
      defaultValue: '"5s"',
    }),
    env: used("The command's environment."),
    reload_signal: ignored(ONCE),
    splay: ignored(ONCE),
  },
} satisfies StanzaShape;

export const TEMPLATE_EXEC_ENV = {
  title: "template.exec.env",
  description:
    "By default, the command inherits the agent's environment plus the `vault` CLI's connection variables.",
  keys: {
    custom: used('Additional variables: `["NAME=value"]`.'),
    pristine: used("Pass only the `custom` variables.", { defaultValue: "false" }),
    allowlist: used("Inherit only these variables; `*` is a wildcard."),
    denylist: used("Do not inherit these variables."),
    whitelist: used("Deprecated alias of `allowlist`."),
    blacklist: used("Deprecated alias of `denylist`."),
  },
} satisfies StanzaShape;

const ALL: EnvironmentRules = { isPristine: false, custom: [], allowed: [], denied: [] };

export function readTemplateCommand(
  template: Stanza<keyof typeof TEMPLATE_COMMAND_KEYS>,
): CommandSettings | undefined {
  const words = template.value("command", toCommand) ?? [];
  const timeoutMs = template.durationMs("command_timeout") ?? COMMAND_MS;
  const older = {
    words,
    timeoutMs,
    killSignal: "SIGTERM",
    killAfterMs: KILL_AFTER_MS,
    environment: ALL,
  } as const;
  const settings = readOne(template, "exec", TEMPLATE_EXEC, (stanza) => readExec(stanza, older)) ?? older;
  return settings.words.length === 0 ? undefined : settings;
}

function readExec(
  stanza: Stanza<keyof (typeof TEMPLATE_EXEC)["keys"]>,
  older: CommandSettings,
): CommandSettings {
  const isEnabled = stanza.flag("enabled") ?? true;
  const words = stanza.value("command", toCommand) ?? older.words;
  return {
    words: isEnabled ? words : [],
    timeoutMs: stanza.durationMs("timeout") ?? older.timeoutMs,
    killSignal: stanza.value("kill_signal", toSignal) ?? older.killSignal,
    killAfterMs: stanza.durationMs("kill_timeout") ?? older.killAfterMs,
    environment: readEnvironment(stanza),
  };
}

function readEnvironment(exec: Stanza<"env">): EnvironmentRules {
  const given = readOne(exec, "env", TEMPLATE_EXEC_ENV, (stanza) => ({
    isPristine: stanza.flag("pristine") ?? false,
    custom: stanza.words("custom") ?? [],
    allowed: [...(stanza.words("allowlist") ?? []), ...(stanza.words("whitelist") ?? [])],
    denied: [...(stanza.words("denylist") ?? []), ...(stanza.words("blacklist") ?? [])],
  }));
  return given ?? ALL;
}

// `operator diagnose`: finds out why a server does not start.
import type { Check, CheckStatus } from "#lib/base/check.ts";
import { switchFlag, textsFlag } from "#lib/base/flags/flag.ts";
import type { JsonObject } from "#lib/client/json-text.ts";
import { CliError } from "../../cli-error.ts";
import { defineCommand } from "../../command.ts";
import { printValue } from "../../output/print.ts";
import type { Terminal } from "../../terminal.ts";

const WORDS = { ok: "success", warn: "warning", fail: "failure", skipped: "skipped" } as const;
const CODES = { ok: 0, skipped: 0, fail: 1, warn: 2 } as const;

export const diagnose = defineCommand({
  summary: "Diagnose problems that prevent a server from starting",
  description: [
    "Checks the configuration, files, ports, seals and data in the same way as the server does at startup. Run it as the server's user and with the same environment variables. It does not change anything.",
    "The exit code is 0 if there are no problems, 1 if the server would not start, and 2 if there are warnings.",
  ],
  examples: [
    ["Diagnose a server that does not start:", "operator diagnose -config=/etc/coffer.d/coffer.hcl"],
    ["Diagnose a running server:", "operator diagnose -config=/etc/coffer.d/coffer.hcl -skip=listener"],
  ],
  flags: {
    config: textsFlag("File or directory with the server's configuration. Can be given multiple times."),
    debug: switchFlag("Accepted and ignored: all findings are always shown."),
    skip: textsFlag("Check to skip: listener, storage or autounseal. Can be given multiple times."),
  },
  output: "format",
  isLocal: true,
  async run(call) {
    // Only this command needs the server's code.
    const { diagnose: look, SKIPPABLE } = await import("#apps/maintenance/diagnose/diagnose.ts");
    const skip = new Set(call.flags.skip.flatMap((text) => text.split(",")).map((text) => text.trim()));
    const unknown = [...skip].find((word) => !(SKIPPABLE as readonly string[]).includes(word));
    if (unknown !== undefined)
      throw new CliError(`-skip supports ${SKIPPABLE.join(", ")}, not ${JSON.stringify(unknown)}`);
    const { environment } = call.terminal;
    if (call.flags.config.length === 0 && !environment.VAULT_CONFIG_PATH)
      throw new CliError("Must specify a configuration file using -config.", 3);
    const found = await look({ paths: call.flags.config, environment, skip });
    if (call.format === "table") {
      call.say("Results:");
      for (const line of linesOf(found, call.terminal, 0)) call.say(line);
    } else await printValue(call, shown(found), "fixed");
    return exitCodeOf(found.status);
  },
});

export function exitCodeOf(status: CheckStatus): number {
  return CODES[status];
}

export function linesOf(check: Check, terminal: Terminal, depth: number): string[] {
  const { name, status, message, advice, children = [] } = check;
  const indent = "  ".repeat(depth);
  const mark = `[ ${WORDS[status]} ]`;
  const styled =
    status === "fail"
      ? terminal.styled(mark, "problem", "out")
      : status === "warn"
        ? terminal.styled(mark, "warning", "out")
        : mark;
  return [
    `${indent}${styled} ${name}${message === undefined ? "" : `: ${message}`}`,
    ...(advice === undefined ? [] : [`${indent}  ${advice}`]),
    ...children.flatMap((child) => linesOf(child, terminal, depth + 1)),
  ];
}

function shown({ name, status, message, advice = "", children }: Check): JsonObject {
  return {
    name,
    status,
    ...(message !== undefined && { message }),
    Advice: advice,
    ...(children && { children: children.map(shown) }),
  };
}

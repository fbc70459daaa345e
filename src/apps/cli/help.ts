// Help for commands and groups, and the message for an unknown command.
import { flagSection, wrapText } from "#lib/base/flags/describe-flags.ts";
import { nearestWord } from "#lib/base/nearest-word.ts";
import { type Command, type CommandGroup, outputFlagsOf } from "./command.ts";
import { httpFlags } from "./flags/shared-flags.ts";

interface HelpSubject {
  readonly program: string;
  readonly path: readonly string[];
  readonly command: Command;
}

export function commandHelp({ program, path, command }: HelpSubject): string {
  const usage = `Usage: ${[program, ...path].join(" ")} ${command.usage}`.trimEnd();
  const sections = [
    flagSection("Command Options", command.flags),
    flagSection("Output Options", outputFlagsOf(command)),
    command.isLocal === true ? "" : flagSection("HTTP Options", httpFlags),
  ];
  return `${usage}\n\n${exampleHelp(program, command)}${sections.join("")}`.replace(/\n+$/, "\n");
}

export interface GroupSubject {
  readonly program: string;
  readonly path: readonly string[];
  readonly group: CommandGroup;
}

export function groupHelp({ program, path, group }: GroupSubject): string {
  const name = [program, ...path].join(" ");
  const title = path.length === 0 ? "Commands" : "Subcommands";
  const words = Object.keys(group.entries);
  const width = Math.max(...words.map((word) => word.length));
  const list = words.map((word) => `    ${word.padEnd(width)}    ${group.entries[word]?.summary}\n`).join("");
  const usage = path.length === 0 ? `${name} <command> [args]` : `${name} <subcommand> [options] [args]`;
  return `Usage: ${usage}\n\n${exampleHelp(program, group)}${title}:\n${list}`;
}

/** Printed before the help of the command's group. */
export function unknownCommand({ program, path, group }: GroupSubject, word: string): string {
  const name = [program, ...path].join(" ");
  if (word.startsWith("-")) return `Flags come after the command: ${name} COMMAND ${word}\n\n`;
  const near = nearestWord(word, Object.keys(group.entries));
  const advice = near === undefined ? "" : `; did you mean "${near}"?`;
  return `Unknown command "${word}" for "${name}"${advice}\n\n`;
}

type Explained = Pick<CommandGroup, "description" | "examples">;

/** The first part of a help text: description and examples. */
function exampleHelp(program: string, { description, examples }: Explained): string {
  const paragraphs = [description].flat().map((text) => `${wrapText(text, "  ")}\n`);
  const shown = examples.map(([purpose, line]) => {
    // In examples with a pipe, `{program}` marks the position of the program's name.
    const command = line.includes("{program}") ? line.replaceAll("{program}", program) : `${program} ${line}`;
    return `${wrapText(purpose, "  ")}\n      $ ${command}\n\n`;
  });
  return [...paragraphs, ...shown].join("");
}

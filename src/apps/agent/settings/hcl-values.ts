// Types of values that several blocks of the configuration share: commands, signals.
import { constants } from "node:os";
import type { HclValue } from "#lib/base/hcl/ast.ts";
import { toText, unfit } from "#lib/base/hcl/convert-hcl.ts";

/** A list contains the program and its arguments; a string is run by a shell. @throws HclError */
export function toCommand(value: HclValue): readonly string[] {
  if (value.kind !== "list") {
    const text = toText(value);
    return text.trim() === "" ? [] : ["/bin/sh", "-c", text];
  }
  const words = value.values.map(toText);
  // Generated configurations have an empty list where there is no command.
  if (words[0] === undefined || words.join(" ") === "") return [];
  if (words[0] === "") throw unfit(value, "must begin with a command");
  // As in Vault, a single string with spaces is run by a shell.
  return words.length === 1 && /\s/.test(words[0]) ? ["/bin/sh", "-c", words[0]] : words;
}

/** `TERM` or `SIGTERM`. @throws HclError */
export function toSignal(value: HclValue): NodeJS.Signals {
  const word = toText(value).trim().toUpperCase();
  const name = word.startsWith("SIG") ? word : `SIG${word}`;
  if (!Object.hasOwn(constants.signals, name)) throw unfit(value, 'must be a signal such as "SIGTERM"');
  return name as NodeJS.Signals;
}

import type { FlagSet } from "#lib/base/flags/flag.ts";
import { pastedKey } from "#lib/base/pasted-key.ts";
import { decodeText } from "#lib/base/text-file.ts";
import type { Call } from "../call.ts";
import { CliError } from "../cli-error.ts";

/** Prompts for a key, token or code, and trims it. @throws CliError as `promptPassword` */
export async function promptHidden(call: Call<FlagSet>, text: string, otherwise: string): Promise<string> {
  return (await promptPassword(call, text, otherwise)).trim();
}

/** Returns the input unchanged. @throws CliError without a prompt; `otherwise` names the alternative */
export async function promptPassword(call: Call<FlagSet>, text: string, otherwise: string): Promise<string> {
  const forbids = call.shared["non-interactive"] === true;
  if (forbids || !call.terminal.stdinIsTty) {
    const wanted = text.replace(/( \(will be hidden\))?:? *$/, "");
    const why = forbids ? "-non-interactive disables prompts" : "standard input is not a terminal";
    throw new CliError(`"${wanted}" is required, but ${why}: ${otherwise}`);
  }
  return await call.terminal.ask({ text, hidden: true });
}

/** Prompts for hidden values in turn. @param text begins each prompt, such as `Unseal Key` */
export async function promptKeys(
  call: Call<FlagSet>,
  count: number,
  text: string,
  otherwise: string,
): Promise<string[]> {
  const keys: string[] = [];
  while (keys.length < count) {
    const question = `${text} ${keys.length + 1} of ${count} (will be hidden): `;
    keys.push(pastedKey(await promptHidden(call, question, otherwise)));
  }
  return keys;
}

/** One value from standard input, without the line end. */
export async function readOneValue(call: Call<FlagSet>): Promise<string> {
  const bytes = await call.terminal.readInput(1024 * 1024);
  const text = decodeText(bytes)?.trim();
  if (text === undefined) throw new CliError("standard input is not UTF-8 text");
  if (text === "") throw new CliError("standard input is empty");
  return text;
}

/** An argument is stored in the shell's history. Warns only on a terminal, not in a script. */
export function warnOfSecretInArguments(call: Call<FlagSet>, what: string): void {
  if (!call.terminal.stderrIsTty) return;
  call.warn(
    `WARNING! The ${what} was given as an argument and may be stored in your shell's history: omit it to be prompted for it.`,
  );
}

/** @param text asks the user to type `word`, called `what` in errors. @throws CliError on other input */
export async function requireTyped(
  call: Call<FlagSet>,
  text: string,
  word: string,
  what: "answer" | "name",
): Promise<void> {
  const { terminal } = call;
  const typed = terminal.stdinIsTty ? await terminal.ask({ text, hidden: false }) : await readOneValue(call);
  if (typed.trim() !== word) throw new CliError(`The ${what} does not match: nothing was changed`, 1);
}

interface Confirmation {
  readonly yes: boolean;
  readonly plan: boolean;
}

/** Call before long work that needs confirmation. @throws CliError if prompting is impossible */
export function requireSomebody(call: Call<FlagSet>, { yes, plan }: Confirmation): void {
  if (!yes && !plan && !call.terminal.stdinIsTty)
    throw new CliError("cannot ask for confirmation: use -yes to confirm, or -plan to show the changes only");
}

/** @param question such as `Import this?` @throws CliError after Ctrl-C */
export async function isConfirmed(call: Call<FlagSet>, question: string): Promise<boolean> {
  const response = await call.terminal.ask({ text: `\n${question} [y/N] `, hidden: false });
  return /^y(es)?$/i.test(response.trim());
}

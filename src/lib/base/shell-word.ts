/** Quotes text as one word of a POSIX shell command, if the shell would otherwise change it. */
export function shellWord(text: string): string {
  return /^[\w@%+=:,./-]+$/.test(text) ? text : singleQuotedWord(text);
}

/** For output that matches Vault's, which has quotes even where none are needed. */
export function singleQuotedWord(text: string): string {
  return `'${text.replaceAll("'", "'\\''")}'`;
}

/** For output that matches Vault's: double quotes, unless a shell would expand something within them. */
export function doubleQuotedWord(text: string): string {
  return /["$`\\!]/.test(text) ? shellWord(text) : `"${text}"`;
}

/** Appends quoted arguments to the fixed command `start`. Flags without a value are omitted. */
export function commandLine(
  start: string,
  flags: Readonly<Record<string, string | undefined>>,
  ...args: readonly string[]
): string {
  const given = Object.entries(flags).flatMap(([name, value]) =>
    value ? `-${name}=${shellWord(value)}` : [],
  );
  const separator = args[0]?.startsWith("-") ? ["--"] : [];
  return [start, ...given, ...separator, ...args.map(shellWord)].join(" ");
}

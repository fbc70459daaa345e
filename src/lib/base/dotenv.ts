const BARE = /^[\w./:@%+,=-]*$/;
/** Readers drop or convert a carriage return, and python-dotenv decodes `\\` and `\'` in single quotes. */
const CHANGES_IN_SINGLE_QUOTES = /['\r]|\\(?:\\|$)/;
/** What a shell expands, and what any reader takes for an escape. */
const CHANGES_IN_DOUBLE_QUOTES = /["`\r]|\$[\w{([@*#?$!-]|\\(?:[\\'$!abfnrtv\n]|$)/;
const ESCAPES: Readonly<Record<string, string>> = {
  "\n": "\\n",
  "\r": "\\r",
  '"': '\\"',
  "\\": "\\\\",
  $: "\\$",
  "`": "\\`",
};

/** Whether shells, python-dotenv and Node all read the text unchanged between single quotes. */
export function fitsSingleQuotes(text: string): boolean {
  return !CHANGES_IN_SINGLE_QUOTES.test(text);
}

/**
 * A value for a `.env` file. Shells, python-dotenv and Node agree on no escape, so it has escapes only if
 * neither kind of quotes keeps it unchanged.
 */
export function dotenvValue(text: string): string {
  if (BARE.test(text)) return text;
  if (fitsSingleQuotes(text)) return `'${text}'`;
  if (!CHANGES_IN_DOUBLE_QUOTES.test(text)) return `"${text}"`;
  if (!/['\r\n]/.test(text)) return `'${text}'`;
  return `"${text.replace(/[\n\r"\\$`]/g, (sign) => ESCAPES[sign] ?? sign)}"`;
}

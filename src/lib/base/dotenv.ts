const BARE = /^[\w./:@%+,=-]*$/;
const ESCAPES: Readonly<Record<string, string>> = {
  "\n": "\\n",
  "\r": "\\r",
  '"': '\\"',
  "\\": "\\\\",
  $: "\\$",
  "`": "\\`",
};

/** A value for a `.env` file, quoted such that shells, dotenv packages and Docker Compose read the same. */
export function dotenvValue(text: string): string {
  if (BARE.test(text)) return text;
  if (!/['\r\n]/.test(text)) return `'${text}'`;
  return `"${text.replace(/[\n\r"\\$`]/g, (sign) => ESCAPES[sign] ?? sign)}"`;
}

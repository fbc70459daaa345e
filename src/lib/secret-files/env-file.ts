// Parses and writes .env files, which have lines such as NAME=value.
import { fitsSingleQuotes } from "#lib/base/dotenv.ts";
import { withLineFeeds } from "#lib/base/text-file.ts";
import { checkLimit, checkLines, LIMITS } from "./limits.ts";

export interface EnvFile {
  readonly values: Record<string, string>;
  /** Numbers of the lines that are not assignments, comments or empty. */
  readonly ignored: readonly number[];
  /** Lines whose value is replaced by a later line. */
  readonly replaced: readonly number[];
  /** Lines whose value has no clear end or meaning. They yield no value. */
  readonly unclear: readonly number[];
  /** Lines whose unquoted value is followed by a comment, which may have been meant as part of it. */
  readonly commented: readonly number[];
  /** Lines whose value depends on the `escapes` parameter. */
  readonly escaped: readonly number[];
  /** Lines whose unquoted value loses outer non-ASCII whitespace, such as U+00A0, which a shell keeps. */
  readonly trimmed: readonly number[];
  /** Lines that a shell would run or split, while dotenv libraries read them as text. */
  readonly shell: readonly number[];
}

interface Value {
  /** `undefined` if the value is unclear. */
  readonly text: string | undefined;
  /** End of its last line. */
  readonly end: number;
  readonly isCommented?: boolean;
  readonly isEscaped?: boolean;
  readonly isTrimmed?: boolean;
  readonly isShell?: boolean;
}

export const ASSIGNMENT = /^\s*(?:export\s+)?([\w.-]+)\s*=/;
export const COMMENT_OR_EMPTY = /^\s*(?:[#;]|$)/;
const EXPORT = /^\s*export\s+[\w.-]/;
/** In an unquoted value, a shell removes these or ends the value there. Dotenv libraries keep them. */
const SHELL_SYNTAX = /[\s;\\'"]/;
/**
 * On a line that is skipped, an open quote, GitHub Actions' `NAME<<EOF` or a shell's `read NAME <<EOF`
 * starts a value whose next lines could be taken for assignments.
 */
const OPEN_VALUE = /^[^=]*=\s*(?:"[^"]*|'[^']*)$|^\s*[\w.-]+<<|^\s*read\s[^<]*<</;
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t" };

/**
 * @param escapes whether to decode what python-dotenv and godotenv write, unlike a shell: `\\` and `\'` in
 * single quotes, and `\!` and `\'` in double quotes
 * @throws UnreadableFile if the text exceeds a limit
 */
export function scanEnv(source: string, escapes = false): EnvFile {
  checkLines(source);
  const text = withLineFeeds(source);
  const found = new Map<string, { value: string; line: number }>();
  const [ignored, replaced, unclear]: [number[], number[], number[]] = [[], [], []];
  const [commented, escaped, trimmed]: [number[], number[], number[]] = [[], [], []];
  const shell: number[] = [];
  const assign = (name: string, value: Value, line: number): void => {
    checkLimit(name.length, LIMITS.path);
    const earlier = found.get(name);
    if (earlier && earlier.value !== value.text) replaced.push(earlier.line);
    if (value.text === undefined) unclear.push(line);
    else found.set(name, { value: value.text, line });
    if (value.isCommented) commented.push(line);
    if (value.isEscaped) escaped.push(line);
    if (value.isTrimmed) trimmed.push(line);
    if (value.isShell) shell.push(line);
  };
  let previous = "";
  for (let at = 0, line = 1; at < text.length;) {
    const content = text.slice(at, endOfLine(text, at));
    const [head = "", name] = ASSIGNMENT.exec(content) ?? [];
    let end = at + content.length;
    if (isBase64(previous.trimEnd(), content.trim())) unclear.push(line);
    else if (name !== undefined) {
      const value = valueAt(text, at + head.length, head, escapes);
      assign(name, value, line);
      end = value.end;
    } else if (!COMMENT_OR_EMPTY.test(content)) {
      (OPEN_VALUE.test(content) ? unclear : ignored).push(line);
      end = pemAt(text, at)?.end ?? end;
    }
    line += text.slice(at, end).split("\n").length;
    [previous, at] = [content, end + 1];
  }
  const values = Object.fromEntries([...found].map(([name, { value }]) => [name, value]));
  return { values, ignored, replaced, unclear, commented, escaped, trimmed, shell };
}

function endOfLine(text: string, from: number): number {
  const end = text.indexOf("\n", from);
  return end < 0 ? text.length : end;
}

/** A padded line of base64 looks like an assignment, with key material as its name. */
export function isBase64(previous: string, line: string): boolean {
  // URL-safe keys, such as Fernet's. `{22,}` would overflow the stack on a long line.
  if (/^[\w-]{22}[\w-]*==$|^[\w-]{43}=$/.test(line) && /[a-z]/.test(line) && /[A-Z]/.test(line)) return true;
  const isPadded = line.length % 4 === 0 && /^[A-Za-z\d+/]+==?$/.test(line) && /[a-z]/.test(line);
  const isToken = line.length >= 24 && (line.endsWith("==") || /\d.*\d/.test(line.slice(0, 100)));
  // A camel-case name rarely has two digits that are each followed by a letter.
  const isRandom = line.length >= 16 && /[A-Z]/.test(line) && (line.match(/\d[A-Za-z]/g)?.length ?? 0) >= 2;
  return isPadded && (isToken || isRandom || /^[A-Za-z\d+/]{40}$/.test(previous.slice(-40)));
}

/** @param head the line up to `from` */
function valueAt(text: string, from: number, head: string, escapes: boolean): Value {
  const end = endOfLine(text, from);
  const rest = text.slice(from, end);
  const start = end - rest.trimStart().length;
  if (text[start] === "`") return { ...quotedAt(text, start, false), isShell: true };
  if (text[start] === '"' || text[start] === "'") {
    const [literal, decoded] = [quotedAt(text, start, false), quotedAt(text, start, true)];
    const isEscaped = decoded.text !== undefined && decoded.text !== literal.text;
    return { ...(escapes ? decoded : literal), isEscaped };
  }
  const comment = rest.search(/\s#/);
  const written = comment < 0 ? rest : rest.slice(0, comment + 1);
  const value = (comment < 0 ? rest : rest.slice(0, comment)).trim();
  const next = text.slice(end + 1, endOfLine(text, end + 1));
  const isShell = EXPORT.test(head) ? SHELL_SYNTAX.test(value) : /; ?export /.test(value);
  const needsQuotes = isUnclear(value, next) || isContinued(head, value, text, end);
  // `NAME= #abc` may be meant as a password.
  const isCommented = comment >= 0 && (value !== "" || /^\s+#+[^\s#]/.test(rest));
  const isTrimmed = /\P{ASCII}/u.test(written.replace(value, ""));
  return (
    pemAt(text, start) ?? { text: needsQuotes ? undefined : value, end, isCommented, isTrimmed, isShell }
  );
}

/** Whether an unquoted value has quotes that only some readers know, or is a wrapped key. */
function isUnclear(value: string, nextLine: string): boolean {
  if (/^(?:\$'|\$\(\s*cat\s*<<|<<-?["']?(?:[A-Z]+|eo[ft])["']?$)/.test(value)) return true;
  return isWrapped(value.slice(-40), nextLine.trim());
}

/**
 * Whether a later line belongs to a value that ends with a backslash, comma or opening bracket.
 * @param end of the value's line
 */
function isContinued(head: string, value: string, text: string, end: number): boolean {
  if (!/[\\{[(,]$/.test(value)) return false;
  const isWindowsPath = /^[A-Za-z]:\\|\\./.test(value);
  const line = text.slice(end + 1, endOfLine(text, end + 1));
  // After a backslash, `;Password=x` is more likely the rest of the value than a comment.
  const falseComment = isWindowsPath ? /^\s*;+[^\s;]/ : /^\s*(?:;|#+[^\s#])/;
  if (value.endsWith("\\") && falseComment.test(line)) return true;
  const nextLine = lineAfterComments(text, end);
  if (nextLine.trim() === "") return false;
  const [, name] = ASSIGNMENT.exec(nextLine) ?? [];
  // A continuation such as `-Dkey=value` also looks like an assignment.
  if (name === undefined || nextLine.search(/\S/) > head.search(/\S/)) return true;
  if (!value.endsWith("\\")) return false;
  if (/(?:^|[\s,;&|=])\\$/.test(value)) return true;
  return !isWindowsPath && !/^[A-Z_][A-Z\d_]*$/.test(name);
}

function lineAfterComments(text: string, end: number): string {
  for (let at = end + 1; ;) {
    const line = text.slice(at, endOfLine(text, at));
    if (!/^\s*[#;]/.test(line)) return line;
    at += line.length + 1;
  }
}

/** Whether base64 or a JWT continues on the next line. @param tail the value's last 40 characters */
function isWrapped(tail: string, next: string): boolean {
  if (tail.length < 40) return false;
  // An uppercase word may be a variable that Docker takes from the environment.
  if (/^[A-Za-z\d+/]+$/.test(tail + next)) return /[a-z+/]/.test(next);
  return /^[\w.-]+$/.test(tail + next) && /[a-z]/.test(next) && /[A-Z]/.test(next);
}

/** An unquoted PEM value of several lines, which may be a chain of blocks. */
function pemAt(text: string, start: number): Value | undefined {
  if (!text.startsWith("-----BEGIN ", start)) return undefined;
  if (text.slice(start, endOfLine(text, start)).includes("-----END ")) return undefined;
  let end = start;
  do {
    const last = text.indexOf("-----END ", end);
    // Without its last line, a block would include every variable up to the end of the next block.
    const isUnterminated = last < 0 || text.lastIndexOf("-----BEGIN ", last) > end + 1;
    if (isUnterminated) return { text: undefined, end: last < 0 ? text.length : endOfLine(text, last) };
    end = endOfLine(text, last);
  } while (text.startsWith("\n-----BEGIN ", end));
  const pem = text.slice(start, end).trimEnd();
  // Line continuations, comments and shell syntax are not part of the key.
  const isPlain = pem.endsWith("-----") && !/\\|\s#/.test(pem);
  return { text: isPlain ? pem : undefined, end };
}

function quotedAt(text: string, start: number, escapes: boolean): Value {
  const quote = text[start];
  let close = start + 1;
  const hasEscapes = escapes || quote === '"';
  while (close < text.length && text[close] !== quote) close += hasEscapes && text[close] === "\\" ? 2 : 1;
  if (close >= text.length) return { text: undefined, end: endOfLine(text, start) };
  const end = endOfLine(text, close);
  if (!/^(?:\s*$|\s+#|# )/.test(text.slice(close + 1, end))) return { text: undefined, end };
  const inner = text.slice(start + 1, close);
  if (quote === '"') return { text: unescaped(inner, escapes), end };
  return { text: escapes ? inner.replace(/\\([\\'])/g, "$1") : inner, end };
}

/**
 * Backslashes that start no escape are kept. Next to those, `\t` may as well be part of `C:\Users\tom`.
 * A shell removes a backslash and the line break after it, while dotenv libraries keep both.
 */
function unescaped(inner: string, escapes: boolean): string | undefined {
  let hasContinuation = false;
  let hasControl = false;
  let hasLiteral = /^[A-Za-z]:\\[^\\"$`]/.test(inner);
  // In `\\server\share`, the first two backslashes may not be an escape either.
  const isNetworkPath =
    !escapes && /(?:^|[\s=;,:/])\\\\[\p{L}\d_.?$@-]{1,255}\\(?:[^\\"$`nr]|[nr][\p{L}\d$_&-])/u.test(inner);
  const text = inner.replace(/\\([\s\S])/g, (whole, letter: string) => {
    if ('\\"$`'.includes(letter) || (escapes && "!'".includes(letter))) return letter;
    if (letter === "\n") hasContinuation = true;
    if (ESCAPES[letter]) hasControl = true;
    else hasLiteral = true;
    return ESCAPES[letter] ?? whole;
  });
  if (hasContinuation) return undefined;
  if (!isNetworkPath && !(hasControl && hasLiteral)) return text;
  // Node's dotenv keeps such a path as written, unless it has one of these.
  return /\\[nr"$`]/.test(inner) ? undefined : inner;
}

const PLAIN = /^[\w@%+:,./-]*$/;

/** Replaces invalid characters in names by underscores, and numbers names that then collide. */
export function formatEnv(data: Readonly<Record<string, unknown>>): string {
  const taken = new Set(Object.keys(data));
  const lines = Object.entries(data).map(([key, value], at) => {
    let name = key.replace(/\W/g, "_");
    while (name !== key && taken.has(name)) name += `_${at + 1}`;
    taken.add(name);
    return `${name}=${formatValue(typeof value === "string" ? value : JSON.stringify(value))}\n`;
  });
  return lines.join("");
}

/** Unlike with `dotenvValue`, `scanEnv` needs no option, unless the result resembles a Windows path. */
function formatValue(text: string): string {
  if (PLAIN.test(text)) return text;
  if (fitsSingleQuotes(text)) return `'${text}'`;
  const escaped = text
    .replace(/[\\"$`]/g, "\\$&")
    // An escape directly after "C:" looks like a Windows path, but readers convert a raw carriage return.
    .replace(/(?<!^[A-Za-z]:)\n|\r/g, (control) => (control === "\n" ? "\\n" : "\\r"));
  return `"${escaped}"`;
}

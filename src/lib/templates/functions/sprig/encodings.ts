// sprig's encodings, checksums, regular expressions and paths.
import { posix } from "node:path";
import { decodeBase32, encodeBase32 } from "#lib/base/base32.ts";
import { digestOf, type HashName } from "#lib/crypto/hash-function.ts";
import { FunctionError } from "../../function-error.ts";
import { printText } from "../../print/texts.ts";
import { ofBuffer, toBuffer } from "../../text/byte-text.ts";
import { PatternLimitError, quoteMeta, RegularExpression } from "../../text/regular-expression.ts";
import { List } from "../../values/value.ts";
import { camelName, define, type Functions, renamed } from "../define.ts";
import { decodeBase64, encodeBase64 } from "../texts.ts";

const ADLER_MODULUS = 65_521;

const digest = (name: HashName): Functions[string] =>
  define(["string"], (text) => Buffer.from(digestOf(name, toBuffer(text))).toString("hex"));

function paddedBase32(text: string): string {
  const letters = encodeBase32(toBuffer(text));
  return letters.padEnd(Math.ceil(letters.length / 8) * 8, "=");
}

/** Errors are returned as the result, as in sprig. */
function bytesOfBase32(text: string): string {
  const letters = text.replace(/[\r\n]/g, "");
  const bytes =
    letters.length % 8 === 0 && /^[A-Z2-7]*(?:={6}|={4}|={3}|=)?$/.test(letters) && decodeBase32(letters);
  return bytes
    ? ofBuffer(bytes)
    : `illegal base32 data at input byte ${/^[A-Z2-7]*/.exec(letters)?.[0].length ?? 0}`;
}

/** RFC 1950 §8.2 */
function adler32(text: string): string {
  let [a, b] = [1, 0];
  for (const byte of toBuffer(text)) {
    a = (a + byte) % ADLER_MODULUS;
    b = (b + a) % ADLER_MODULUS;
  }
  return String(b * 65_536 + a);
}

function resultOrMessage(run: () => string): string {
  try {
    return run();
  } catch (error) {
    if (error instanceof FunctionError) return error.message;
    throw error;
  }
}

const ENCODINGS: Functions = {
  b64enc: define(["string"], (text) => encodeBase64(text)),
  b64dec: define(["string"], (text) => resultOrMessage(() => decodeBase64(text))),
  b32enc: define(["string"], paddedBase32),
  b32dec: define(["string"], bytesOfBase32),
  sha1sum: digest("sha1"),
  sha256sum: digest("sha2-256"),
  sha512sum: digest("sha2-512"),
  adler32sum: define(["string"], adler32),
};

/** Go returns a nil slice if nothing is found. */
const found = (matches: string[]): List => new List("string", matches, matches.length === 0);
type Compile = (pattern: string) => RegularExpression;

const expressions = (compile: Compile): Functions => ({
  regexMatch: define(["string", "string"], (pattern, text) => compile(pattern).matches(text)),
  regexFind: define(["string", "string"], (pattern, text) => compile(pattern).findAll(text, 1)[0] ?? ""),
  regexFindAll: define(["string", "string", "int"], (pattern, text, most) =>
    found(compile(pattern).findAll(text, Number(most))),
  ),
  regexReplaceAll: define(["string", "string", "string"], (pattern, text, replacement) =>
    compile(pattern).replaceAll(text, replacement),
  ),
  regexReplaceAllLiteral: define(["string", "string", "string"], (pattern, text, replacement) =>
    compile(pattern).replaceAllLiteral(text, replacement),
  ),
  regexSplit: define(["string", "string", "int"], (pattern, text, most) =>
    found(compile(pattern).split(text, Number(most))),
  ),
});

/** Functions without `must` include the pattern in their errors. */
function compileWithPattern(pattern: string): RegularExpression {
  try {
    return new RegularExpression(pattern);
  } catch (error) {
    if (!(error instanceof FunctionError)) throw error;
    const shown = printText(pattern, "q", { sharp: true });
    throw new FunctionError(`regexp: Compile(${shown}): ${error.message}`, error.safeReason);
  }
}

function cleanPath(path: string): string {
  const clean = posix.normalize(path);
  return clean.length > 1 ? clean.replace(/\/$/, "") : clean;
}

const PATHS: Functions = {
  base: define(["string"], (path) => (path === "" ? "." : posix.basename(path) || "/")),
  dir: define(["string"], (path) => cleanPath(path.slice(0, path.lastIndexOf("/") + 1))),
  clean: define(["string"], cleanPath),
  ext: define(["string"], (path) => /\.[^./]*$/.exec(path)?.[0] ?? ""),
  isAbs: define(["string"], (path) => path.startsWith("/")),
};

export const SPRIG_ENCODINGS: Functions = {
  ...ENCODINGS,
  ...expressions(compileWithPattern),
  regexMatch: define(["string", "string"], (pattern, text) => {
    try {
      return new RegularExpression(pattern).matches(text);
    } catch (error) {
      // An invalid pattern matches nothing; `mustRegexMatch` reports it.
      if (error instanceof FunctionError && !(error instanceof PatternLimitError)) return false;
      throw error;
    }
  }),
  ...renamed(
    expressions((pattern) => new RegularExpression(pattern)),
    (name) => camelName("must", name),
  ),
  regexQuoteMeta: define(["string"], quoteMeta),
  ...PATHS,
  ...renamed(PATHS, (name) => camelName("os", name)),
};

// PEM (RFC 7468). OpenSSL tolerates few deviations, so all user-supplied PEM is parsed here, and OpenSSL gets
// the output of `cleanPem`.
import { decodeBase64, encodeBase64 } from "./bytes.ts";
import { decodeText } from "./text-file.ts";

export interface PemBlock {
  /** The words after BEGIN. */
  readonly label: string;
  readonly der: Uint8Array;
  /** Lines such as "Proc-Type: 4,ENCRYPTED" before the content (RFC 1421); "": none. */
  readonly headers?: string;
}

export type DamagedBlock = Pick<PemBlock, "label"> & { readonly der?: undefined };

const BEGIN = /(?=-----BEGIN [A-Z0-9 ]{1,40}-----)/;
const LABEL = /^-----BEGIN ([A-Z0-9 ]{1,40})-----/;
const HEADERS = /^\s*((?:[A-Za-z][\w-]*:[^\n]*\n[ \t]*)+)/;
/** OpenPGP's armor ends with it (RFC 9580 §6.1). */
const CHECKSUM = /\s=[A-Za-z0-9+/]{4}\s*$/;

/** Without a line feed at the end. */
export function pemOf(label: string, der: Uint8Array, headers = ""): string {
  const lines = encodeBase64(der).match(/.{1,64}/g) ?? [];
  const before = headers === "" ? [] : [headers, ""];
  return [`-----BEGIN ${label}-----`, ...before, ...lines, `-----END ${label}-----`].join("\n");
}

/**
 * Reads all blocks and ignores text between them. Accepts any line length, indentation and line ending, END
 * and BEGIN on one line (concatenated files), UTF-16, JSON escapes, and base64 of the whole input
 * (kubeconfig).
 */
export function readPem(source: string | Uint8Array): (PemBlock | DamagedBlock)[] {
  return plainText(source)
    .split(BEGIN)
    .filter((part) => LABEL.test(part))
    .map(readBlock);
}

function readBlock(part: string): PemBlock | DamagedBlock {
  const [line = "", label = ""] = LABEL.exec(part) ?? [];
  const end = part.indexOf(`-----END ${label}-----`);
  if (end < 0) return { label };
  const inner = part.slice(line.length, end);
  const [before = "", headers = ""] = HEADERS.exec(inner) ?? [];
  const content = inner.slice(before.length).replace(label.startsWith("PGP ") ? CHECKSUM : "", "");
  // Email clients prefix quoted lines with ">".
  const der = decodeBase64(content.replaceAll(/[\s>]+/g, ""));
  if (!der || der.length === 0) return { label };
  const lines = headers.split("\n").map((one) => one.trim());
  return { label, der, headers: lines.filter((one) => one !== "").join("\n") };
}

function textOf(source: string | Uint8Array): string {
  if (typeof source === "string") return source;
  return decodeText(source) ?? new TextDecoder("latin1").decode(source);
}

function plainText(source: string | Uint8Array): string {
  const given = textOf(source);
  // Some clients send a UTF-16 file as if it were UTF-8, which leaves NULs in it.
  const text = given.includes("\0") ? given.replaceAll("\0", "") : given;
  if (text.includes("-----BEGIN ")) return text.includes("\\") ? withoutJsonEscapes(text) : text;
  const inner = /^[A-Za-z0-9+/=\s]+$/.test(text) ? decodeBase64(text.replaceAll(/\s/g, "")) : undefined;
  return (inner && decodeText(inner)) ?? "";
}

const BACKSLASH = 0x5c;
const LINE_FEED = 0x0a;
const ESCAPE = /\\+(?:u[0-9A-Fa-f]{4}|[nrt])?/y;

/**
 * JSON writes line breaks as escapes, "/" as \/ and "+" as \u002b. `replaceAll` with a callback would block
 * the thread on text that consists of escapes.
 */
function withoutJsonEscapes(text: string): string {
  const units = new Uint16Array(text.length);
  let length = 0;
  for (let at = 0; at < text.length;) {
    if (text.charCodeAt(at) !== BACKSLASH) {
      units[length++] = text.charCodeAt(at++);
      continue;
    }
    ESCAPE.lastIndex = at;
    ESCAPE.test(text);
    const end = ESCAPE.lastIndex;
    const isUnicode = end - at > 5 && text[end - 5] === "u";
    units[length++] = isUnicode ? Number.parseInt(text.slice(end - 4, end), 16) : LINE_FEED;
    at = end;
  }
  return new TextDecoder("utf-16le").decode(units.subarray(0, length));
}

export function pemBlocks(source: string | Uint8Array): PemBlock[] {
  return readPem(source).filter((block) => block.der !== undefined);
}

/**
 * Normalizes the readable blocks for OpenSSL. Input without any is returned unchanged, so that OpenSSL
 * rejects it: given an empty string, it would trust the system's CAs.
 */
export function cleanPem(source: string | Uint8Array): string {
  const blocks = pemBlocks(source);
  if (blocks.length === 0) return textOf(source);
  return blocks.map((block) => `${normalized(block)}\n`).join("");
}

/** By the tag of the field after the version: an algorithm, a modulus or a secret scalar. */
const KEY_LABELS: ReadonlyMap<number | undefined, string> = new Map([
  [0x30, "PRIVATE KEY"],
  [0x02, "RSA PRIVATE KEY"],
  [0x04, "EC PRIVATE KEY"],
]);

/** Corrects the label of an unencrypted private key: Go detects the format, but OpenSSL trusts the label. */
function normalized({ label, der, headers }: PemBlock): string {
  if (headers || !/^(?:RSA |EC )?PRIVATE KEY$/.test(label)) return pemOf(label, der, headers);
  const [tag, length = 0] = der;
  const start = 2 + (length < 0x80 ? 0 : length - 0x80);
  const hasVersion = tag === 0x30 && der[start] === 0x02 && der[start + 1] === 1;
  return pemOf((hasVersion && KEY_LABELS.get(der[start + 3])) || label, der);
}

/** The only block with this label, normalized. @throws TypeError for none, several or a damaged one */
export function onePem(source: string | Uint8Array, kind: RegExp): string {
  const [block, ...others] = readPem(source).filter(({ label }) => kind.test(label));
  if (!block?.der || others.length > 0)
    throw new TypeError("the text does not contain exactly one complete PEM block");
  return normalized(block);
}

/** Why the input is not valid PEM, such as "holds no PEM block". */
export function pemFault(source: string | Uint8Array): string | undefined {
  const blocks = readPem(source);
  if (blocks.length === 0) return "contains no PEM block";
  const at = blocks.findIndex(({ der }) => der === undefined);
  return at < 0 ? undefined : `contains a corrupt PEM block, number ${at + 1} of ${blocks.length}`;
}

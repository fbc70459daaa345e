// Limits the DER that one request submits. Parsing time follows the number of values, not of bytes, so they
// are counted first. The certificate and key parsers have no limits, so that stored records stay readable.
import { readPem } from "#lib/base/pem.ts";
import { throwInvalid } from "#lib/base/vault-error.ts";
import { isSlowPrivateKey, MAX_DSA_KEY_BYTES } from "../slow-private-key.ts";

/** A CA certificate has about 85, and Debian's bundle about 12,000. */
const MAX_VALUES = 50_000;
const MAX_BLOCKS = 1000;
const MAX_PEM_MIB = 2;

/** What one request has used. Its methods throw VaultError invalid_request, naming the field. */
export class DerBudget {
  #values = 0;
  #blocks = 0;
  #characters = 0;

  /** Ignores text that is not PEM. */
  addPem(field: string, pem: string): void {
    this.#characters += pem.length;
    if (this.#characters > MAX_PEM_MIB * 2 ** 20) reject(field, `${MAX_PEM_MIB} MiB of PEM`);
    const blocks = readPem(pem);
    this.addBlocks(field, blocks.length);
    for (const { label, der } of blocks) {
      if (!der) continue;
      if (label.includes("PRIVATE") && isSlowPrivateKey(der))
        throwInvalid(`${field}: a DSA or Diffie-Hellman key is larger than ${MAX_DSA_KEY_BYTES} bytes`);
      this.addDer(field, der);
    }
  }

  addBlocks(field: string, count: number): void {
    this.#blocks += count;
    if (this.#blocks > MAX_BLOCKS) reject(field, `${MAX_BLOCKS} PEM blocks`);
  }

  addDer(field: string, der: Uint8Array): void {
    this.#values += countValues(der, MAX_VALUES - this.#values);
    if (this.#values > MAX_VALUES) reject(field, `${MAX_VALUES} ASN.1 values`);
  }
}

function reject(field: string, limit: string): never {
  throwInvalid(`${field}: exceeds the limit of ${limit} per request`);
}

const CONSTRUCTED = 0x20;
const OCTET_STRING = 0x04;
const HIGH_TAG_NUMBER = 0x1f;
const LONG_FORM = 0x80;
const MAX_LENGTH_BYTES = 4;
/** OpenSSL also reads BER, which is estimated from its size. */
const BER_BYTES_PER_VALUE = 4;

interface Span {
  at: number;
  readonly end: number;
  /** Whether OpenSSL may parse it. Extension values are inside OCTET STRINGs. */
  readonly isStructured: boolean;
}

/**
 * Looks inside every value, because `derValues` callers do not check tags. Stops above `most`. Does not use
 * `derValues`, because an exception for each string would cost more than the parsing that this prevents.
 */
function countValues(der: Uint8Array, most: number): number {
  const open: Span[] = [{ at: 0, end: der.length, isStructured: true }];
  let count = 0;
  for (let span = open.pop(); span && count <= most; span = open.pop()) {
    const content = contentAt(der, span);
    if (content === "BER") {
      if (span.isStructured) count += Math.ceil((span.end - span.at) / BER_BYTES_PER_VALUE);
    } else if (content) {
      count++;
      span.at = content.end;
      open.push(span, content);
    }
  }
  return count;
}

/** The content of the span's next value. `undefined`: there is none, or it is truncated. */
function contentAt(der: Uint8Array, span: Span): Span | "BER" | undefined {
  let at = span.at + 2;
  if (at > span.end) return undefined;
  const tag = der[span.at] as number;
  let length = der[span.at + 1] as number;
  const isSplitString = tag === (OCTET_STRING | CONSTRUCTED) && span.isStructured;
  const isUnusualLength = length === LONG_FORM || length > LONG_FORM + MAX_LENGTH_BYTES;
  if (isSplitString || isUnusualLength || (tag & HIGH_TAG_NUMBER) === HIGH_TAG_NUMBER) return "BER";
  if (length > LONG_FORM) {
    const start = at + length - LONG_FORM;
    for (length = 0; at < start; at++) length = length * 256 + (der[at] ?? 0);
  }
  if (at + length > span.end) return undefined;
  const isStructured = span.isStructured && ((tag & CONSTRUCTED) !== 0 || tag === OCTET_STRING);
  return { at, end: at + length, isStructured };
}

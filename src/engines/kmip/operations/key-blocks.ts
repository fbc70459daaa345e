// Key blocks: a key with its algorithm and length, in the form that a client wants (KMIP 1.4 §2.1.3).
import { rejectKmip } from "#integrations/kmip/message/rejection.ts";
import { type Item, itemMaker } from "#integrations/kmip/message/ttlv.ts";
import { ALGORITHM, find, item, KEY_FORMAT, numberOf, TAG } from "#integrations/kmip/message/vocabulary.ts";
import type { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { type KeyHalf, type RsaForm, readRsa, writeRsa } from "#lib/crypto/rsa/key-forms.ts";
import { modulusBits } from "#lib/crypto/rsa/rsa-numbers.ts";

interface KeyContent {
  readonly format: number;
  readonly bytes: Uint8Array;
  readonly algorithm: number;
  readonly bits: number;
}

/** Omits embedded attributes, which some backup applications reject. */
export function keyBlock({ format, bytes, algorithm, bits }: KeyContent): Item {
  return item.structure(
    "keyBlock",
    item.enumeration("keyFormatType", format),
    item.structure("keyValue", item.bytes("keyMaterial", bytes)),
    item.enumeration("cryptographicAlgorithm", algorithm),
    item.integer("cryptographicLength", bits),
  );
}

const RSA_FORMS: Readonly<Record<number, RsaForm>> = {
  [KEY_FORMAT.pkcs1]: "pkcs1",
  [KEY_FORMAT.pkcs8]: "pkcs8",
  [KEY_FORMAT.x509]: "spki",
};

/** @throws KmipRejection for a form that this half of a key does not have */
export function rsaBlock(key: AsymmetricKey, half: KeyHalf, format: number): Item {
  const form = RSA_FORMS[format];
  const bytes = form && writeRsa(key, half, form);
  if (!bytes) return rejectFormat();
  return keyBlock({ format, bytes, algorithm: ALGORITHM.rsa, bits: modulusBits(key) });
}

function rejectFormat(): never {
  return rejectKmip("keyFormatTypeNotSupported", "the key is not available in this format");
}

/** Converts to the requested format. @throws KmipRejection if it is unsupported */
export function inFormat(body: Item, wanted: number | undefined): Item {
  const block = find(body, "keyBlock");
  const format = numberOf(block, "keyFormatType");
  if (wanted === undefined || !block || format === wanted) return body;
  // Secret Data, Split Key and PGP Key have required fields beside the block.
  const withBlock = (converted: Item): Item =>
    itemMaker({ body: body.tag }).structure("body", ...replaced(body, converted));
  const isPlain = (one: number | undefined) => one === KEY_FORMAT.raw || one === KEY_FORMAT.opaque;
  if (isPlain(format) && isPlain(wanted)) {
    // Both formats are the raw bytes.
    return withBlock(
      item.structure("keyBlock", ...replaced(block, item.enumeration("keyFormatType", wanted))),
    );
  }
  const half = body.tag === TAG.privateKey ? "private" : "public";
  const form = RSA_FORMS[format ?? 0];
  const material = find(find(block, "keyValue"), "keyMaterial");
  const key = form && material && readRsa(material.value, half, form);
  return key ? withBlock(rsaBlock(key, half, wanted)) : rejectFormat();
}

function replaced({ items }: Item, field: Item): Item[] {
  return items.map((one) => (one.tag === field.tag ? field : one));
}

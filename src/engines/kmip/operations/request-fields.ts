// The fields that each operation implements. Any other is rejected: skipping it could drop a restriction.
import { rejectKmip } from "#integrations/kmip/message/rejection.ts";
import type { Item } from "#integrations/kmip/message/ttlv.ts";
import {
  OBJECT_TYPE,
  type OperationName,
  TAG,
  type TagName,
  wordsOf,
} from "#integrations/kmip/message/vocabulary.ts";

const ID = "uniqueIdentifier";
const OBJECTS = Object.keys(OBJECT_TYPE) as (keyof typeof OBJECT_TYPE)[];
const TEMPLATES = [
  "commonTemplateAttribute",
  "privateKeyTemplateAttribute",
  "publicKeyTemplateAttribute",
] as const;
const CIPHER: readonly TagName[] = [
  ID,
  "cryptographicParameters",
  "data",
  "ivCounterNonce",
  "initIndicator",
  "finalIndicator",
  "authenticatedEncryptionAdditionalData",
];

export interface Fields {
  readonly once?: readonly TagName[];
  readonly repeated?: readonly TagName[];
}

const FIELDS: Readonly<Record<OperationName, Fields>> = {
  create: { once: ["objectType", "templateAttribute"] },
  createKeyPair: { once: TEMPLATES },
  register: { once: ["objectType", "templateAttribute", ...OBJECTS] },
  import: { once: [ID, "objectType", "replaceExisting", ...OBJECTS], repeated: ["attribute"] },
  rekey: { once: [ID, "offset", "templateAttribute"] },
  // FortiGate firewalls wrap the attributes in a Template-Attribute.
  locate: {
    once: ["maximumItems", "offsetItems", "storageStatusMask"],
    repeated: ["attribute", "templateAttribute"],
  },
  get: { once: [ID, "keyFormatType"] },
  getAttributes: { once: [ID], repeated: ["attributeName"] },
  getAttributeList: { once: [ID] },
  addAttribute: { once: [ID, "attribute"] },
  modifyAttribute: { once: [ID, "attribute"] },
  deleteAttribute: { once: [ID, "attributeName", "attributeIndex"] },
  activate: { once: [ID] },
  revoke: { once: [ID, "revocationReason", "compromiseOccurrenceDate"] },
  destroy: { once: [ID] },
  query: { repeated: ["queryFunction"] },
  discoverVersions: { repeated: ["protocolVersion"] },
  encrypt: { once: CIPHER },
  decrypt: { once: [...CIPHER, "authenticatedEncryptionTag"] },
};
const TEMPLATE_TAGS: readonly number[] = [TAG.templateAttribute, ...TEMPLATES.map((name) => TAG[name])];
const NAMES = new Map<number, string>(Object.entries(TAG).map(([name, tag]) => [tag, wordsOf(name)]));

/** @throws KmipRejection */
export function requireImplemented(operation: OperationName, payload: Item): void {
  requireOnly(wordsOf(operation), payload, FIELDS[operation]);
  const repeated: readonly TagName[] = operation === "locate" ? ["attribute"] : ["attribute", "name"];
  for (const field of payload.items)
    if (TEMPLATE_TAGS.includes(field.tag)) requireOnly(wordsOf(operation), field, { repeated });
}

/** @param owner names the structure in the error @throws KmipRejection */
export function requireOnly(
  owner: string,
  structure: Item | undefined,
  { once = [], repeated = [] }: Fields,
): void {
  const seen = new Set<number>();
  for (const { tag } of structure?.items ?? []) {
    if (repeated.some((name) => TAG[name] === tag)) continue;
    const name = NAMES.get(tag) ?? `0x${tag.toString(16)}`;
    if (!once.some((one) => TAG[one] === tag))
      rejectKmip("featureNotSupported", `${owner} does not support the field ${name}`);
    if (seen.has(tag)) rejectKmip("invalidField", `${owner} takes only one ${name}`);
    seen.add(tag);
  }
}

// Locate, Get, Query and Discover Versions.
import { VERSIONS, versionItem } from "#integrations/kmip/message/messages.ts";
import { rejectKmip } from "#integrations/kmip/message/rejection.ts";
import type { Content, Item } from "#integrations/kmip/message/ttlv.ts";
import { findAll, item, numberOf, OBJECT_TYPE } from "#integrations/kmip/message/vocabulary.ts";
import { requireType } from "../objects/attribute-types.ts";
import { attributesIn, isProtection, numberValue } from "../objects/attributes.ts";
import { bodyOf, embeddedIn } from "../objects/managed-object.ts";
import { isMaintained } from "../objects/supported-attributes.ts";
import { type Batch, target } from "./batch.ts";
import { inFormat } from "./key-blocks.ts";

/** Some clients page with Offset Items in versions that lack it, and would loop if it were ignored. */
export async function locate(payload: Item, batch: Batch): Promise<Content> {
  const limit = numberOf(payload, "maximumItems") ?? Number.POSITIVE_INFINITY;
  const offset = numberOf(payload, "offsetItems") ?? 0;
  if (limit < 0 || offset < 0)
    rejectKmip("invalidField", "Maximum Items and Offset Items must not be negative");
  const criteria = [payload, ...findAll(payload, "templateAttribute")].flatMap(attributesIn);
  // Get does not clear the attribute, so a pool would hand out one key repeatedly.
  if (criteria.some(({ name }) => name === "Fresh"))
    rejectKmip("featureNotSupported", 'this server does not maintain the attribute "Fresh"');
  // No object is ever archived.
  const isOnline = ((numberOf(payload, "storageStatusMask") || ONLINE) & ONLINE) !== 0;
  const found = isOnline ? await batch.objects.locate({ criteria, offset, limit }) : [];
  // Objects have such an attribute only if a client set it, so an empty result would prove nothing.
  const unknown = criteria.find(({ name }) => !isMaintained(name));
  if (unknown && found.length === 0 && offset === 0)
    rejectKmip(
      "featureNotSupported",
      `this server does not set the attribute ${JSON.stringify(unknown.name)}`,
    );
  // Checked after the search, because a stored object may have the value with the same type.
  if (found.length === 0 && offset === 0) criteria.forEach(requireType);
  batch.id = found.length === 1 ? found[0] : undefined;
  return found.map((id) => item.text("uniqueIdentifier", id));
}

const ONLINE = 1;

export function get(payload: Item, batch: Batch): Content {
  const object = target(payload, batch);
  const protection = [...object.attributes, ...embeddedIn(object.body)].find(isProtection);
  if (protection)
    rejectKmip("permissionDenied", `the ${protection.name} attribute of this object does not allow Get`);
  return [
    item.enumeration("objectType", numberValue(object.attributes, "Object Type") ?? 0),
    item.text("uniqueIdentifier", object.id),
    inFormat(bodyOf(object), numberOf(payload, "keyFormatType")),
  ];
}

/** All versions, or those of them that the client names. */
export function discoverVersions(payload: Item): Content {
  const asked = findAll(payload, "protocolVersion");
  const isAsked = (version: number) =>
    asked.some(
      (one) =>
        numberOf(one, "protocolVersionMajor") === 1 && numberOf(one, "protocolVersionMinor") === version,
    );
  return VERSIONS.filter((version) => asked.length === 0 || isAsked(version)).map(versionItem);
}

const QUERY = { operations: 1, objects: 2, serverInformation: 3 } as const;
const OBJECTS = Object.values(OBJECT_TYPE);

/** @param operations those that exist in the request's protocol version */
export function query(payload: Item, operations: readonly number[]): Content {
  const functions = findAll(payload, "queryFunction").map((one) => one.value.at(-1));
  const isAsked = (what: number) => functions.includes(what);
  return [
    ...(isAsked(QUERY.operations) ? operations.map((one) => item.enumeration("operation", one)) : []),
    ...(isAsked(QUERY.objects) ? OBJECTS.map((one) => item.enumeration("objectType", one)) : []),
    isAsked(QUERY.serverInformation) ? item.text("vendorIdentification", "Coffer") : undefined,
  ];
}

// Get Attributes, Get Attribute List, Add Attribute, Modify Attribute and Delete Attribute.
import { rejectKmip } from "#integrations/kmip/message/rejection.ts";
import { type Content, type Item, sameValue, textIn } from "#integrations/kmip/message/ttlv.ts";
import { findAll, item, need, numberOf, textOf } from "#integrations/kmip/message/vocabulary.ts";
import {
  type Attribute,
  attributeItem,
  attributesIn,
  LIFECYCLE_DATES,
  numberValue,
  requireSettable,
  requireStorable,
  withAdded,
  withChanged,
} from "../objects/attributes.ts";
import { withDerived } from "../objects/derived-attributes.ts";
import type { ManagedObject } from "../objects/managed-object.ts";
import { supported } from "../objects/supported-attributes.ts";
import { type Batch, target } from "./batch.ts";

export function getAttributes(payload: Item, batch: Batch): Content {
  const object = target(payload, batch);
  const wanted = new Set(findAll(payload, "attributeName").map(textIn));
  const shown = withDerived(object, batch.version).filter(
    ({ name }) => wanted.size === 0 || wanted.has(name),
  );
  return [item.text("uniqueIdentifier", object.id), ...shown.map(attributeItem)];
}

export function getAttributeList(payload: Item, batch: Batch): Content {
  const object = target(payload, batch);
  const names = new Set(withDerived(object, batch.version).map(({ name }) => name));
  return [
    item.text("uniqueIdentifier", object.id),
    ...[...names].map((name) => item.text("attributeName", name)),
  ];
}

function attributeOf(payload: Item): Attribute {
  const [attribute] = attributesIn(payload);
  if (!attribute) rejectKmip("missingData", "the request has no attribute");
  requireSettable(attribute);
  supported([attribute]);
  return attribute;
}

export async function addAttribute(payload: Item, batch: Batch): Promise<Content> {
  const object = target(payload, batch);
  const { all, added } = withAdded(object.attributes, attributeOf(payload));
  requireStorable(all, [added]);
  await batch.objects.requireFreeNames([added], object.id);
  batch.objects.put({ ...object, attributes: all });
  return [item.text("uniqueIdentifier", object.id), attributeItem(added)];
}

/** Otherwise a client could reactivate an expired key. */
function requireNotPassed({ attributes }: ManagedObject, name: string, { objects }: Batch): void {
  const date = LIFECYCLE_DATES.has(name) ? numberValue(attributes, name) : undefined;
  if (date !== undefined && date <= objects.nowSeconds)
    rejectKmip("permissionDenied", `the object's ${name} has passed and cannot be changed`);
}

/** In any state, also before the first activation: some clients name their keys only then. */
export async function modifyAttribute(payload: Item, batch: Batch): Promise<Content> {
  const object = target(payload, batch);
  const changed = attributeOf(payload);
  requireNotPassed(object, changed.name, batch);
  const { all, before } = withChanged(object.attributes, changed, changed.value);
  requireStorable(all, [changed]);
  // The other key of a pair may have the same name.
  if (!sameValue(before.value, changed.value)) await batch.objects.requireFreeNames([changed], object.id);
  batch.objects.put({ ...object, attributes: all });
  return [item.text("uniqueIdentifier", object.id), attributeItem(changed)];
}

export function deleteAttribute(payload: Item, batch: Batch): Content {
  const object = target(payload, batch);
  const name = textOf(payload, "attributeName") ?? textIn(need(payload, "attributeName"));
  requireSettable({ name });
  requireNotPassed(object, name, batch);
  const index = numberOf(payload, "attributeIndex") ?? 0;
  const { all, before } = withChanged(object.attributes, { name, index }, undefined);
  batch.objects.put({ ...object, attributes: all });
  return [item.text("uniqueIdentifier", object.id), attributeItem(before)];
}

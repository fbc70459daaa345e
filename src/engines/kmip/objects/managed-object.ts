// A KMIP object with its attributes and lifecycle states (KMIP 1.4 §3.22).
import { rejectKmip } from "#integrations/kmip/message/rejection.ts";
import { decodeItem, encodeItem, type Item } from "#integrations/kmip/message/ttlv.ts";
import { find, item, need, numberOf, TAG, textOf } from "#integrations/kmip/message/vocabulary.ts";
import { bytesCodec } from "#sdk/logical/record.ts";
import {
  type Attributes,
  attributeItem,
  numberValue,
  storedAttributesIn,
  withDate,
  withValue,
} from "./attributes.ts";

export const STATE = {
  preActive: 1,
  active: 2,
  deactivated: 3,
  compromised: 4,
  destroyed: 5,
  destroyedCompromised: 6,
} as const;

export interface ManagedObject {
  readonly id: string;
  readonly attributes: Attributes;
  /** As clients get it. `undefined`: the object was destroyed, and only its attributes are left. */
  readonly body: Item | undefined;
  /**
   * Wall clock minus log time at the last change. Clients give wall-clock dates, and all nodes must agree on
   * whether one has passed.
   */
  readonly aheadSeconds: number;
}

/** Stored as an Export response payload, preceded by `aheadSeconds`. */
export const objectRecord = bytesCodec<ManagedObject>("kmip-object", 1, {
  encode(out, { id, attributes, body, aheadSeconds }) {
    const parts = [item.integer("offset", aheadSeconds), item.text("uniqueIdentifier", id)];
    out.raw(encodeItem(item.structure("responsePayload", ...parts, ...attributes.map(attributeItem), body)));
  },
  decode(bytes) {
    const payload = decodeItem(bytes, Number.POSITIVE_INFINITY);
    const last = payload.items.at(-1);
    return {
      id: textOf(payload, "uniqueIdentifier") ?? "",
      attributes: storedAttributesIn(payload),
      body: last?.tag === TAG.attribute ? undefined : last,
      aheadSeconds: numberOf(payload, "offset") ?? 0,
    };
  },
});

export function stateOf({ attributes }: Pick<ManagedObject, "attributes">): number {
  return numberValue(attributes, "State") ?? STATE.preActive;
}

export function inState(attributes: Attributes, state: number): Attributes {
  return withValue(attributes, "State", item.enumeration("attributeValue", state));
}

/** Applies the state transitions whose dates have passed. */
export function settled(attributes: Attributes, nowSeconds: number): Attributes {
  const hasCome = (name: string) => (numberValue(attributes, name) ?? Number.POSITIVE_INFINITY) <= nowSeconds;
  const state = stateOf({ attributes });
  const isActive = state === STATE.active || (state === STATE.preActive && hasCome("Activation Date"));
  if (!isActive) return attributes;
  return inState(attributes, hasCome("Deactivation Date") ? STATE.deactivated : STATE.active);
}

export function activated(attributes: Attributes, nowSeconds: number): Attributes {
  if (stateOf({ attributes }) !== STATE.preActive)
    rejectKmip("illegalOperation", "only a Pre-Active object can be activated");
  return settled(withDate(attributes, "Activation Date", nowSeconds), nowSeconds);
}

/** @throws KmipRejection once it is destroyed */
export function bodyOf({ body }: ManagedObject): Item {
  return body ?? rejectKmip("itemNotFound", "the object was destroyed");
}

/** A registered key may carry attributes in its Key Value. */
export function embeddedIn(body: Item | undefined): Attributes {
  return storedAttributesIn(find(find(body, "keyBlock"), "keyValue"));
}

/** @throws KmipRejection if the object has no key material or is wrapped */
export function keyBytesOf(object: ManagedObject): Uint8Array {
  const block = need(bodyOf(object), "keyBlock");
  const material = find(find(block, "keyValue"), "keyMaterial");
  // A transparent key has its bytes one level deeper.
  const bytes = material && (material.items[0] ?? material).value;
  return bytes && !find(block, "keyWrappingData")
    ? bytes
    : rejectKmip("illegalOperation", "the object is not an unwrapped key");
}

// Create, Create Key Pair, Register, Import and Re-key.

import { rejectKmip } from "#integrations/kmip/message/rejection.ts";
import { type Content, type Item, numberIn, sameValue } from "#integrations/kmip/message/ttlv.ts";
import {
  ALGORITHM,
  find,
  findAll,
  item,
  KEY_FORMAT,
  need,
  numberOf,
  OBJECT_TYPE,
  TAG,
  textOf,
} from "#integrations/kmip/message/vocabulary.ts";
import { AsymmetricKey } from "#lib/crypto/asymmetric-key.ts";
import { requireType } from "../objects/attribute-types.ts";
import {
  type Attributes,
  attributesIn,
  firstValue,
  hasLink,
  isProtection,
  isRepeated,
  isSettable,
  linkTo,
  numberValue,
  requireSettable,
  requireStorable,
  withAdded,
  withDate,
  without,
  withUniqueIndexes,
  withValue,
} from "../objects/attributes.ts";
import {
  isHmac,
  requireMatchingAlgorithm,
  requireMatchingBody,
  requireObjectType,
} from "../objects/consistent-attributes.ts";
import { requireTrueDigest } from "../objects/derived-attributes.ts";
import {
  bodyOf,
  embeddedIn,
  inState,
  type ManagedObject,
  STATE,
  stateOf,
} from "../objects/managed-object.ts";
import { objectId } from "../objects/object-id.ts";
import { supported } from "../objects/supported-attributes.ts";
import { type Batch, target } from "./batch.ts";
import { keyBlock, rsaBlock } from "./key-blocks.ts";

const LINK = { publicKey: 0x102, privateKey: 0x103, replacement: 0x106, replaced: 0x107 } as const;
const AES_BITS: readonly number[] = [128, 192, 256];
const RSA_BITS: readonly number[] = [2048, 3072, 4096];
const MAX_HMAC_BITS = 4096;
const PAIR_SHAPE: readonly string[] = ["Cryptographic Algorithm", "Cryptographic Length"];
const MAX_TEMPLATES = 16;
/** An object with one of these must not be used any more. */
const END_DATES: readonly string[] = ["Compromise Date", "Destroy Date"];

/** Objects by the tags of their structures. */
const TYPES = new Map<number, number>(
  Object.entries(OBJECT_TYPE).map(([name, type]) => [TAG[name as "template"], type]),
);

export async function create(payload: Item, batch: Batch): Promise<Content> {
  const type = numberIn(need(payload, "objectType"));
  if (type !== OBJECT_TYPE.symmetricKey) rejectKmip("invalidField", "Create supports only symmetric keys");
  const attributes = await keyAttributesFor(find(payload, "templateAttribute"), batch, [type]);
  const body = newKey(batch, attributes, attributes);
  await batch.objects.requireFreeNames(attributes);
  const { id } = add(batch, { type, body, attributes });
  return [item.enumeration("objectType", type), item.text("uniqueIdentifier", id)];
}

/** Random bytes of the algorithm and length that the attributes name. @param given those from the request */
function newKey({ mount }: Batch, attributes: Attributes, given: Attributes): Item {
  const algorithm = numberValue(attributes, "Cryptographic Algorithm");
  if (algorithm === undefined) rejectKmip("missingData", "Cryptographic Algorithm is missing");
  const bits = numberValue(attributes, "Cryptographic Length") ?? 256;
  const isKnown = algorithm === ALGORITHM.aes && AES_BITS.includes(bits);
  const isForHmac = isHmac(algorithm) && bits >= 128 && bits <= MAX_HMAC_BITS && bits % 8 === 0;
  if (!isKnown && !isForHmac) rejectKmip("invalidField", "this algorithm and key length are not supported");
  requireMatchingAlgorithm(given, algorithm);
  const bytes = mount.context.random.bytes(bits / 8);
  return item.structure("symmetricKey", keyBlock({ format: KEY_FORMAT.raw, bytes, algorithm, bits }));
}

export async function createKeyPair(payload: Item, batch: Batch): Promise<Content> {
  const { privateKey, publicKey } = OBJECT_TYPE;
  const common = await keyAttributesFor(find(payload, "commonTemplateAttribute"), batch, [
    privateKey,
    publicKey,
  ]);
  const ofPrivate = merged(
    common,
    await keyAttributesFor(find(payload, "privateKeyTemplateAttribute"), batch, [privateKey]),
  );
  const ofPublic = merged(
    common,
    await keyAttributesFor(find(payload, "publicKeyTemplateAttribute"), batch, [publicKey]),
  );
  const shape = supported([...ofPrivate, ...ofPublic].filter(({ name }) => PAIR_SHAPE.includes(name)));
  const algorithm = numberValue(shape, "Cryptographic Algorithm") ?? ALGORITHM.rsa;
  const bits = numberValue(shape, "Cryptographic Length") ?? 2048;
  if (algorithm !== ALGORITHM.rsa || !RSA_BITS.includes(bits))
    rejectKmip("invalidField", `key pairs must be RSA, with one of ${RSA_BITS.join(", ")} bits`);
  requireMatchingAlgorithm([...ofPrivate, ...ofPublic], algorithm);
  // Checked together, so that the second half cannot fail after the first was stored.
  requireStorable(linked([...ofPrivate, ...ofPublic], LINK.publicKey, ""));
  await batch.objects.requireFreeNames([...ofPrivate, ...ofPublic]);
  const der = await batch.mount.keyWork.make((generateRsa) => generateRsa(bits));
  const key = AsymmetricKey.ofSecret(der);
  const [secretBlock, publicBlock] = (["private", "public"] as const).map((half) =>
    rsaBlock(key, half, KEY_FORMAT.pkcs1),
  );
  const publicId = newId(batch);
  const secret = add(batch, {
    type: OBJECT_TYPE.privateKey,
    body: item.structure("privateKey", secretBlock),
    attributes: linked(ofPrivate, LINK.publicKey, publicId),
  });
  add(batch, {
    id: publicId,
    type: OBJECT_TYPE.publicKey,
    body: item.structure("publicKey", publicBlock),
    attributes: linked(ofPublic, LINK.privateKey, secret.id),
  });
  batch.id = secret.id;
  return [
    item.text("privateKeyUniqueIdentifier", secret.id),
    item.text("publicKeyUniqueIdentifier", publicId),
  ];
}

function overlaid(below: Attributes, above: Attributes): Attributes {
  const names = new Set(above.map(({ name }) => name));
  return [...below.filter(({ name }) => !names.has(name)), ...above];
}

/** Multi-instance attributes form a union (KMIP 1.4 §4). Those of `above` come first, as defaults. */
function merged(below: Attributes, above: Attributes): Attributes {
  const byName = Map.groupBy(above, ({ name }) => name);
  const repeated = below.filter(({ name }) => isRepeated(name) && byName.has(name));
  if (repeated.length === 0) return overlaid(below, above);
  // Bounds the comparisons.
  requireStorable([...above, ...repeated]);
  return overlaid(below, union(above, repeated));
}

function union(given: Attributes, added: Attributes): Attributes {
  const byName = Map.groupBy(given, ({ name }) => name);
  for (const one of added) {
    const known = byName.get(one.name) ?? [];
    if (known.some(({ value }) => sameValue(value, one.value))) continue;
    const index = Math.max(-1, ...known.map((other) => other.index)) + 1;
    byName.set(one.name, [...known, { ...one, index }]);
  }
  return [...byName.values()].flat();
}

function linked(attributes: Attributes, type: number, id: string): Attributes {
  const others = attributes.filter(({ name, value }) => name !== "Link" || !hasLink(value, type));
  return withAdded(others, { name: "Link", index: 0, value: linkTo(type, id) }).all;
}

export async function register(payload: Item, batch: Batch): Promise<Content> {
  const structure = find(payload, "templateAttribute");
  const given = await attributesFor(structure, batch);
  const object = objectIn(payload);
  // A template's name identifies the template and is not passed on.
  const isTemplate = object.type === OBJECT_TYPE.template;
  if (!isTemplate) requireObjectType(attributesIn(structure), [object.type]);
  const attributes = isTemplate ? overlaid(settableIn(object.body), given) : withEmbedded(given, object.body);
  requireMatchingBody(object.body, attributes);
  await batch.objects.requireFreeNames(attributes);
  const { id } = add(batch, { ...object, attributes });
  return [item.text("uniqueIdentifier", id)];
}

/** Attributes inside a Key Value apply like the others. @throws KmipRejection if the two conflict */
function withEmbedded(given: Attributes, body: Item): Attributes {
  const embedded = settable(embeddedIn(body));
  requireStorable(embedded);
  supported([...given, ...embedded]);
  return union(given, embedded);
}

/** @throws KmipRejection if the object is missing or not of the requested type */
function objectIn(payload: Item): { type: number; body: Item } {
  const [body, second] = payload.items.filter(({ tag }) => TYPES.has(tag));
  if (second) rejectKmip("invalidField", "the request has more than one object");
  if (!body) rejectKmip("missingData", "the request has no object");
  const type = TYPES.get(body.tag) ?? 0;
  const said = numberOf(payload, "objectType") ?? type;
  return said === type
    ? { type, body }
    : rejectKmip("invalidField", "the object does not match the Object Type");
}

export async function importObject(payload: Item, batch: Batch): Promise<Content> {
  const id = textOf(payload, "uniqueIdentifier") || rejectKmip("missingData", "Unique Identifier is missing");
  const known = batch.objects.findTarget(id);
  if (known && !numberOf(payload, "replaceExisting"))
    rejectKmip("objectAlreadyExists", "an object with this identifier already exists");
  const object = objectIn(payload);
  const attributes = withEmbedded(supported(attributesIn(payload)), object.body);
  requireStorable(attributes);
  requireObjectType(attributes, [object.type]);
  requireMatchingBody(object.body, attributes);
  const state = stateOf({ attributes });
  if (state < STATE.preActive || state > STATE.compromised)
    rejectKmip("invalidField", "State must be Pre-Active, Active, Deactivated or Compromised");
  const endDate = state < STATE.deactivated && END_DATES.find((name) => firstValue(attributes, name));
  if (endDate) rejectKmip("invalidField", `a Pre-Active or Active object cannot have a ${endDate}`);
  await batch.objects.requireFreeNames(attributes, id);
  add(batch, { ...object, id, attributes });
  return [item.text("uniqueIdentifier", id)];
}

/** The new key takes the name, and the two keys link to each other. */
export async function rekey(payload: Item, batch: Batch): Promise<Content> {
  const old = target(payload, batch);
  if (numberValue(old.attributes, "Object Type") !== OBJECT_TYPE.symmetricKey)
    rejectKmip("illegalOperation", "Re-key supports only symmetric keys");
  bodyOf(old);
  const given = await keyAttributesFor(find(payload, "templateAttribute"), batch, [OBJECT_TYPE.symmetricKey]);
  await batch.objects.requireFreeNames(given, old.id);
  const offset = numberOf(payload, "offset");
  // The date would silently override the Offset.
  if (offset && firstValue(given, "Activation Date"))
    rejectKmip("invalidField", "Re-key takes either an Offset or an Activation Date");
  // An older object may have its protections only inside its Key Value.
  const inherited = overlaid(old.attributes, embeddedIn(old.body).filter(isProtection));
  const protections = new Set(inherited.filter(isProtection).map(({ name }) => name));
  const lifted = given.find((one) => protections.has(one.name) && !isProtection(one));
  if (lifted)
    rejectKmip("permissionDenied", `Re-key cannot change the ${lifted.name} attribute of this object`);
  const kept = inherited.filter(({ name }) => !LEFT_BEHIND.has(name));
  const dated = offset === undefined ? kept : moved(kept, batch.objects.nowSeconds + offset);
  const attributes = linked(overlaid(dated, given), LINK.replaced, old.id);
  const { id } = add(batch, {
    type: OBJECT_TYPE.symmetricKey,
    body: newKey(batch, attributes, given),
    attributes,
  });
  batch.objects.put({ ...old, attributes: linked(without(old.attributes, "Name"), LINK.replacement, id) });
  return [item.text("uniqueIdentifier", id)];
}

/** Attributes that the new key does not inherit. */
const LEFT_BEHIND: ReadonlySet<string> = new Set([
  ...["Unique Identifier", "Object Type", "State", "Initial Date", "Last Change Date", "Destroy Date"],
  ...["Compromise Date", "Compromise Occurrence Date", "Revocation Reason", "Link", "Digest"],
  ...["Fresh", "Original Creation Date", "Random Number Generator"],
]);

/** Shifts all lifecycle dates to begin at `startSeconds`. */
function moved(attributes: Attributes, startSeconds: number): Attributes {
  const before = numberValue(attributes, "Activation Date");
  const begun = withDate(attributes, "Activation Date", startSeconds);
  const later = ["Process Start Date", "Protect Stop Date", "Deactivation Date"];
  return later.reduce((dated, name) => {
    const date = numberValue(attributes, name);
    return date === undefined ? dated : withDate(dated, name, date + startSeconds - (before ?? startSeconds));
  }, begun);
}

/** The request's attributes, plus those of the templates that it names. */
async function attributesFor(structure: Item | undefined, { objects }: Batch): Promise<Attributes> {
  const own = settableIn(structure);
  let all: Attributes = [];
  const names = findAll(structure, "name");
  if (names.length > MAX_TEMPLATES) rejectKmip("invalidField", `at most ${MAX_TEMPLATES} templates`);
  const isTemplate = withValue([], "Object Type", item.enumeration("attributeValue", OBJECT_TYPE.template));
  for (const name of names) {
    const criteria = withValue(isTemplate, "Name", name);
    const [id = ""] = await objects.locate({ criteria, offset: 0, limit: 1 });
    const { body } = objects.findTarget(id) ?? rejectKmip("itemNotFound", "there is no such template");
    all = merged(all, settable(without(attributesIn(body), "Name")));
  }
  return merged(all, own);
}

/** For a key that the server generates, whose Digest no client can know. */
async function keyAttributesFor(
  structure: Item | undefined,
  batch: Batch,
  types: readonly number[],
): Promise<Attributes> {
  const attributes = await attributesFor(structure, batch);
  requireObjectType(attributesIn(structure), types);
  for (const attribute of attributes) requireSettable(attribute);
  return attributes;
}

function settableIn(structure: Item | undefined): Attributes {
  return settable(attributesIn(structure));
}

/** Some clients repeat attributes that the server sets, which are dropped unless they would restrict use. */
function settable(given: Attributes): Attributes {
  const attributes = supported(given);
  const isRevoked = stateOf({ attributes }) > STATE.active;
  const restricting = isRevoked ? "State" : END_DATES.find((name) => firstValue(attributes, name));
  if (restricting) rejectKmip("permissionDenied", `only the server can set ${restricting}: use Revoke`);
  return attributes.filter(isSettable);
}

interface NewObject {
  readonly id?: string;
  readonly type: number;
  readonly body: Item;
  readonly attributes: Attributes;
}

function add(batch: Batch, { id = newId(batch), type, body, attributes: given }: NewObject): ManagedObject {
  requireStorable(given);
  requireTrueDigest(given, body);
  const { nowSeconds } = batch.objects;
  const named = withValue(withUniqueIndexes(given), "Unique Identifier", item.text("attributeValue", id));
  const typed = withValue(named, "Object Type", item.enumeration("attributeValue", type));
  // Only Import passes these two on.
  const state = stateOf({ attributes: given });
  const initialSeconds = numberValue(given, "Initial Date") ?? nowSeconds;
  const attributes = withDate(inState(withKeyFacts(typed, body), state), "Initial Date", initialSeconds);
  batch.id = id;
  return batch.objects.put({ id, body, attributes });
}

/** Clients often give algorithm and length only in the key block. */
function withKeyFacts(attributes: Attributes, body: Item): Attributes {
  const block = find(body, "keyBlock");
  const facts = {
    "Cryptographic Algorithm": "cryptographicAlgorithm",
    "Cryptographic Length": "cryptographicLength",
  } as const;
  return Object.entries(facts).reduce((all, [name, tag]) => {
    const value = find(block, tag);
    if (!value || firstValue(all, name)) return all;
    requireType({ name, value });
    return withValue(all, name, value);
  }, attributes);
}

function newId({ mount, objects }: Batch): string {
  return objectId(objects.nowMs, objects.changedCount, mount.context.random.bytes(10));
}
